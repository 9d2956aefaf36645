// `synod mutants` on the source of services, through the command line.
import { describe, expect, test } from "vitest";
import type { MutantResult } from "../../../src/tools/mutants/result.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { projectIn } from "../../tools/mutants/project.ts";

const parent = temporaryFolder("service-mutants");

const summary = ({ original, replacement, status }: MutantResult) => `${status}: ${original} → ${replacement}`;

describe("mutates", () => {
  test("a service that loads `async` code", () => {
    const flows = 'import { call } from "synod/services"; export const main = async () => call("till 0", "add");';
    const text = `
      import { actorSystem, bag, defineModel, endsOnlyWhen } from "synod";
      import { defineProcess, load } from "synod/services";
      const { main } = load(new URL("./flows.ts", import.meta.url));
      const till = defineProcess({ name: "till", initial: () => ({ sum: 0 }), on: { add(self) { self.sum = 1; } } });
      const nodes = { till: [till], client: [defineProcess({ name: "client", once: { main } })] };
      const system = actorSystem({ nodes, network: bag({ noop: "leave" }) });
      const properties = [endsOnlyWhen("added", ({ nodes }) => nodes.till[0].sum === 1)];
      export const shop = defineModel({ name: "shop", about: "a till", build: () => ({ system, properties }) });`;
    const { mutate } = projectIn(parent, { "shop.ts": text, "flows.ts": flows });
    expect(mutate("shop.ts").mutants.map(summary)).toContain("caught: self.sum = 1; → ");
  });
});
