import { readFileSync } from "node:fs";
import type { Json } from "../../runtime/common/json";
import { getAssetPath } from "../assets";
import type { ResolvedClusterConfig } from "../config/cluster";
import { bundleCertificates } from "./system-patches";

/** Namespace of the backup, and name of its CronJob. */
const ETCD_BACKUP = "etcd-backup";

/** rclone's own image: https://hub.docker.com/r/rclone/rclone */
const RCLONE_IMAGE = "docker.io/rclone/rclone:1.76.0";

/** ConfigMap with the certificates of `talos.trustedCAs`, which nodes trust, but pods do not. */
const TRUSTED_CAS = "trusted-cas";

/**
 * Permission to read snapshots of etcd for pods in the namespace, in addition to the permissions of the shipped patch.
 */
export const BACKUP_TALOS_ACCESS: Json = {
  machine: {
    features: {
      kubernetesTalosAPIAccess: {
        enabled: true,
        allowedRoles: ["os:etcd:backup"],
        allowedKubernetesNamespaces: [ETCD_BACKUP],
      },
    },
  },
};

/**
 * Kubernetes objects for snapshots of etcd, except the Secret with the store's credentials, which the apply creates.
 *
 * A pod has two steps, each with a published image: `talosctl` takes a snapshot from the control plane on which the pod
 * runs, and checks it; `rclone` stores it, reads it back and deletes old ones.
 */
export function buildEtcdBackup(config: Pick<ResolvedClusterConfig, "backup" | "talos" | "timeouts">): readonly Json[] {
  const { etcd } = config.backup;
  if (etcd === undefined) return [];
  const { version, trustedCAs } = config.talos;
  const metadata = { name: ETCD_BACKUP, namespace: ETCD_BACKUP };
  return [
    {
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: ETCD_BACKUP, labels: { "pod-security.kubernetes.io/enforce": "restricted" } },
    },
    // Talos creates a Secret with this name, with a talosconfig that it renews.
    // https://docs.siderolabs.com/kubernetes-guides/advanced-guides/talos-api-access-from-k8s
    { apiVersion: "talos.dev/v1alpha1", kind: "ServiceAccount", metadata, spec: { roles: ["os:etcd:backup"] } },
    ...(trustedCAs.length === 0
      ? []
      : [
          {
            apiVersion: "v1",
            kind: "ConfigMap",
            metadata: { name: TRUSTED_CAS, namespace: ETCD_BACKUP },
            data: { "ca.pem": bundleCertificates(trustedCAs) },
          },
        ]),
    {
      apiVersion: "batch/v1",
      kind: "CronJob",
      metadata,
      spec: {
        schedule: etcd.schedule,
        timeZone: "Etc/UTC",
        concurrencyPolicy: "Forbid",
        successfulJobsHistoryLimit: 1,
        failedJobsHistoryLimit: 3,
        jobTemplate: {
          spec: {
            backoffLimit: 2,
            activeDeadlineSeconds: Math.max(3600, config.timeouts.nodesReady),
            ttlSecondsAfterFinished: 604800,
            template: {
              spec: buildPodSpec(version, trustedCAs.length > 0, {
                S3_ENDPOINT: etcd.s3.endpoint ?? "",
                S3_REGION: etcd.s3.region,
                S3_BUCKET: etcd.s3.bucket,
                S3_PREFIX: etcd.s3.prefix,
                S3_CREDENTIALS: "/store/credentials",
                ENCRYPTION_KEY: etcd.encryptionKeyFile === undefined ? "" : "/store/key",
                KEEP: String(etcd.keep),
                REPORT: "/dev/termination-log",
              }),
            },
          },
        },
      },
    },
  ];
}

function buildPodSpec(talosVersion: string, hasOwnCAs: boolean, store: Readonly<Record<string, string>>): Json {
  const common = {
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"] },
      readOnlyRootFilesystem: true,
    },
    // The last lines of the log explain a failure, and are then in the pod's status too.
    terminationMessagePolicy: "FallbackToLogsOnError",
    resources: { requests: { cpu: "10m", memory: "64Mi" } },
  };
  const snapshot = { name: "snapshot", mountPath: "/snapshot" };
  // rclone is written in Go, which trusts the CAs in this directory in addition to the image's public ones.
  const trust: Readonly<Record<string, string>> = hasOwnCAs ? { SSL_CERT_DIR: "/trusted" } : {};
  const trusted = hasOwnCAs ? [{ name: TRUSTED_CAS, mountPath: "/trusted" }] : [];
  return {
    restartPolicy: "Never",
    automountServiceAccountToken: false,
    // The firewall blocks the Talos API of control planes for pods on other nodes.
    nodeSelector: { "node-role.kubernetes.io/control-plane": "" },
    tolerations: [{ key: "node-role.kubernetes.io/control-plane", operator: "Exists", effect: "NoSchedule" }],
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65532,
      runAsGroup: 65532,
      seccompProfile: { type: "RuntimeDefault" },
    },
    initContainers: [
      {
        ...common,
        name: "talosctl",
        image: `ghcr.io/siderolabs/talosctl:${talosVersion}`,
        args: [
          "--talosconfig=/talosconfig/config",
          "--endpoints=$(NODE)",
          "--nodes=$(NODE)",
          "etcd",
          "snapshot",
          "/snapshot/etcd.snapshot",
        ],
        env: [{ name: "NODE", valueFrom: { fieldRef: { fieldPath: "status.hostIP" } } }],
        volumeMounts: [snapshot, { name: "talosconfig", mountPath: "/talosconfig" }],
      },
    ],
    containers: [
      {
        ...common,
        name: "rclone",
        image: RCLONE_IMAGE,
        command: ["/bin/sh", "-c", readStoreScript()],
        env: Object.entries({ ...store, ...trust }).map(([name, value]) => ({ name, value })),
        volumeMounts: [snapshot, { name: "store", mountPath: "/store" }, ...trusted],
      },
    ],
    volumes: [
      { name: "snapshot", emptyDir: {} },
      { name: "talosconfig", secret: { secretName: ETCD_BACKUP } },
      { name: "store", secret: { secretName: "store" } },
      ...trusted.map(({ name }) => ({ name, configMap: { name } })),
    ],
  };
}

const readStoreScript = (): string =>
  ["store", "store-snapshot"]
    .map((name) => readFileSync(getAssetPath(`constructs/talos/in-cluster/${name}.sh`), "utf8"))
    .join("");
