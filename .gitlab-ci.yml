# What .ci/run runs, on GitLab: the checks with every version of Node that is supported, and all of it with the newest.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

variables:
  npm_config_cache: $CI_PROJECT_DIR/.npm

cache:
  key:
    files: [package-lock.json]
  paths: [.npm]

checks:
  image: node:$NODE-bookworm
  timeout: 30m
  parallel:
    matrix:
      - NODE: ["20", "22", "24"]
  script:
    - .ci/run checks

# The OpenStack of the end-to-end tests has networks of its own: a runner with privileged containers, or a virtual machine.
all:
  image:
    name: mambaorg/micromamba:debian12
    docker: { user: root }
  timeout: 2h
  tags: [privileged]
  before_script:
    - apt-get update -qq
    - apt-get install -y -qq --no-install-recommends build-essential ca-certificates curl git
    - micromamba create --yes --override-channels --channel conda-forge --prefix /opt/tools go-nocgo nodejs=24
    - export PATH="$PATH:/opt/tools/bin" CGO_ENABLED=1
  script:
    - .ci/run
