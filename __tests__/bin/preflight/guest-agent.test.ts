import { matchAttention, useTestbed, matchPassed } from "./support";

const testbed = useTestbed();
const ID = "5f1c0000-0000-4000-8000-000000000000";
const SCHEMATIC = "ce4c980550dd2ab1b17bbf2b08801c7eb59418eafe8f279833297925d67c7515";
const talos = { installer: `factory.talos.dev/openstack-installer/${SCHEMATIC}` };

function publish(properties: object = {}): void {
  const image = { id: ID, name: "talos", status: "active", ...properties };
  testbed.cloud.answers.set("/image/v2/images", { images: [image] }).set(`/image/v2/images/${ID}`, image);
}

describe.each([{ name: "talos" }, { id: ID }])("the existing image %j", (image) => {
  const lacks = matchAttention(
    "lacks hw_qemu_guest_agent",
    `openstack image set --property hw_qemu_guest_agent=yes ${ID}`,
  );

  test("an existing image needs hw_qemu_guest_agent if the installer includes the guest agent", async () => {
    publish();
    expect(await testbed.check("guest agent", { image, talos })).toEqual(lacks);
    publish({ hw_qemu_guest_agent: "True" });
    expect(await testbed.check("guest agent", { image, talos })).toEqual(
      matchPassed("no image lacks hw_qemu_guest_agent"),
    );
  });

  test("an existing image needs hw_qemu_guest_agent if its description mentions the guest agent", async () => {
    publish({ description: "with siderolabs/qemu-guest-agent", hw_qemu_guest_agent: "no" });
    expect(await testbed.check("guest agent", { image })).toEqual(lacks);
  });

  test("an existing image with no sign of the guest agent passes without hw_qemu_guest_agent", async () => {
    publish();
    expect(await testbed.check("guest agent", { image })).toEqual(
      matchPassed("talos: without hw_qemu_guest_agent, which is right unless siderolabs/qemu-guest-agent is built in"),
    );
  });
});

test("preflight skips the guest agent check for an image that the apply uploads", async () => {
  expect(await testbed.check("guest agent")).toBeUndefined();
});
