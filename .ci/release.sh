#!/usr/bin/env bash
# Publishes the package of the commit that a tag v<version> names: .ci/release.sh [--dry-run]. It works on a copy of the commit.
# package.json is private in the repository, so that nobody publishes a working directory by hand.
set -euo pipefail
cd "$(dirname "$0")/.."

must() { # MESSAGE COMMAND...
  "${@:2}" && return
  printf 'not ready for a release: %s\n' "$1" >&2
  [ "$dry" = yes ] || exit 1
}
is_tagged() { git tag --points-at HEAD | grep -qxF "v$version"; }
has_changes() { grep -qF "## $version" CHANGELOG.md; }

version=$(node -p 'require("./package.json").version')
case "${1:-}" in
'') dry=no ;;
--dry-run) dry=yes ;;
*)
  printf 'usage: .ci/release.sh [--dry-run]\n' >&2
  exit 2
  ;;
esac
must "this commit has no tag v$version" is_tagged
must "CHANGELOG.md has no chapter \"## $version\"" has_changes

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
git archive HEAD | tar -x -C "$copy"
cd "$copy"
npm ci --ignore-scripts --no-audit --no-fund --loglevel=error
must "some scenarios have not passed with this code; npm run scenarios -- --run runs them" npm run --silent scenarios
npm pkg delete private
# Provenance ties the package to the repository whose workflow made it, and npm compares the two.
[ -z "${GITHUB_REPOSITORY:-}" ] || npm pkg set "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
npm publish --access public --provenance "$@"
