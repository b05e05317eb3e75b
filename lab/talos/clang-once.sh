#!/bin/bash
# Stands before clang in Cilium's image. Nodes compile the same programs at the same time, which two processors cannot bear, so
# they share the objects in a folder of the lab's cache: see machines/talos-node-inside.sh.
set -euo pipefail
shared=/run/cilium/lab-objects
[[ -d $shared && " $* " == *" -g "*" -o - " ]] || exec clang-19 "$@"

# Folders of headers differ between nodes; what counts is in the preprocessed source.
options=()
for option; do [[ $option == -I* ]] || options+=("$option"); done
key=$({ echo "${options[*]}" && clang-19 --version && clang-19 "$@" -E -P -w; } | busybox sha256sum)
object=$shared/${key%% *}

if [ ! -e "$object" ] && ! mkdir "$object.lock" 2>/dev/null; then
  # Not for good: the node that compiles it may have been stopped.
  until [ -e "$object" ] || [ "$SECONDS" -gt 120 ]; do sleep 1; done
fi
if [ ! -e "$object" ]; then
  new=$(busybox mktemp "$object.XXXXXX")
  clang-19 "$@" >"$new"
  mv "$new" "$object"
fi
exec cat "$object"
