#!/usr/bin/env bash
# Puts review.md below the change request, as one comment that each run writes anew, with the commit that it is about.
set -euo pipefail
cd "$(git rev-parse --show-toplevel)"

if [ -n "${GITHUB_ACTIONS:-}" ]; then
  token=$GH_TOKEN change=PATCH
  issues=$GITHUB_API_URL/repos/$GITHUB_REPOSITORY/issues
  comments=$issues/$PULL_REQUEST/comments comment=$issues/comments
  # GITHUB_SHA is a merge with the main branch, which nobody has seen.
  commit=$(node -p 'require(process.env.GITHUB_EVENT_PATH).pull_request.head.sha')
else
  token=$GITLAB_TOKEN change=PUT
  comments=$CI_API_V4_URL/projects/$CI_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID/notes
  comment=$comments
  commit=${CI_MERGE_REQUEST_SOURCE_BRANCH_SHA:-$CI_COMMIT_SHA}
fi

# The token is in no command line.
api() { # ARGUMENTS...
  printf 'header = "Authorization: Bearer %s"\n' "$token" |
    curl --config - --fail --silent --show-error --max-time 30 --header 'Content-Type: application/json' "$@"
}

# One for each cluster.
mark="<!-- talos-openstack: ${CLUSTER_FILE:-cluster.yaml} -->"
[ -s review.md ] || printf '**There is no plan for this change**: the log of the job says why.\n' >review.md
# GitHub refuses a comment of more than 65,536 characters.
{ printf '%s\nCommit %s\n\n' "$mark" "$commit" && head -c 60000 review.md; } |
  node -p 'JSON.stringify({ body: fs.readFileSync(0, "utf8") })' >comment.json

# Forges list a hundred at once, and an empty page after the last one.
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
