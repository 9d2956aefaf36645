// Generates the tables in models/replicated-log/README.md. Run with `-u` to update them.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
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

test("models/replicated-log/README.md has the current tables", async () => {
  const path = join(import.meta.dirname, "../../../models/replicated-log/README.md");
  const blocks = { "five-guarantees": tableOfGuarantees, searches: tableOfSearches };
  await expect(withBlocks(readFileSync(path, "utf8"), blocks)).toMatchFileSnapshot(path);
});
