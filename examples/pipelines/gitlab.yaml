# Cluster pipeline for GitLab CI, in .gitlab-ci.yml. SCRIPTS is the directory of its scripts.
# See docs/pipelines.md for the setup. Credentials are project variables, each scoped to the environments that need it.
# Protect those of apply and nightly. Do not protect those of plan: a merge request would not get them.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

variables:
  SCRIPTS: examples/pipelines

default:
  image: node:24-bookworm
  before_script:
    - $SCRIPTS/tools.sh "$HOME/bin"
    - export PATH="$HOME/bin:$PATH"

plan:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    # Plans the default branch manually, if the apply after a merge found no saved plan.
    - if: $CI_PIPELINE_SOURCE == "web"
  timeout: 30m
  # One run at a time per branch, the newest last: GitLab cancels older queued runs.
  resource_group: plan-$CI_COMMIT_REF_SLUG
  environment:
    name: plan
    action: access
  # The job also fails if the comment cannot be updated, since it would still show an older plan.
  script:
    - status=0; $SCRIPTS/plan.sh || status=$?
    - test -z "$CI_MERGE_REQUEST_IID" || $SCRIPTS/comment.sh
    - exit $status

apply:
  rules:
    - if: $CI_PIPELINE_SOURCE == "push"
  timeout: 3h
  # One apply at a time.
  resource_group: cluster
  # The runner's address must be in `access` of the cluster file, for the nightly job too: select a runner with `tags`.
  environment:
    name: apply
  script:
    - $SCRIPTS/apply.sh
  # Waits for a canceled OpenTofu to exit, then removes the cluster's keys: the runner may keep the checkout.
  after_script:
    - $SCRIPTS/wait.sh
    - git clean -ffdxq

# Runs only if you create a pipeline schedule for the default branch.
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
  # Access is restricted, since the report contains node names and addresses.
  artifacts:
    when: always
    access: developer
    expire_in: 30 days
    paths: [report.md]
