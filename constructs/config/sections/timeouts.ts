/** Seconds that an apply waits for a step before it fails. */
import { z } from "zod";
import { seconds } from "../primitives";
import { section } from "../section";

const schema = z
  .strictObject({
    image: seconds.default(3600).meta({
      description: "Download, unpack and upload an image; unpacked it has 4.5 GB.",
    }),
    octavia: seconds.default(1800).meta({
      description: "Create, change or delete a load balancer of Octavia, or a part of it.",
    }),
    loadBalancer: seconds.default(600).meta({ description: "SSH and cloud-init of the load balancer." }),
    dns: seconds.default(600).meta({ description: "The cluster's name resolves to the load balancer." }),
    talosApi: seconds.default(900).meta({
      description: "The Talos API of a control plane answers, or takes the snapshot of a restore; each has this long.",
    }),
    kubernetesApi: seconds.default(900).meta({ description: "The Kubernetes API answers through the load balancer." }),
    nodesReady: seconds.default(1200).meta({
      description: "All nodes are Ready; a changed node is healthy; a backup is done.",
    }),
    drain: seconds.default(600).meta({ description: "Pods leave a node before it reboots or is removed." }),
  })
  .prefault({})
  .meta({ id: "Timeouts", description: "Seconds that an apply waits for a step before it fails." });

/** Timeouts of an apply. */
export const timeouts = section({ schema, resolve: (written) => written });
