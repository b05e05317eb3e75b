#!/bin/bash
# The clang of Cilium's image. An agent that starts compiles each program twice from the same source, on processors that all nodes
# share. This keeps the objects for the life of the pod; ccache does not cache what goes to the standard output.
set -euo pipefail
[[ "$*" == *' -o -' && "$*" != *' -E '* ]] || exec clang-19 "$@"

# The agent writes the same header into another folder each time.
key=$({ printf '%s\n' "$@" && clang-19 -E "$@"; } | sed 's|/templates/[0-9a-f]*|/templates|' | busybox sha256sum)
object=/tmp/clang-${key%% *}.o
if [ ! -e "$object" ]; then
  clang-19 "$@" >"$object.$$"
  mv "$object.$$" "$object"
fi
exec cat "$object"
