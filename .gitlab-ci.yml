# What .ci/run runs, on GitLab: the checks with every version of Node that is supported, and all of it with Debian's.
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
  image: golang:trixie
  timeout: 2h
  tags: [privileged]
  before_script:
    - apt-get update -qq
    - apt-get install -y -qq --no-install-recommends nodejs npm
  script:
    - .ci/run
    # The lab is new in every job, so .ci/run has left this scenario out.
    - npm run e2e -- cluster
