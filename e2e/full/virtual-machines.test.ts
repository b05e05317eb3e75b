import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { type Schematic, schematicId } from "../../constructs/machine/schematic";
import { CLUSTER } from "../lab/cluster";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { type Server, listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import { expectApply } from "./support/apply";
import { interruptApply } from "./support/interrupt";
import { report, secondsSince } from "./support/report";
import { Console, EMULATED_SECONDS, offerVirtualImage } from "./support/virtual-machines";
import * as neutron from "../support/neutron";

const [CONTROL_PLANE, WORKER] = [`${CLUSTER}-control-plane-0`, `${CLUSTER}-general-0`];
const FIRST: Schematic = { extensions: [], kernelArgs: [] };
/** The lab takes only its ID. */
const SECOND: Schematic = { extensions: ["siderolabs/gvisor"], kernelArgs: [] };
const DATA = { name: "data", sizeGiB: 1, filesystem: "xfs", keep: false } as const;
const BOOT = ["Linux version", "boot sequence: done"];
const SLOW = { talosApi: EMULATED_SECONDS, kubernetesApi: EMULATED_SECONDS, nodesReady: EMULATED_SECONDS };

/** Pod that writes a file to the data volume. */
const WRITER = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "writer", namespace: "kube-system" },
  spec: {
    nodeName: WORKER,
    hostNetwork: true,
    restartPolicy: "Never",
    volumes: [{ name: "data", hostPath: { path: "/var/mnt/data" } }],
    containers: [
      {
        name: "writer",
        image: "docker.io/library/busybox:1",
        command: ["busybox", "sh", "-c", "echo kept >/data/file && busybox sync"],
        volumeMounts: [{ name: "data", mountPath: "/data" }],
      },
    ],
  },
};

const buildVirtualImage = (schematic: Schematic) => ({ schematic, properties: { lab_machine: "talosvm" } });

describe("a Talos that boots from its image, in a virtual machine", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  /** Address of the virtual machine. */
  let address: string;

  const timed = (name: string, body: () => Promise<void>) => {
    step(name, async () => {
      const start = Date.now();
      await body();
      rows.push([name, secondsSince(start)]);
    });
  };
  const talosctl = (...args: string[]) => run.first.client().talosctl("-n", address, ...args);
  const field = async (kind: string, id: string, name: string) =>
    (await talosctl("get", kind, id, "-o", `jsonpath={.spec.${name}}`)).trim();

  timed("the lab builds bootable Talos disks and installers", async () => {
    for (const schematic of [FIRST, SECOND]) await offerVirtualImage(run.images, schematic, run.file.talos.version);
  });

  describe("a control plane in a virtual machine", () => {
    const expectDisks = async () => {
      for (const id of ["STATE", "EPHEMERAL"])
        expect(await field("volumestatus", id, "encryptionProvider")).toBe("luks2");
      const mounts = { ETCD: "/var/lib/etcd", "u-data": "/var/mnt/data" };
      for (const [id, target] of Object.entries(mounts)) {
        expect(await waitUntil(`${id} to be mounted`, 600, () => field("mountstatus", id, "target"))).toBe(target);
        expect(await field("volumestatus", id, "location")).toMatch(/^\/dev\/vd[b-z]/);
      }
    };

    // Its API server is too slow in emulation, and shows nothing that a container does not.
    timed("an apply creates a control plane VM and bootstraps etcd", async () => {
      const { image, talos, controlPlane, timeouts } = run.file;
      await run.first.prepare({
        ...run.file,
        image: { ...image, ...buildVirtualImage(FIRST) },
        talos: { ...talos, diskEncryption: true },
        loadBalancer: { kind: "none" },
        controlPlane: { ...controlPlane, count: 1, schedulable: true, etcdVolume: { sizeGiB: 2 }, volumes: [DATA] },
        workers: {},
        timeouts: { ...timeouts, ...SLOW },
      });
      await interruptApply(run.project, run.first, /the Kubernetes API on https/, 0, "Ctrl-C", []);
      address = neutron.getPortAddress((await neutron.listPorts(run.project.cloud)).get(CONTROL_PLANE));
    });

    check("Talos in a VM detects the openstack platform, and uses the server's name as its hostname", async () => {
      expect(await field("platformmetadata", "platformmetadata", "platform")).toBe("openstack");
      expect(await field("hostname", "hostname", "hostname")).toBe(CONTROL_PLANE);
    });

    check("a control plane VM has an encrypted root disk, and mounts its etcd and data volumes", expectDisks);

    timed("a control plane VM keeps its disks and its etcd data across a reboot", async () => {
      const members = () => waitUntil("etcd to answer", EMULATED_SECONDS, () => talosctl("etcd", "members"));
      const before = await members();
      await new Console(await getServer(CONTROL_PLANE)).expectOutputAfter(
        () => talosctl("reboot", "--wait=false"),
        ...BOOT,
      );
      await expectDisks();
      expect(await members()).toBe(before);
    });

    step("a destroy leaves nothing", destroy);
  });

  describe("a worker in a virtual machine, with a control plane in a container", () => {
    const fileWith = (schematic: Schematic, replace: Record<string, number> = {}): ClusterFile => ({
      ...run.file,
      loadBalancer: { kind: "none" },
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: {
        general: {
          ...run.file.workers.general,
          count: 1,
          image: buildVirtualImage(schematic),
          volumes: [DATA],
          replace,
        },
      },
      // Each pod costs the emulated processor minutes.
      cni: { kind: "none" },
      patches: { ...run.file.patches, controlPlane: [{ cluster: { proxy: { disabled: true } } }] },
      manifests: { metricsServer: false },
      timeouts: { ...run.file.timeouts, ...SLOW },
    });
    const expectNode = async (schematic: Schematic) => {
      expect(await talosctl("get", "extensions")).toContain(schematicId(schematic));
      expect(await field("machinestatus", "machine", "stage")).toBe("running");
      expect(await talosctl("read", "/var/mnt/data/file")).toBe("kept\n");
    };

    timed("an apply creates a worker VM, and a pod writes to its data volume", async () => {
      await run.first.prepare(fileWith(FIRST));
      await expectApply(run.project, run.first);
      address = neutron.getPortAddress((await neutron.listPorts(run.project.cloud)).get(WORKER));
      const manifest = join(run.project.directory, "writer.json");
      writeFileSync(manifest, JSON.stringify(WRITER));
      const client = run.first.client();
      await client.kubectl("apply", "-f", manifest);
      await client.wait(600, "--for=jsonpath={.status.phase}=Succeeded", "-n", "kube-system", "pod/writer");
      await client.kubectl("delete", "-f", manifest);
      await expectNode(FIRST);
    });

    timed("the Talos installer upgrades a worker VM in place to another schematic", async () => {
      const server = await getServer(WORKER);
      await run.first.synth(fileWith(SECOND));
      await new Console(server).expectOutputAfter(() => expectApply(run.project, run.first), ...BOOT);
      expect((await getServer(WORKER)).id).toBe(server.id);
      await expectNode(SECOND);
    });

    timed("a worker VM boots again with a new identity after talosctl reset", async () => {
      const wipe = ["--graceful=false", "--reboot", "--wait=false", "--system-labels-to-wipe=STATE,EPHEMERAL"];
      const identity = () => field("identities.cluster.talos.dev", "local", "nodeId");
      const before = await identity();
      const serial = new Console(await getServer(WORKER));
      const output = await serial.expectOutputAfter(() => talosctl("reset", ...wipe), ...BOOT);
      // Talos also reboots after a reset that failed.
      expect(output).toMatch(/phase resetSpec \(.*\): done/);
      expect(await talosctl("get", "extensions")).toContain(schematicId(SECOND));
      expect(await identity()).not.toBe(before);
    });

    timed("a rollout brings a worker VM that was reset back to the desired state", async () => {
      await expectApply(run.project, run.first, ["-replace=null_resource.rollout"]);
      await expectNode(SECOND);
    });

    timed("a replaced worker VM keeps the data on its volume", async () => {
      const before = await getServer(WORKER);
      await run.first.synth(fileWith(SECOND, { [WORKER]: 1 }));
      await expectApply(run.project, run.first);
      expect((await getServer(WORKER)).id).not.toBe(before.id);
      await expectNode(SECOND);
    });

    step("a destroy leaves nothing", destroy);
  });

  afterAll(() => {
    if (!scenario.passed()) return;
    report("virtual-machines", run.file, "One virtual machine at a time, with one emulated processor.", {
      head: ["what", "seconds"],
      rows,
    });
  });

  async function getServer(name: string): Promise<Server> {
    const server = (await listServers(run.project.cloud)).get(name);
    if (server === undefined) throw new Error(`${name} has no server`);
    return server;
  }

  async function destroy(): Promise<void> {
    await destroyAndExpectEmpty(run);
  }
});
