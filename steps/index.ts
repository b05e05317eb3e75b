import { restoreAccess } from "../runtime/cluster/access";
import { applyAddressPools } from "./address-pools";
import { awaitNames } from "./await-names";
import { bootstrap } from "./bootstrap";
import { checkPatches } from "./check-patches";
import { checkpoint } from "./checkpoint";
import { installCloudProvider } from "./cloud-provider/cloud-provider";
import { markDestroying } from "./destroy-marker";
import { createRecord, removeRecord, updateRecords } from "./dns-records";
import { configureEtcdBackup } from "./etcd-backup";
import { configureHaproxy } from "./haproxy";
import { checkImage } from "./image";
import { leave } from "./leave";
import { awaitLoadBalancer } from "./load-balancer";
import { renderMachineConfig } from "./machine-config";
import { removeMadeByKubernetes } from "./made-by-kubernetes/made-by-kubernetes";
import { createSecrets } from "./make-secrets";
import { printNextSteps } from "./next-steps";
import { awaitNodesReady } from "./nodes-ready";
import { rollOut } from "./rollout/rollout";
import { registerSchematic } from "./schematic";
import { unmountVolumes } from "./unmount-volumes";

/** Steps of an apply, by name. */
export const STEPS = {
  "register-schematic": registerSchematic,
  "check-image": checkImage,
  "check-patches": checkPatches,
  "make-secrets": createSecrets,
  "render-machine-config": renderMachineConfig,
  "create-dns-record": createRecord,
  "update-dns-records": updateRecords,
  "remove-dns-record": removeRecord,
  "await-names": awaitNames,
  "configure-load-balancer": configureHaproxy,
  "await-load-balancer": awaitLoadBalancer,
  checkpoint,
  bootstrap,
  "restore-access": restoreAccess,
  "nodes-ready": awaitNodesReady,
  "etcd-backup": configureEtcdBackup,
  "cloud-provider": installCloudProvider,
  "address-pools": applyAddressPools,
  "roll-out": rollOut,
  "next-steps": printNextSteps,
  "unmount-volumes": unmountVolumes,
  "leave-cluster": leave,
  "note-destroying": markDestroying,
  "remove-made-by-kubernetes": removeMadeByKubernetes,
} as const;

/** Name of a step, which OpenTofu prints. */
export type StepName = keyof typeof STEPS;

/** Input of a step. */
export type StepInput<Name extends StepName> = Parameters<(typeof STEPS)[Name]>[0];
