const [KEY, VALUE] = ["app.kubernetes.io/managed-by", "talos-openstack"] as const;

/** Label of Kubernetes objects that belong to the cluster file: an apply deletes those that have left it. */
export const OWNED = { [KEY]: VALUE };

/** The same as a selector of kubectl. */
export const OWNED_SELECTOR = `${KEY}=${VALUE}`;

/** True for labels of an object that belongs to the cluster file. */
export const isOwned = (labels: Readonly<Record<string, string>> = {}): boolean => labels[KEY] === VALUE;

/** Label that Cinder CSI gives to nodes, with their zone in Nova, and that volumes ask for. */
export const VOLUME_ZONE = "topology.cinder.csi.openstack.org/zone";
