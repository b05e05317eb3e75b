# Cluster pipeline for GitHub Actions, in .github/workflows/cluster.yaml. SCRIPTS is the directory of its scripts.
# See docs/pipelines.md for the setup.
name: cluster
on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: 17 3 * * *
  # Plans main manually, if the apply after a merge found no saved plan.
  workflow_dispatch:

permissions:
  contents: read

env:
  SCRIPTS: examples/pipelines

jobs:
  plan:
    if: github.event_name == 'pull_request' || github.event_name == 'workflow_dispatch'
    # PLAN_RUNNER and APPLY_RUNNER must be repository variables: environment-level ones are not available here yet.
    runs-on: ${{ vars.PLAN_RUNNER || 'ubuntu-24.04' }}
    # One run at a time per pull request, the newest last: GitHub cancels older queued runs.
    concurrency: plan-${{ github.ref }}
    timeout-minutes: 30
    environment: plan
    permissions:
      contents: read
      pull-requests: write
    steps:
      # Fail for forks explicitly: a skipped job would count as a passed check.
      - id: fork
        if: github.event_name == 'pull_request' && github.event.pull_request.head.repo.full_name != github.repository
        run: |
          echo "::error::A fork gets no variables, so there is no plan: push the branch to $GITHUB_REPOSITORY"
          exit 1
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: $SCRIPTS/tools.sh "$RUNNER_TEMP/bin" && echo "$RUNNER_TEMP/bin" >>"$GITHUB_PATH"
      # Use exec: when the job is canceled, the runner signals only the first process of a step.
      - run: exec $SCRIPTS/plan.sh
        env:
          AGE_RECIPIENT: ${{ vars.AGE_RECIPIENT }}
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
          CLUSTER_FILE: ${{ vars.CLUSTER_FILE }}
          OS_AUTH_TYPE: v3applicationcredential
          OS_AUTH_URL: ${{ vars.OS_AUTH_URL }}
          OS_REGION_NAME: ${{ vars.OS_REGION_NAME }}
          OS_APPLICATION_CREDENTIAL_ID: ${{ secrets.OS_APPLICATION_CREDENTIAL_ID }}
          OS_APPLICATION_CREDENTIAL_SECRET: ${{ secrets.OS_APPLICATION_CREDENTIAL_SECRET }}
          TF_ENCRYPTION: ${{ secrets.TF_ENCRYPTION }}
      - if: always() && github.event_name == 'pull_request' && steps.fork.conclusion == 'skipped'
        run: $SCRIPTS/comment.sh
        env:
          CLUSTER_FILE: ${{ vars.CLUSTER_FILE }}
          GH_TOKEN: ${{ github.token }}
          PULL_REQUEST: ${{ github.event.pull_request.number }}
      # Waits until a canceled OpenTofu has unlocked the state.
      - if: always() && steps.fork.conclusion == 'skipped'
        run: $SCRIPTS/wait.sh

  apply:
    if: github.event_name == 'push'
    # The runner's address must be in `access` of the cluster file. The same applies to the nightly job.
    runs-on: ${{ vars.APPLY_RUNNER || 'ubuntu-24.04' }}
    # One apply at a time.
    concurrency: cluster
    timeout-minutes: 180
    environment: apply
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: $SCRIPTS/tools.sh "$RUNNER_TEMP/bin" && echo "$RUNNER_TEMP/bin" >>"$GITHUB_PATH"
      - run: exec $SCRIPTS/apply.sh
        env:
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
          CLUSTER_FILE: ${{ vars.CLUSTER_FILE }}
          OS_AUTH_TYPE: v3applicationcredential
          OS_AUTH_URL: ${{ vars.OS_AUTH_URL }}
          OS_REGION_NAME: ${{ vars.OS_REGION_NAME }}
          OS_APPLICATION_CREDENTIAL_ID: ${{ secrets.OS_APPLICATION_CREDENTIAL_ID }}
          OS_APPLICATION_CREDENTIAL_SECRET: ${{ secrets.OS_APPLICATION_CREDENTIAL_SECRET }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
          TF_ENCRYPTION: ${{ secrets.TF_ENCRYPTION }}
      # Waits for a canceled OpenTofu to exit, then removes the cluster's keys: a self-hosted runner keeps the checkout.
      - if: always()
        run: $SCRIPTS/wait.sh && git clean -ffdxq

  nightly:
    if: github.event_name == 'schedule'
    runs-on: ${{ vars.APPLY_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 30
    environment: nightly
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: $SCRIPTS/tools.sh "$RUNNER_TEMP/bin" && echo "$RUNNER_TEMP/bin" >>"$GITHUB_PATH"
      - run: $SCRIPTS/nightly.sh
        env:
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
          CLUSTER_FILE: ${{ vars.CLUSTER_FILE }}
          OS_AUTH_TYPE: v3applicationcredential
          OS_AUTH_URL: ${{ vars.OS_AUTH_URL }}
          OS_REGION_NAME: ${{ vars.OS_REGION_NAME }}
          OS_APPLICATION_CREDENTIAL_ID: ${{ secrets.OS_APPLICATION_CREDENTIAL_ID }}
          OS_APPLICATION_CREDENTIAL_SECRET: ${{ secrets.OS_APPLICATION_CREDENTIAL_SECRET }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
          TF_ENCRYPTION: ${{ secrets.TF_ENCRYPTION }}
      - if: always()
        run: cat report.md >>"$GITHUB_STEP_SUMMARY"
      - if: always()
        run: git clean -ffdxq
