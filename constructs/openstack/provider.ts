import { TerraformProvider, TerraformStack, Token } from "cdktf";
import type { IConstruct } from "constructs";
import type { OpenstackProvider } from "@cdktf/provider-openstack/provider";
import type { ProviderSettings } from "../contracts";

/**
 * Settings of the stack's provider, when every construct exists. Those that only an apply knows are left out: a step of a destroy
 * cannot get them.
 */
export function getProviderSettings(scope: IConstruct): ProviderSettings {
  const providers = TerraformStack.of(scope).node.findAll().filter(isOpenstack);
  const provider = providers.find(({ alias }) => alias === undefined) ?? providers[0];
  const { cloudInput: cloud = "", endpointOverridesInput: endpoints = {} } = provider ?? {};
  const isResolved = ([, value]: readonly [string, string]) => !Token.isUnresolved(value);
  return {
    cloud: Token.isUnresolved(cloud) ? "" : cloud,
    endpoints: Token.isUnresolved(endpoints) ? {} : Object.fromEntries(Object.entries(endpoints).filter(isResolved)),
  };
}

/** Compares the type, since a program may have another copy of the class. */
const isOpenstack = (node: IConstruct): node is OpenstackProvider =>
  TerraformProvider.isTerraformProvider(node) && node.terraformResourceType === "openstack";
