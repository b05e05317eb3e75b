# A cluster from Git, in GitLab: copy this file to .gitlab-ci.yml. docs/pipelines.md says what it needs. Credentials are
# variables of the project, each limited to the environments that need it.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

variables:
  SCRIPTS: examples/pipelines

default:
  image: node:22-bookworm
  before_script:
    - $SCRIPTS/tools.sh "$HOME/bin"
    - export PATH="$HOME/bin:$PATH"

plan:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    # Plans the default branch as it is, when a merge found no plan.
    - if: $CI_PIPELINE_SOURCE == "web"
  timeout: 30m
  # One at a time for each branch, and the newest last: GitLab cancels older ones that wait.
  resource_group: plan-$CI_COMMIT_REF_SLUG
  environment:
    name: plan
    action: access
  # Fails too if the comment cannot be written, which then shows an older plan.
  script:
    - status=0; $SCRIPTS/plan.sh || status=$?
    - test -z "$CI_MERGE_REQUEST_IID" || $SCRIPTS/comment.sh
    - exit $status

apply:
  rules:
    - if: $CI_PIPELINE_SOURCE == "push"
  timeout: 3h
  # One at a time.
  resource_group: cluster
  # The runner's address must be in `access` of the cluster file, also that of the job nightly: choose one by `tags`.
  environment:
    name: apply
  script:
    - $SCRIPTS/apply.sh
  # The runner may keep the clone, which has the keys of the cluster now. Waits until a canceled OpenTofu has ended.
  after_script:
    - $SCRIPTS/wait.sh
    - git clean -ffdxq

nightly:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  timeout: 30m
  environment:
    name: nightly
    action: access
  script:
    - $SCRIPTS/nightly.sh
  after_script:
    - git clean -ffdxq --exclude=report.md
  # It names nodes and addresses.
  artifacts:
    when: always
    access: developer
    expire_in: 30 days
    paths: [report.md]
