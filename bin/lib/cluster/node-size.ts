/** Minimum memory of Talos in MiB. https://docs.siderolabs.com/talos/v1.13/getting-started/system-requirements */
export const MIN_MEMORY = { controlPlane: 2048, worker: 1024 };

/** Minimum disk of a node in GiB. */
export const MIN_DISK = 10;
