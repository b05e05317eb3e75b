import { OpenStack } from "../../../../runtime/openstack/client";
import { resolveCredentials } from "../../../../runtime/openstack/clouds";
import type { JsonObject, Stack } from "../../tofu/stack";

/** An entry of a list, with the keys of its API. */
export type Row = JsonObject;

/** The lists of a cloud that a project can see. */
export interface Cloud {
  /** ID of the project. */
  readonly project: string;
  /** All entries of a service's list; `key` is its name in the response. */
  list(service: string, path: string, key: string): Promise<readonly Row[]>;
}

/** The cloud of a stack; each list is requested once. */
export class StackCloud implements Cloud {
  public readonly project: string;
  private readonly openstack: OpenStack;
  private readonly lists = new Map<string, Promise<readonly Row[]>>();

  public constructor(openstack: OpenStack) {
    this.openstack = openstack;
    this.project = openstack.project.id;
  }

  /** Logs in with the settings of the stack's provider. */
  public static async login({ provider }: Stack): Promise<StackCloud> {
    const settings = provider?.["openstack"]?.[0];
    return new StackCloud(
      await OpenStack.login(resolveCredentials({ ...settings, endpoints: settings?.endpoint_overrides })),
    );
  }

  public list(service: string, path: string, key: string): Promise<readonly Row[]> {
    const name = `${service} ${path}`;
    const rows = this.lists.get(name) ?? this.openstack.list<Row>(service, path, key);
    this.lists.set(name, rows);
    return rows;
  }
}
