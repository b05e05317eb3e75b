import { log } from "../../runtime/log";
import type { OpenStack } from "../../runtime/openstack/client";
import {
  type CinderResource,
  describeCinderResource,
  getAttachedServers,
  isMarked,
  listClusterSnapshots,
  listVolumes,
} from "../../runtime/openstack/made-by-kubernetes";
import { findSameNameEvidence, type Footprint, getCreationTime, mayPredate } from "../../runtime/openstack/ownership";
import type { Check } from "../../runtime/result";
import { clock } from "../../runtime/wait";
import { remove, retryUntilGone } from "./deletion";

/** Seconds for which a volume must be seen detached: one whose pod moves to another node is detached for a moment, too. */
const DETACHED_SECONDS = 60;

const TIMEOUT_SECONDS = 360 + DETACHED_SECONDS;

/** True if a server has a volume, or is getting or losing it. */
export const isAttached = (one: CinderResource): boolean =>
  getAttachedServers(one).length > 0 || ["reserved", "attaching", "in-use", "detaching"].includes(one.status);

/**
 * Deletes the volumes and snapshots of a cluster whose servers are gone. The name on them says who has made them, not who uses them
 * now. So those stay that are older than the cluster or that a server has, and all of them if there is a namesake.
 *
 * Each attempt frees others: Cinder deletes no volume that has snapshots, and some of its drivers no snapshot from which a volume was
 * made.
 */
export function removeVolumes(cloud: OpenStack, cluster: string, footprint: Footprint): Promise<Check> {
  const watch = new AttachmentWatch(cloud);
  const isOld = (one: CinderResource) => mayPredate(one, footprint.since);
  let isNameUnique = false;
  return retryUntilGone(TIMEOUT_SECONDS, "volumes and snapshots of claims", async () => {
    const copies = (await listClusterSnapshots(cloud, cluster)).filter((one) => !isOld(one));
    const disks = (await listVolumes(cloud)).filter(
      (one) => isMarked(one, cluster) || copies.some(({ volume_id: source }) => source === one.id),
    );
    await watch.poll(disks);
    const isKept = (one: CinderResource) => watch.isUsed(one) || (isMarked(one, cluster) && isOld(one));
    const toDelete = [
      ...copies.map((one) => ({ kind: "snapshot", one, disk: disks.find(({ id }) => id === one.volume_id) })),
      ...disks.filter((one) => isMarked(one, cluster)).map((one) => ({ kind: "volume", one, disk: one })),
    ].filter(({ disk }) => disk === undefined || !isKept(disk));
    if (toDelete.length === 0) return [];

    // Only a volume that this cluster has made, and that is older than its server, is known to have moved there.
    const foreign = disks.find(
      (one) => isMarked(one, cluster) && watch.isUsed(one) && (isOld(one) || watch.isYoungerThanItsServer(one)),
    );
    const evidence = foreign && `volume ${describeCinderResource(foreign)}`;
    const suspect = evidence ?? (isNameUnique ? undefined : await findSameNameEvidence(cloud, cluster, footprint));
    if (suspect !== undefined) {
      log.info(`warning: no volume is deleted, since ${suspect} may belong to another cluster called ${cluster}`);
      return [];
    }
    isNameUnique = true;
    // Any of the volumes may yet show a namesake.
    if (!watch.isLongEnough) return [`watching for ${DETACHED_SECONDS}s whether another cluster uses them`];

    const left: string[] = [];
    for (const kind of ["snapshot", "volume"]) {
      const removals = toDelete
        .filter((each) => each.kind === kind)
        .map(async ({ one, disk }) => {
          const text = `${kind} ${describeCinderResource(one)}`;
          // Cinder refuses to delete it again.
          if (one.status === "deleting") return `${text} is being deleted`;
          if (disk !== undefined && !watch.isFree(disk)) return `${text} may be in use`;
          return remove(cloud, text, "volumev3", `/${kind}s/${one.id}`);
        });
      left.push(...(await Promise.all(removals)));
    }
    return left;
  });
}

interface Server {
  readonly created: string;
}

/** Remembers what repeated polls of volumes have shown. */
class AttachmentWatch {
  readonly #cloud: OpenStack;
  /** Creation time of the existing server that had a volume, by the volume's ID. */
  readonly #used = new Map<string, number | undefined>();
  readonly #detachedSince = new Map<string, number>();
  #firstPollAt: number | undefined;
  #lastPollAt = 0;

  public constructor(cloud: OpenStack) {
    this.#cloud = cloud;
  }

  public get isLongEnough(): boolean {
    return this.#hasLasted(this.#firstPollAt);
  }

  public async poll(volumes: readonly CinderResource[]): Promise<void> {
    this.#lastPollAt = clock.now();
    this.#firstPollAt ??= this.#lastPollAt;
    for (const one of volumes) {
      if (isAttached(one)) this.#detachedSince.delete(one.id);
      else if (!this.#detachedSince.has(one.id)) this.#detachedSince.set(one.id, this.#lastPollAt);
    }
    for (const one of volumes.filter((each) => !this.isUsed(each))) {
      // An attachment may outlive a deleted node for a while.
      for (const server of getAttachedServers(one)) {
        const found = await this.#cloud.find<{ readonly server: Server }>("compute", `/servers/${server}`);
        if (found !== undefined) this.#used.set(one.id, getCreationTime({ created_at: found.server.created }));
      }
    }
  }

  /** True if an existing server had it at any poll. */
  public isUsed({ id }: CinderResource): boolean {
    return this.#used.has(id);
  }

  public isYoungerThanItsServer(one: CinderResource): boolean {
    return (getCreationTime(one) ?? -Infinity) > (this.#used.get(one.id) ?? Infinity);
  }

  /** True if it has been detached for long enough. */
  public isFree({ id }: CinderResource): boolean {
    return this.#hasLasted(this.#detachedSince.get(id));
  }

  #hasLasted(since = Infinity): boolean {
    return this.#lastPollAt - since >= DETACHED_SECONDS;
  }
}
