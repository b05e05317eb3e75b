import type { ITerraformDependable, TerraformStack } from "cdktf";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { parse } from "yaml";
import { HaproxyServer, type HaproxyServerProps } from "../../../constructs/openstack/load-balancer/haproxy-server";
import { renderHaproxyConfig } from "../../../constructs/openstack/load-balancer/haproxy-config";
import { getStepInput, getBlockName, findOnly, synth } from "../../support/synth";

const SERVER = "openstack_compute_instance_v2";
const CONTROL_PLANES = [{ name: "one", address: "10.0.0.11" }];

type Changes = Partial<HaproxyServerProps>;

const synthLoadBalancer = (
  changes: Changes = {},
  ready: (stack: TerraformStack) => ITerraformDependable[] = () => [],
) =>
  synth((stack) => {
    new HaproxyServer(stack, "lb", {
      name: "demo-lb",
      flavor: "m1.small",
      image: "debian-12",
      keyPair: "demo",
      sshUser: "debian",
      endpoint: { addresses: ["192.0.2.10"], nodeAddress: "10.0.0.10", portId: "port", ready: ready(stack) },
      backends: { controlPlanes: CONTROL_PLANES },
      knownHostsDir: "talosconfig",
      timeoutSeconds: 60,
      ...changes,
    });
  });

test("the HAProxy server is created after the outbound route that it needs to fetch packages", () => {
  const json = synthLoadBalancer({}, (stack) => [new Resource(stack, "way")]);
  expect(findOnly(json, SERVER)["depends_on"]).toEqual(["null_resource.way"]);
});

const synthServer = (changes: Changes = {}) => findOnly(synthLoadBalancer(changes), SERVER);
const synthStepInput = (changes: Changes = {}) =>
  getStepInput(findOnly(synthLoadBalancer(changes), "null_resource"), "configure-load-balancer");

describe("the server", () => {
  test("the HAProxy server is attached to the endpoint's port", () => {
    expect(synthServer()).toMatchObject({
      name: "demo-lb",
      flavor_name: "m1.small",
      key_pair: "demo",
      network: [{ port: "port" }],
    });
  });

  test("the HAProxy server is force-deleted, and detaches its port first with detachPorts", () => {
    expect(synthServer()).toMatchObject({ force_delete: true });
    expect(synthServer({ detachPorts: true })).toMatchObject({ vendor_options: { detach_ports_before_destroy: true } });
  });

  test("the HAProxy server accepts a flavor ID and ignores later flavor changes", () => {
    const flavor = "5f1c2d3e-0000-4000-8000-0123456789ac";
    const made = synthServer({ flavor });
    expect(made).toMatchObject({ flavor_id: flavor });
    expect(made).not.toHaveProperty("flavor_name");
    expect(made["lifecycle"]).toEqual({
      ignore_changes: expect.arrayContaining(["flavor_name", "flavor_id"]) as string[],
    });
  });

  // Public images come and go: a plan years later must not fail because this one is gone.
  test("the HAProxy server boots from an image name without looking it up", () => {
    const json = synthLoadBalancer();
    expect(findOnly(json, SERVER)).toMatchObject({ image_name: "debian-12" });
    expect(json.data).toBeUndefined();
  });

  test.each(["5f1c2d3e-0000-4000-8000-0123456789ab", "5F1C2D3E-0000-4000-8000-0123456789AB"])(
    "the HAProxy server boots from the image with the ID %s",
    (image) => {
      const booted = synthServer({ image });
      expect(booted).toMatchObject({ image_id: image });
      expect(booted).not.toHaveProperty("image_name");
    },
  );

  test("with rootVolume, the HAProxy server boots from a volume made from the newest matching image", () => {
    const json = synthLoadBalancer({ rootVolume: { sizeGiB: 20 } });
    const image = "data.openstack_images_image_v2";
    expect(findOnly(json, image)).toEqual({ name: "debian-12", most_recent: true });
    const booted = findOnly(json, SERVER);
    expect([booted["image_id"], booted["image_name"]]).toEqual([undefined, undefined]);
    expect(booted["block_device"]).toEqual([
      expect.objectContaining({
        volume_size: 20,
        source_type: "image",
        uuid: `\${${image}.${getBlockName(json, image)}.id}`,
      }),
    ]);
  });

  test("the HAProxy server ignores changes of its image, user data, disks, key pair and network", () => {
    expect(synthServer()["lifecycle"]).toEqual({
      ignore_changes: expect.arrayContaining([
        "image_id",
        "image_name",
        "user_data",
        "block_device",
        "key_pair",
        "network",
      ]) as string[],
    });
  });

  test("the HAProxy server has an availability zone only if one is configured", () => {
    expect(synthServer({ zone: "az1" })["availability_zone"]).toBe("az1");
    expect(synthServer()).not.toHaveProperty("availability_zone");
  });
});

describe("the server's first boot", () => {
  interface CloudConfig {
    readonly packages?: string[];
    readonly package_update?: boolean;
    readonly write_files: { path: string; encoding: string; content: string; defer: boolean }[];
    readonly runcmd: string[][];
  }
  const cloudInit = (changes: Changes = {}) => {
    const text = synthServer(changes)["user_data"] as string;
    return { header: text.split("\n")[0], ...(parse(text) as CloudConfig) };
  };

  test("the HAProxy server's cloud-config installs HAProxy and unattended-upgrades", () => {
    const packages = ["haproxy", "unattended-upgrades"];
    expect(cloudInit()).toMatchObject({ header: "#cloud-config", packages, package_update: true });
  });

  test("the HAProxy server installs security updates daily without rebooting, unless they are disabled", () => {
    const file = (changes: Changes) => cloudInit(changes).write_files.find(({ path }) => path.startsWith("/etc/apt/"));
    expect(file({})?.content.split("\n")).toEqual(
      expect.arrayContaining([
        'APT::Periodic::Unattended-Upgrade "1";',
        'Unattended-Upgrade::Automatic-Reboot "false";',
      ]),
    );
    expect(file({ packages: false })).toBeDefined();
    expect(file({ securityUpdates: false })).toBeUndefined();
    expect(cloudInit({ securityUpdates: false }).packages).toEqual(["haproxy"]);
  });

  test("the HAProxy server's cloud-config installs no packages with packages: false", () => {
    expect(cloudInit({ packages: false })).not.toHaveProperty("packages");
    expect(cloudInit({ packages: false })).not.toHaveProperty("package_update");
  });

  test("cloud-init writes haproxy.cfg after installing the package, replacing the package's default", () => {
    const json = synthLoadBalancer();
    const [written] = cloudInit().write_files;
    const local = /^\$\{base64encode\(local\.([\w-]+)\)\}$/.exec(written?.content ?? "")?.[1] ?? "";
    expect(written).toMatchObject({ path: "/etc/haproxy/haproxy.cfg", encoding: "b64", defer: true });
    expect(json.locals?.[local]).toBe(renderHaproxyConfig({ controlPlanes: CONTROL_PLANES }));
  });

  test("cloud-init enables and restarts HAProxy", () => {
    expect(cloudInit().runcmd).toEqual([
      ["systemctl", "enable", "haproxy"],
      ["systemctl", "restart", "haproxy"],
      ["cp", "/etc/haproxy/haproxy.cfg", "/etc/haproxy/haproxy.cfg.loaded"],
    ]);
  });
});

describe("the server's configuration", () => {
  test("the HAProxy configuration is pushed again when it changes or the server is replaced", () => {
    const json = synthLoadBalancer();
    expect(findOnly(json, "null_resource")["triggers"]).toEqual({
      configuration: expect.stringMatching(/^\$\{local\.lb_haproxy-routes_/) as string,
      server: `\${${SERVER}.${getBlockName(json, SERVER)}.id}`,
    });
  });

  test("the HAProxy configuration is pushed by SSH to the endpoint's address, as sshUser", () => {
    expect(synthStepInput()).toMatchObject({
      host: "192.0.2.10",
      user: "debian",
      keyFile: "",
      bastion: { host: "", user: "", port: "" },
      knownHosts: "talosconfig",
      timeoutSeconds: 60,
    });
  });

  test("the HAProxy configuration is pushed through the configured bastion, with the configured key", () => {
    const bastion = { host: "jump.example.org", user: "ubuntu", port: 2222 };
    expect(synthStepInput({ bastion, sshUser: "ubuntu", sshPrivateKeyFile: "../keys/ops" })).toMatchObject({
      bastion: { host: "jump.example.org", user: "ubuntu", port: "2222" },
      keyFile: "../keys/ops",
      user: "ubuntu",
    });
  });

  test("the input of configure-load-balancer includes the script that runs on the server", () => {
    expect(synthStepInput().haproxy.script).toContain("\n# Runs on the load balancer as root");
  });
});
