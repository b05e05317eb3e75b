# shellcheck shell=bash
# Edits to other people's Go modules, for programs that must run in a namespace of this machine instead of on one of their
# own, or whose unused parts take minutes to compile. Sourced by build.sh.
#
# Go refuses -overlay below its module cache. So a module is copied, edited and named in a go.mod of its own. An edit whose
# pattern is not found is an error: a new version has to be looked at.

has_edits() { [[ $1 =~ ^(crane|flannel|metrics-server|tofu|.*/machined|talos-1\.14/(talosctl|coredns))$ ]]; } # MODULE

# Of each script that builds, since some run at the same time.
EDITED=$CACHE/edited/$(basename "$0" .sh)

edited_modfile() { # MODULE: prints the go.mod to build with
  local module=$1 modfile=$CACHE/modfiles/$1.mod
  mkdir -p "$(dirname "$modfile")"
  cp "$GO_MODULES/$module/go.mod" "$modfile"
  : >"${modfile%.mod}.sum"
  [ ! -e "$GO_MODULES/$module/go.sum" ] || cp "$GO_MODULES/$module/go.sum" "${modfile%.mod}.sum"
  # Once for all programs of a module; the script removes them at its end.
  if has_edits "$module" && [ ! -e "$EDITED/$module/.done" ]; then
    rm -rf "${EDITED:?}/$module"
    "edit_${module##*/}" "$module" >>"$LOG/build.log" 2>&1 || return 1
    : >"$EDITED/$module/.done"
  fi
  local folder
  for folder in "$EDITED/$module"/*/; do
    [ -e "$folder/go.mod" ] || continue
    go mod edit -replace "$(sed -n 's/^module //p' "$folder/go.mod")=${folder%/}" "$modfile" || return 1
  done
  printf '%s\n' "$modfile"
}

copy_module() { # MODULE PATH: a writable copy; prints its folder
  local from to
  from=$(module_folder "$1" "$2") || return 1
  to=$EDITED/$1/$(basename "${2%/v2}")
  mkdir -p "$(dirname "$to")"
  cp -r "$from" "$to"
  chmod -R u+w "$to"
  printf '%s\n' "$to"
}

edit() { # FILE SED-EXPRESSION
  local before
  before=$(sha256sum <"$1")
  sed -i "$2" "$1"
  [ "$before" != "$(sha256sum <"$1")" ] || {
    printf 'pattern not found in %s: %s\n' "$1" "$2"
    return 1
  }
}

edit_machined() { # MODULE
  edit_talos "$1" && edit_first_lookup "$1" && edit_containerd "$1" || return 1
  case $1 in
    talos-1.13/*) edit_coredns_fork "$1" ;;
    *) edit_rtnetlink "$1" && edit_encryption "$1" && edit_config_drive "$1" && edit_wipe "$1" ;;
  esac
}

# Talos looks up the cluster's name just before it writes the static hosts, and Go keeps the old /etc/hosts for five seconds.
# A container starts its kubelet within that time, so KubePrism dials the floating IP, and marks the load balancer as down.
edit_first_lookup() { # MODULE
  local k8s=$EDITED/$1/talos/internal/app/machined/pkg/controllers/k8s
  cp "$GO_MODULES/shims/hosts_wait.go" "$k8s/zz_lab.go" &&
    edit "$k8s/static_endpoint.go" 's/^.*resolver\.LookupNetIP(/labWaitForHosts()\n&/' &&
    edit "$k8s/kubeprism.go" 's/^func (ctrl \*KubePrismController) startKubePrism(.*/&\n\tlabWaitForHosts()/'
}

# The emulated processor of a virtual machine needs longer to open an encrypted disk than Talos waits: 20 seconds for a key,
# and a minute in all.
edit_encryption() { # MODULE
  local internal=$EDITED/$1/talos/internal
  edit "$internal/pkg/encryption/encryption.go" 's/^const keyHandlerTimeout = .*/const keyHandlerTimeout = 5 * time.Minute/' &&
    edit "$internal/app/machined/pkg/controllers/block/internal/volumes/encrypt.go" \
      's/^const encryptionTimeout = .*/const encryptionTimeout = 10 * time.Minute/'
}

# Two controllers read the config drive through a volume of the same name. If one begins while the other removes that volume,
# it waits for good. An emulated processor stretches that moment, so here they take turns.
edit_config_drive() { # MODULE
  local file=$EDITED/$1/talos/internal/app/machined/pkg/runtime/v1alpha1/platform/internal/blockutils/blockutils.go
  edit "$file" 's/^func ReadFromVolume(.*/&\n\tturn <- struct{}{}\n\tdefer func() { <-turn }()/' &&
    echo 'var turn = make(chan struct{}, 1)' >>"$file"
}

# A wipe makes Talos probe the partition every 100 ms, and the kernel deletes no partition that is open. On an emulated
# processor the probes take most of that time, so here a reset tries again.
edit_wipe() { # MODULE
  local partition=$EDITED/$1/talos/internal/pkg/partition
  cp "$GO_MODULES/shims/partition_retry.go" "$partition/zz_lab.go" &&
    edit "$partition/wipe.go" 's/if err = pt.Write(); err != nil {/if err = labRetryWhileBusy(pt.Write, log); err != nil {/'
}

# Talos in container mode refuses reboot, upgrade and rollback, and a graceful reset forgets to drain and to leave etcd:
# those need a disk. Here a file takes the disk's place (shims/lifecycle.go), so that all of them can be tried. The zone is that of
# the server's metadata, which container mode does not read.
edit_talos() { # MODULE
  local talos runtime registers
  talos=$(copy_module "$1" github.com/siderolabs/talos) || return 1
  runtime=$talos/internal/app/machined/pkg/runtime
  case $1 in
    talos-1.13/*) registers='!r.Config().Machine().Kubelet().SkipNodeRegistration()' ;;
    *) registers='!skipNodeRegistration' ;;
  esac
  cp "$GO_MODULES/shims/lifecycle.go" "$talos/internal/app/lifecycle/zz_lab.go" &&
    edit "$runtime/v1alpha1/platform/container/container.go" 's/^\(\t*\)InstanceType: os.Getenv("TALOSSKU"),$/&\n\1Zone: os.Getenv("TALOSZONE"),/' &&
    edit "$runtime/mode.go" 's/all ^ uint64(Reboot|Shutdown|Upgrade|Rollback|MetaKV)/all ^ uint64(MetaKV)/' &&
    edit "$talos/internal/app/lifecycle/lifecycle.go" \
      's/return status.Error(codes.FailedPrecondition, "upgrade is not supported in container mode")/return labUpgrade(req, ss)/' &&
    edit "$talos/internal/app/machined/internal/server/v1alpha1/v1alpha1_server.go" \
      '/func (s \*Server) Rollback/,/^}/ s/systemDisk, err := block.GetSystemDisk(/if s.Controller.Runtime().State().Platform().Mode().InContainer() { if err := lifecycle.LabRollback(); err != nil { return nil, status.Error(codes.FailedPrecondition, err.Error()) }; go func() { _ = s.Controller.Run(context.Background(), runtime.SequenceReboot, in, runtime.WithTakeover()) }(); return \&machine.RollbackResponse{Messages: []*machine.Rollback{{}}}, nil }; systemDisk, err := block.GetSystemDisk(/' &&
    edit "$runtime/v1alpha1/v1alpha1_sequencer.go" \
      '/^func (\*Sequencer) Reset/,/^}/ s/phases = phases.AppendList(stopAllPhaselist(r, false)).$/phases = phases.AppendWhen(in.GetGraceful() \&\& '"$registers"', "drain", taskErrorHandler(logError, CordonAndDrainNode)).AppendWhen(in.GetGraceful() \&\& (r.Config().Machine().Type() != machine.TypeWorker), "leave", LeaveEtcd).AppendList(stopAllPhaselist(r, false))./'
}

# Without CAP_SYS_RESOURCE a lower oom_score_adj is refused; containerd takes that for an error unless it is rootless.
edit_containerd() { # MODULE
  local containerd
  containerd=$(copy_module "$1" github.com/containerd/containerd/v2) || return 1
  edit "$containerd/pkg/sys/oom_linux.go" \
    's/if os.IsPermission(err) && (!runningPrivileged() ||/if os.IsPermission(err) \&\& (true || !runningPrivileged() ||/'
}

# Talos uses a fork of CoreDNS; the two functions that the fork adds are put into the original.
edit_coredns_fork() { # MODULE
  local coredns
  coredns=$(copy_module "$1" github.com/coredns/coredns) || return 1
  cp "$GO_MODULES/shims/coredns_cache.go" "$coredns/plugin/cache/zz_lab.go" &&
    cp "$GO_MODULES/shims/coredns_proxy.go" "$coredns/plugin/pkg/proxy/zz_lab.go"
}

# Gateways of the other address family, of a version that Go's module proxy lacks.
edit_rtnetlink() { # MODULE
  local rtnetlink
  rtnetlink=$(copy_module "$1" github.com/jsimonetti/rtnetlink/v2) || return 1
  cp "$GO_MODULES/shims/rtnetlink_via.go" "$rtnetlink/zz_lab.go" &&
    edit "$rtnetlink/route.go" 's/^\tGateway  *net\.IP.*/&\n\tVia *RouteVia/' &&
    edit "$rtnetlink/route.go" 's/^\t*ad\.Do(decodeIP(&\(a\|nh\)\.Gateway))$/&\n\t\tcase rtaVia:\n\t\t\tad.Do(decodeVia(\&\1.Via))/' &&
    edit "$rtnetlink/route.go" 's/^\t*if \(a\|nh\)\.Gateway != nil {$/if \1.Via != nil { ae.Do(rtaVia, \1.Via.encode) }\n&/'
}

edit_talosctl() { edit_rtnetlink "$1"; } # MODULE

# It asks for the newest Go, which has to unpack it, but needs no feature of it.
edit_metrics-server() { # MODULE
  local server
  server=$(GOTOOLCHAIN=auto copy_module "$1" sigs.k8s.io/metrics-server) || return 1
  edit "$server/go.mod" 's/^go 1\.26\..*/go 1.26.0/'
}

# Its registry refuses a range without an end, with which containerd resumes a pull. So a node could never complete a pull that
# was interrupted, as the bootstrap does with that of etcd.
edit_crane() { # MODULE
  local crane
  crane=$(copy_module "$1" github.com/google/go-containerregistry) || return 1
  edit "$crane/pkg/registry/blobs.go" \
    's/^\t*if _, err := fmt.Sscanf(rangeHeader, /if strings.HasSuffix(rangeHeader, "-") { rangeHeader += fmt.Sprint(size - 1) }\n&/'
}

# Two back ends that nobody uses here: one needs a module that is gone, the other one C.
edit_flannel() { # MODULE
  local flannel
  flannel=$(copy_module "$1" github.com/flannel-io/flannel) || return 1
  edit "$flannel/main.go" '/pkg\/backend\/tencentvpc"/d' && edit "$flannel/main.go" '/pkg\/backend\/udp"/d'
}

# Plugins for other clouds and for tracing, which are most of its code.
edit_coredns() { # MODULE
  local coredns
  coredns=$(copy_module "$1" github.com/coredns/coredns) || return 1
  edit "$coredns/core/plugin/zplugin.go" '/plugin\/\(azure\|clouddns\|nomad\|route53\|trace\)"/d'
}

# State backends, key providers and module sources of other clouds, which are most of its code.
edit_tofu() { # MODULE
  local tofu getter
  tofu=$(copy_module "$1" github.com/opentofu/opentofu) && getter=$(copy_module "$1" github.com/hashicorp/go-getter) || return 1
  rm "$getter/get_gcs.go" &&
    edit "$getter/get.go" '/GCSGetter/d' &&
    edit "$tofu/internal/getmodules/getter.go" '/GCSGetter/d' &&
    edit "$tofu/internal/backend/init/init.go" '/backend\(Azure\|Consul\|Cos\|GCS\|Kubernetes\|OSS\|Pg\)\b/d' &&
    edit "$tofu/internal/encryption/default_registry.go" \
      '/\(aws_kms\|azure_vault\|gcp_kms\|openbao\)"/d; /\(aws_kms\|azure_vault\|gcp_kms\|openbao\)\.New/,+2d'
}
