// Generates the tables in docs/protocols/paxos.md and models/replicated-log/README.md. Run with `-u` to update them.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { configurations } from "../../../models/paxos/bounds.ts";
import { tableOf, withBlocks } from "../../docs/generated-blocks.ts";
import { guarantees, searches } from "../replicated-log/five-guarantees.ts";

const code = (name: string) => `\`${name}\``;

const tableOfGuarantees = tableOf(guarantees, {
  Guarantee: ({ name }) => name,
  Properties: ({ properties }) => properties.map(code).join(", "),
  "Seeded bug that it catches": ({ bug }) => code(bug),
});

const tableOfSearches = tableOf(
  searches,
  {
    Configuration: ({ configuration }) => code(configuration),
    Bounds: ({ bounds }) => bounds.join(", "),
    States: ({ states }) => states.toLocaleString("en-US"),
  },
  { alignRight: "States" },
);

const tableOfConfigurations = tableOf(
  configurations.filter(({ full, simulateOnly, draw }) => !full && !simulateOnly && draw === undefined),
  { Search: ({ name }) => code(`paxos/${name}`), Bounds: ({ about }) => about },
);

test.each<[string, Record<string, string>]>([
  ["docs/protocols/paxos.md", { configurations: tableOfConfigurations }],
  ["models/replicated-log/README.md", { "five-guarantees": tableOfGuarantees, searches: tableOfSearches }],
])("%s has the current tables", async (page, blocks) => {
  const path = join(import.meta.dirname, "../../..", page);
  await expect(withBlocks(readFileSync(path, "utf8"), blocks)).toMatchFileSnapshot(path);
});
