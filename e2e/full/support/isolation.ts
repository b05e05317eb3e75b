import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Checkout } from "../../lab/checkout";
import { getFqdn } from "../../lab/cluster";
import type { LabProject } from "../../lab/project";
import { extractNeedles } from "../../lab/secrets";
import { takeInventory } from "../../support/inventory";
import { isReady } from "../../support/kubernetes";
import type { Scenario } from "../../support/scenario";

/** A cluster that has another one beside it. */
export interface Neighbour {
  readonly name: string;
  /** Where its credentials were written. */
  readonly checkout: Checkout;
  /** Names of its nodes, sorted. */
  readonly nodes: readonly string[];
}

/** Expects exactly the cluster's own nodes behind its kubeconfig, and all of them Ready. */
export async function expectOwnNodes({ checkout, nodes }: Neighbour): Promise<void> {
  const seen = await checkout.client().nodes();
  expect([...seen.keys()].sort()).toEqual(nodes);
  expect(nodes.filter((name) => !isReady(seen.get(name)))).toEqual([]);
}

/** Looks at whether two clusters in one project keep off each other. */
export function registerIsolationChecks(
  { check }: Scenario,
  project: () => LabProject,
  neighbours: () => readonly [Neighbour, Neighbour],
): void {
  check("with two clusters in one project, no two resources of a kind have the same name", async () => {
    const twice = Object.entries(await takeInventory(project().cloud)).flatMap(([kind, names]) =>
      names.filter((name, i) => names.indexOf(name) !== i).map((name) => `${kind}: ${name}`),
    );
    expect(twice).toEqual([]);
  });

  check("two clusters in one project share no secret", () => {
    const [first, second] = neighbours().map(({ checkout }) =>
      extractNeedles(readFileSync(join(checkout.talosconfigDir, "secrets.yaml"), "utf8")).filter(
        // Lines of keys begin alike.
        ({ what }) => !what.startsWith("line "),
      ),
    );
    const texts = new Set(first?.map(({ text }) => text));
    expect(texts.size).toBeGreaterThan(10);
    expect(second?.filter(({ text }) => texts.has(text)).map(({ what }) => what)).toEqual([]);
  });

  check("two clusters in one project reject each other's kubeconfig and talosconfig", async () => {
    const [first, second] = neighbours();
    for (const [one, other] of [
      [first, second],
      [second, first],
    ] as const) {
      const client = one.checkout.client();
      const host = getFqdn(project(), other.name);
      const elsewhere = [`--server=https://${host}:6443`, "--insecure-skip-tls-verify"];
      await expect(client.kubectl(...elsewhere, "get", "nodes")).rejects.toThrow(/Unauthorized|must be logged in/);
      await expect(client.talosctl("-e", host, "version")).rejects.toThrow(/unknown authority/);
    }
  });
}
