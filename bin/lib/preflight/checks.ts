import { addressesCheck } from "./addresses";
import { backupCheck } from "./backup";
import { balancerQuota } from "./balancer-quota";
import type { Check, CloudCheck } from "./check";
import { cloudProviderCheck } from "./cloud-provider";
import { credentialsCheck, timeCheck } from "./credentials";
import { factoryCheck } from "./factory";
import { filesCheck } from "./files";
import { flavorsCheck } from "./flavors";
import { floatingIpCheck } from "./floating-ip";
import { guestAgentCheck } from "./guest-agent";
import { imagesCheck, uploadCheck } from "./images";
import { keyPairCheck } from "./key-pair";
import { leftoversCheck } from "./leftovers";
import { roomCheck, toolsCheck } from "./machine";
import { networkQuota } from "./network-quota";
import { networksCheck } from "./networks";
import { octaviaCheck } from "./octavia";
import { patchesCheck } from "./patches";
import { portsCheck } from "./ports";
import { computeQuota, volumeQuota } from "./quota";
import { designateCheck, nameServerCheck } from "./records";
import { stateCheck } from "./state";
import { upgradeCheck } from "./upgrade";
import { computeZones, volumeTypes, volumeZones } from "./zones";

/** Checks that query OpenStack, in the order of the output. */
export const CLOUD_CHECKS: readonly CloudCheck[] = [
  credentialsCheck,
  timeCheck,
  computeQuota,
  volumeQuota,
  networkQuota,
  balancerQuota,
  flavorsCheck,
  computeZones,
  volumeZones,
  volumeTypes,
  networksCheck,
  portsCheck,
  addressesCheck,
  floatingIpCheck,
  octaviaCheck,
  cloudProviderCheck,
  imagesCheck,
  guestAgentCheck,
  uploadCheck,
  keyPairCheck,
  designateCheck,
  leftoversCheck,
];

/** All other checks. */
export const OTHER_CHECKS: readonly Check[] = [
  nameServerCheck,
  stateCheck,
  upgradeCheck,
  backupCheck,
  factoryCheck,
  filesCheck,
  patchesCheck,
  toolsCheck,
  roomCheck,
];
