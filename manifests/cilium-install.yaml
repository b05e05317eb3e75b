# Installs Cilium when the cluster starts, and upgrades it when the version or the values below change.
#
# A Job and not Cilium's own objects, because those do not fit into user data (67 KB; 24 KB packed, on top of 9 KB of config).
# Jobs among Talos' manifests have three traps:
#
# - A Job cannot be changed, so `talosctl upgrade-k8s` fails on one that differs:
#   https://github.com/siderolabs/talos/issues/11603. Synth puts a hash of the Job's spec into its name: a change makes a new
#   Job, and the apply removes the old one (Talos 1.13 and newer).
# - Talos before 1.13 replaces the Job by what stands here, and then even an unchanged one fails, because Kubernetes has added
#   a selector and labels of its own: https://github.com/siderolabs/docs/issues/82. manualSelector keeps Kubernetes from that.
# - `cilium install` fails when there is a release already, also a half-made one
#   (https://github.com/cilium/cilium-cli/issues/205), and its image has no shell to try `cilium upgrade` instead
#   (https://github.com/cilium/cilium-cli/blob/main/Dockerfile). `helm upgrade --install` is right in both cases. It leaves
#   the same Helm release, "cilium" in kube-system, so `cilium status`, Flux or Argo CD can take over.
#
# No ttlSecondsAfterFinished: Talos before 1.13 would make the Job anew at each boot of a control plane, and so undo what
# somebody else has changed in the release since.
#
# The binding below ends when the Job is done: the apply deletes it, see runtime/cluster/cilium.ts.
#
# By hand: after a power failure in the middle of an installation Helm
# says "another operation is in progress": delete the newest Secret sh.helm.release.v1.cilium.v<n> in kube-system.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cilium-install
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: cilium-install
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cluster-admin # the chart makes ClusterRoles, which takes every right that they give
subjects:
  - kind: ServiceAccount
    name: cilium-install
    namespace: kube-system
---
apiVersion: batch/v1
kind: Job
metadata:
  name: cilium-install # synth: cilium-install-<hash>, also in the two labels below
  namespace: kube-system
spec:
  backoffLimit: 30 # about two hours of retries: on the first day, network and registries may be late
  manualSelector: true
  selector:
    matchLabels:
      app.kubernetes.io/instance: cilium-install
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: cilium-install
    spec:
      restartPolicy: OnFailure
      serviceAccountName: cilium-install
      # There is no pod network yet, and nodes are not ready without one: the host's network, the API server through KubePrism
      # as Cilium itself uses it, any taint, and only nodes that hold the cluster's keys anyway.
      hostNetwork: true
      nodeSelector:
        node-role.kubernetes.io/control-plane: ""
      tolerations:
        - operator: Exists
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        runAsGroup: 65534
        seccompProfile:
          type: RuntimeDefault
      volumes:
        - name: tmp
          emptyDir: {}
      containers:
        - name: helm
          # By digest as well: it is not Cilium's or Kubernetes' own image, and it runs as cluster-admin.
          # https://github.com/alpine-docker/helm
          image: docker.io/alpine/helm:4.3.0@sha256:a6cf54599ccb99d90cf0712b30f03fdb3cab062e6b94e0418cc4db7e8a1464b2
          imagePullPolicy: IfNotPresent
          command: [helm]
          args:
            - upgrade
            - cilium
            - $(CILIUM_CHART)
            - --install
            - --namespace=kube-system
            - --version=$(CILIUM_VERSION)
            - --reset-values
            - --set-json=$(CILIUM_VALUES)
          env:
            # Helm fetches the chart itself, past Talos' registry mirrors; images go through them.
            - name: CILIUM_CHART
              value: oci://quay.io/cilium/charts/cilium
            # Cilium tests it with Kubernetes 1.33 - 1.36: https://docs.cilium.io/en/v1.20/network/kubernetes/compatibility/
            - name: CILIUM_VERSION
              value: 1.20.5
            # Helm values, as JSON. From https://docs.cilium.io/en/stable/installation/k8s-install-talos-linux/:
            # - addresses from the pod ranges that Kubernetes gives to nodes;
            # - no kube-proxy, so the API server is asked for through KubePrism on each node;
            # - Talos lets no pod load kernel modules, so not SYS_MODULE, and mounts cgroup2 itself;
            # - hostLegacyRouting, because Talos answers the pods' DNS on the host (hostDNS.forwardKubeDNSToHost), which
            #   routing in eBPF would pass by as soon as somebody sets bpf.masquerade.
            - name: CILIUM_VALUES
              value: |-
                {
                  "ipam": {"mode": "kubernetes"},
                  "kubeProxyReplacement": true,
                  "k8sServiceHost": "localhost",
                  "k8sServicePort": 7445,
                  "cgroup": {"autoMount": {"enabled": false}, "hostRoot": "/sys/fs/cgroup"},
                  "securityContext": {"capabilities": {
                    "ciliumAgent": ["CHOWN", "KILL", "NET_ADMIN", "NET_RAW", "IPC_LOCK", "SYS_ADMIN", "SYS_RESOURCE",
                                    "DAC_OVERRIDE", "FOWNER", "SETGID", "SETUID"],
                    "cleanCiliumState": ["NET_ADMIN", "SYS_ADMIN", "SYS_RESOURCE"]
                  }},
                  "bpf": {"hostLegacyRouting": true}
                }
            - name: KUBERNETES_SERVICE_HOST
              value: localhost
            - name: KUBERNETES_SERVICE_PORT
              value: "7445"
            - name: HOME # where Helm keeps its cache
              value: /tmp
          volumeMounts:
            - name: tmp
              mountPath: /tmp
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
            readOnlyRootFilesystem: true
