import { type App, Fn, TerraformIterator, TerraformOutput, TerraformStack, TerraformVariable } from "cdktf";
import { NetworkingPortV2 } from "@cdktf/provider-openstack/networking-port-v2";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { TEXTS } from "../../__tests__/support/hostile-texts";
import { CreatedNetwork, NullProvider, OpenstackProvider } from "../../constructs";

/** Texts that cdktf does not take for its tokens. */
const PLAIN = Object.values(TEXTS).filter((text) => !/TfToken|Token Value/.test(text));

/** A stack with one part, and with what a program may add: the blocks and special arguments of OpenTofu's language. */
export function addLanguageStack(app: App): void {
  const stack = new TerraformStack(app, "language");
  new OpenstackProvider(stack, "openstack");
  new NullProvider(stack, "null");
  const provider = new NullProvider(stack, "other", { alias: "other" });
  const { networkId } = new CreatedNetwork(stack, "network", { name: "a", cidr: "10.0.0.0/24", externalNetwork: "b" });
  const texts = new TerraformVariable(stack, "texts", {
    type: "object({ list = list(string), map = map(number) })",
    default: { list: PLAIN, map: Object.fromEntries(PLAIN.map((text, i) => [`${text}${i}`, -i])) },
    description: "${literal}\n",
    validation: [{ condition: "${length(var.texts.list) > 0}", errorMessage: "Has ${length(var.texts.list)}." }],
  });
  new TerraformOutput(stack, "all", { value: texts.value as unknown, description: "%{literal}" });
  const addresses = TerraformIterator.fromList(["10.0.0.5", "10.0.0.6"]);
  const port = new NetworkingPortV2(stack, "port", {
    networkId,
    allowedAddressPairs: addresses.dynamic({ ip_address: addresses.value as unknown }),
    binding: { vnicType: "normal" },
    extraDhcpOption: [],
    securityGroupIds: [],
    valueSpecs: { for: Fn.join("\n", ["a", "b"]) },
    lifecycle: { ignoreChanges: ["name", 'value_specs["for"]'], createBeforeDestroy: true },
  });
  new Resource(stack, "marker", {
    provider,
    count: 2,
    triggers: { "a ${count.index}": "b" },
    dependsOn: [port],
    lifecycle: {
      ignoreChanges: "all",
      replaceTriggeredBy: ["openstack_networking_port_v2.port.id"],
      precondition: [{ condition: "${length(var.texts.list) > 0}", errorMessage: "Never." }],
    },
    provisioners: [{ type: "local-exec", command: "true", when: "destroy" }],
  });
  // Without bindings, so it stays JSON.
  stack.addOverride("resource.openstack_networking_port_v2.bare", { network_id: networkId, binding: { host_id: "h" } });
  stack.addOverride("moved", [{ from: "null_resource.old", to: "null_resource.marker" }]);
  stack.addOverride("removed", [{ from: "null_resource.gone", lifecycle: { destroy: false } }]);
  stack.addOverride("resource.terraform_data.imported", { input: { a: [{ b: null }] } });
  stack.addOverride("import", [{ to: "terraform_data.imported", id: "a-${1}" }]);
  stack.addOverride("module.child", {
    source: "../../../child",
    given: { a: [] },
    providers: { null: "null.other" },
    depends_on: ["null_resource.marker"],
  });
  stack.addOverride("check.image", {
    data: { openstack_images_image_v2: { checked: { name: "talos" } } },
    assert: { condition: '${data.openstack_images_image_v2.checked.name != ""}', error_message: "No name." },
  });
}

/** The module that the stack calls. */
export const CHILD_MODULE = `terraform {
  required_providers {
    null = { source = "hashicorp/null" }
  }
}
variable "given" {}
resource "terraform_data" "given" {
  input = var.given
}
`;
