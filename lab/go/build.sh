# shellcheck shell=bash
# Builds Go programs from the modules of this folder, with the ordinary client and pinned versions. Sourced.
#
# A program is built again when its module, its flags, the edits to its dependencies or Go itself changed, and only then.
# It takes the old one's place at once, so whatever runs goes on with the old one.

BIN=$CACHE/bin
GO_MODULES=$LAB_SOURCES/go
export GOFLAGS=-buildvcs=false CGO_ENABLED=0 GOWORK=off

# Debug information is stripped anyway. Generated clients, and libraries that hardly run here, compile faster without optimization.
COMPILER_FLAGS=(-gcflags=all=-dwarf=false)
for cold in k8s.io/client-go/{applyconfigurations,informers,kubernetes,listers} k8s.io/kubectl sigs.k8s.io/kustomize helm.sh \
  github.com/{aws,Azure,envoyproxy,gopacket,osrg,tetratelabs} github.com/cilium/cilium/{api,pkg/k8s/client}; do
  COMPILER_FLAGS+=("-gcflags=$cold/...=-dwarf=false -N -l")
done

# shellcheck source=edits.sh
. "$GO_MODULES/edits.sh"

# With AS_TEST, the program is made of the tests of the package.
build() { # PROGRAM MODULE PACKAGE FLAG...
  local program=$1 module=$2 package=$3 began=$SECONDS key modfile command=(build)
  shift 3
  [ -z "${AS_TEST:-}" ] || command=(test -c -vet=off)
  key=$(build_key "$module" "$package" "$@")
  [ ! -x "$BIN/$program" ] || [ "$(cat "$BIN/.$program.key" 2>/dev/null)" != "$key" ] || return 0
  say "building $program"
  mkdir -p "$BIN" "$LOG"
  modfile=$(edited_modfile "$module") || die "the sources of $program cannot be prepared; the log is $LOG/build.log"
  # The machine has memory to spare while no cluster runs.
  (cd "$GO_MODULES/$module" && GOGC=400 nice -n 5 \
    go "${command[@]}" -modfile "$modfile" -trimpath "${COMPILER_FLAGS[@]}" "$@" -o "$BIN/.$program.new" "$package") \
    >>"$LOG/build.log" 2>&1 || {
    tail -n 20 "$LOG/build.log" >&2
    die "$program cannot be built; the whole log is $LOG/build.log"
  }
  mv "$BIN/.$program.new" "$BIN/$program"
  printf '%s\n' "$key" >"$BIN/.$program.key"
  say "built $program in $((SECONDS - began))s"
}

build_key() { # MODULE PACKAGE FLAG...
  local module=$1
  {
    cat "$GO_MODULES/$module"/*
    if has_edits "$module"; then cat "$GO_MODULES/edits.sh" "$GO_MODULES"/shims/*.go; fi
    go env GOVERSION
    printf '%s\n' "$@"
  } | sha256sum | cut -d' ' -f1
}

module_version() { # MODULE PATH: 2.2.7
  (cd "$GO_MODULES/$1" && go list -m -f '{{slice .Version 1}}' "$2")
}

module_folder() { # MODULE PATH: where the sources of a dependency are
  (
    cd "$GO_MODULES/$1" || exit 1
    source=$(go list -m -f '{{with .Replace}}{{.Path}}@{{.Version}}{{else}}{{.Path}}@{{.Version}}{{end}}' "$2")
    go mod download -json "$source" | python3 -c 'import json, sys; print(json.load(sys.stdin)["Dir"])'
  )
}
