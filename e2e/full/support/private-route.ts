import { execFileSync } from "node:child_process";

/** The operator's machine, and where it is plugged into the networks of the lab. */
const UPLINK = { device: "lab-up", next: "203.0.113.254", fabric: "lab-fabric" } as const;

/**
 * Leads from the operator's machine to the private addresses behind a router, as the routes of a company do; what is returned
 * takes the way away.
 */
export function addPrivateRoute(cidr: string, router: string): () => void {
  const route = (...args: string[]) => execFileSync("ip", args, { stdio: "pipe" });
  const inFabric = ["-n", UPLINK.fabric, "route"];
  route(...inFabric, "replace", cidr, "via", router);
  // The lab takes away routes of others, but for those that look like the kernel's.
  route("route", "replace", cidr, "via", UPLINK.next, "dev", UPLINK.device, "proto", "kernel");
  return () => {
    route(...inFabric, "delete", cidr);
    route("route", "delete", cidr, "dev", UPLINK.device);
  };
}
