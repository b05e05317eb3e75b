/** The extension that waits for a channel to the hypervisor. */
export const GUEST_AGENT = "siderolabs/qemu-guest-agent";

/** Property of an image with which Nova gives that channel to new servers. */
export const GUEST_AGENT_PROPERTY = "hw_qemu_guest_agent";

/** True for a value that Nova reads as true: `bool_from_string` of oslo.utils. */
export const isTrueForNova = (value: string): boolean => /^(1|t|true|on|y|yes)$/i.test(value.trim());
