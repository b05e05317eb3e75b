#!/usr/bin/env bash
# Posts review.md and its commit as a comment on the pull or merge request. Each run updates the same comment.
set -euo pipefail
cd "$(git rev-parse --show-toplevel)"

if [ -n "${GITHUB_ACTIONS:-}" ]; then
  token=$GH_TOKEN change=PATCH
  issues=$GITHUB_API_URL/repos/$GITHUB_REPOSITORY/issues
  comments=$issues/$PULL_REQUEST/comments comment=$issues/comments
  # GITHUB_SHA is a temporary merge commit, so use the head of the pull request.
  commit=$(node -p 'require(process.env.GITHUB_EVENT_PATH).pull_request.head.sha')
else
  token=$GITLAB_TOKEN change=PUT
  comments=$CI_API_V4_URL/projects/$CI_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID/notes
  comment=$comments
  commit=${CI_MERGE_REQUEST_SOURCE_BRANCH_SHA:-$CI_COMMIT_SHA}
fi

# Passes the token on standard input, to keep it off the command line.
api() { # ARGUMENTS...
  printf 'header = "Authorization: Bearer %s"\n' "$token" |
    curl --config - --fail --silent --show-error --max-time 30 --header 'Content-Type: application/json' "$@"
}

# Identifies the comment; there is one per cluster.
mark="<!-- talos-openstack: ${CLUSTER_FILE:-cluster.yaml} -->"
[ -s review.md ] || printf '**There is no plan for this change**: the log of the job says why.\n' >review.md
# GitHub refuses a comment of more than 65,536 characters.
{ printf '%s\nCommit %s\n\n' "$mark" "$commit" && head -c 60000 review.md; } |
  node -p 'JSON.stringify({ body: fs.readFileSync(0, "utf8") })' >comment.json

# GitHub and GitLab return 100 comments per page, and an empty page after the last one.
id='' page=1
while [ -z "$id" ]; do
  listed=$(api "$comments?per_page=100&page=$page")
  id=$(node -p 'const listed = JSON.parse(fs.readFileSync(0, "utf8"));
    listed.length === 0 ? "none" : listed.find(({ body }) => body.startsWith(process.argv[1]))?.id ?? ""' "$mark" <<<"$listed")
  page=$((page + 1))
done
if [ "$id" = none ]; then
  api --output /dev/null --data @comment.json "$comments"
else
  api --output /dev/null --request "$change" --data @comment.json "$comment/$id"
fi
