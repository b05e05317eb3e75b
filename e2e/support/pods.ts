import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";

/** What somebody on a node gets from the metadata service: the status of HTTP, or 0 for no answer. */
export interface ProbeResult {
  /** The program of the pod. */
  readonly who: string;
  readonly status: number;
}

const USER_DATA = "http://169.254.169.254/openstack/latest/user_data";

/**
 * Asks the metadata service for the machine config from the network of each pod that runs on a server of the lab: with a
 * network of its own as CoreDNS, or with the node's as flannel and kube-proxy.
 */
export const probeMetadata = (serverId: string): ProbeResult[] => probeFromPods(serverId, USER_DATA);

/** Asks for a URL from the network of each pod that runs on a server of the lab. */
export const probeFromPods = (serverId: string, url: string): ProbeResult[] =>
  listPodProcesses(serverId).map(({ pid, who }) => {
    const curl = ["curl", "--silent", "--max-time", "4", "--output", "/dev/null", "--write-out", "%{http_code}", url];
    const { stdout } = spawnSync("nsenter", ["--net", "--target", String(pid), ...curl], { encoding: "utf8" });
    return { who, status: Number(stdout) };
  });

/** The programs of pods of a server: the lab's machines run on this kernel, each in cgroups of its own. */
function listPodProcesses(serverId: string): { readonly pid: number; readonly who: string }[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name) && existsSync(`/proc/${name}/cgroup`))
    .flatMap((pid) => {
      const who = read(`/proc/${pid}/comm`).trim();
      const isHere = read(`/proc/${pid}/cgroup`).includes(`/lab-hv/${serverId}/kubepods/`);
      return isHere && ["coredns", "flanneld", "kube-proxy"].includes(who) ? [{ pid: Number(pid), who }] : [];
    });
}

function read(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return ""; // it has just ended
  }
}
