import { ciliumValues } from "./cilium-values";
import { SYSTEM_RULES } from "./conflicts";
import { extensionNeeds } from "./extensions";
import { IPV6_RULES } from "./ipv6";
import { LOAD_BALANCER_RULES } from "./load-balancer";
import { OWNED_RULES } from "./machine-config";
import { NAME_RULES } from "./names";
import { NETWORK_RULES, networkSource } from "./networks";
import { ADDRESS_RULES } from "./node-addresses";
import { PATCH_KUBERNETES_RULES } from "./patch-kubernetes";
import { PATCH_REACH_RULES } from "./patch-reach";
import { PATCH_RESULT_RULES } from "./patch-results";
import { patchValue } from "./patch-values";
import { PATCH_RULES } from "./patches";
import { POOL_RULES } from "./pools";
import type { Rule } from "./rule";
import { SERVICE_ADDRESS_RULES } from "./service-addresses";
import { kubernetesVersion } from "./versions";

/** Rules about a cluster that need more than one section. */
export const RULES: readonly Rule[] = [
  ...NAME_RULES,
  ...POOL_RULES,
  ...ADDRESS_RULES,
  kubernetesVersion,
  ...NETWORK_RULES,
  ...LOAD_BALANCER_RULES,
  ...IPV6_RULES,
  ...SERVICE_ADDRESS_RULES,
  ...PATCH_RULES,
  patchValue,
  ...OWNED_RULES,
  ...PATCH_KUBERNETES_RULES,
  ...PATCH_RESULT_RULES,
  ...PATCH_REACH_RULES,
  ciliumValues,
  ...SYSTEM_RULES,
  extensionNeeds,
];

/** Rules for cluster files only, not for clusters composed in TypeScript. */
export const FILE_RULES: readonly Rule[] = [networkSource];
