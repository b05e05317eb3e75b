import { backupCheck } from "./backup";
import type { Check, CloudCheck } from "./check";
import { cloudProviderCheck } from "./cloud-provider";
import { credentialsCheck, timeCheck } from "./credentials";
import { factoryCheck } from "./factory";
import { flavorsCheck, keyPairCheck } from "./flavors";
import { floatingIpCheck } from "./floating-ip";
import { guestAgentCheck, imagesCheck, uploadCheck } from "./images";
import { leftoversCheck } from "./leftovers";
import { diskSpaceCheck, filesCheck, toolsCheck, upgradeCheck } from "./machine";
import { networksCheck } from "./networks";
import { octaviaCheck } from "./octavia";
import { patchesCheck } from "./patches";
import { addressesCheck, portsCheck } from "./ports";
import { balancerQuota, computeQuota, networkQuota, volumeQuota } from "./quota";
import { designateCheck, nameServerCheck } from "./records";
import { stateCheck } from "./state";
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
  diskSpaceCheck,
];
