// A command refuses to pass if it would skip all that `--with` or `--property` asks for.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../../support/folder.ts";
import { synod } from "../../../support/started.ts";

const folder = temporaryFolder("skipped-properties", IN_REPOSITORY);
const file = join(folder, "never.mjs");
writeFileSync(
  file,
  'import { recovers } from "synod"; export default recovers("never", () => false, { simulateOnly: true });',
);

test.for([
  [["paxos/three-epochs"], 2, /skips never \(these bounds prevent progress/],
  [["paxos/burst"], 2, /skips never \(its option `simulateOnly` leaves it/],
  [["paxos/burst", "--property", "never"], 1, /✗ never/],
] as const)("check %j exits with %i", async ([words, expected, text]) => {
  const { code, stdout, stderr } = await synod("check", ...words, "--with", file, "--out", folder);
  expect(stdout + stderr).toMatch(text);
  expect(code).toBe(expected);
});
