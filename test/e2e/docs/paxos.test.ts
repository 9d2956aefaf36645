// Generates the guarantees' tables and the quoted report in docs/protocols/paxos.md. Run with `-u` to update the page.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../folder.ts";
import { guarantees, searches } from "../../models/replicated-log/five-guarantees.ts";
import { run } from "../../run-cli.ts";
import { tableOf, withBlocks } from "./generated-blocks.ts";

const path = join(import.meta.dirname, "../../../docs/protocols/paxos.md");
const folder = temporaryFolder("paxos-page");

const code = (name: string) => `\`${name}\``;

const tableOfGuarantees = tableOf(guarantees, {
  Guarantee: ({ name, meaning }) => `**${name}:** ${meaning}`,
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

/** Returns the verdict and the evidence. The explanation of the cause follows them, and is too long for the page. */
async function beginningOfReport(): Promise<string> {
  const args = ["check", "replicated-log/noop-over-a-vote", "--workers", "1"];
  const { stdout } = await run(folder, args, { env: { COLUMNS: "100" } });
  const [beginning] = /^✓ agreement .*?(?=\n +step \d+ is the cause)/ms.exec(stdout) ?? [];
  expect(beginning ?? "", stdout).toMatch(/violated after \d+ steps, as expected/);
  return ["```text", beginning, "```"].join("\n");
}

test("the page on Paxos has the current guarantees and counterexample", async () => {
  const blocks = {
    "five-guarantees": tableOfGuarantees,
    searches: tableOfSearches,
    "noop-over-a-vote": await beginningOfReport(),
  };
  await expect(withBlocks(readFileSync(path, "utf8"), blocks)).toMatchFileSnapshot(path);
});
