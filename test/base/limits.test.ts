// Beyond a limit, the commands and the library refuse at once, and name it.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { heavy } from "../fixtures/heavy.ts";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const folder = temporaryFolder("limits");
const HEAVY = join(import.meta.dirname, "../fixtures/heavy.ts");

test("too many nodes are refused by the command and by the library", async () => {
  const refusal = "the actor system has 10,001 nodes, but the limit is 10,000";
  const { code, stderr } = await run(folder, ["check", HEAVY, "--set", "nodes=10001"]);
  expect([code, stderr]).toEqual([2, expect.stringContaining(`SYN015 in heavy: ${refusal}`)]);
  expect(() => heavy({ nodes: 10_001 })).toThrow(refusal);
});

test("a shard that is nested too deeply is refused", async () => {
  writeFileSync(join(folder, "deep.json"), `{"shardVersion":3,"found":${"[".repeat(100_000)}${"]".repeat(100_000)}}`);
  const { code, stderr } = await run(folder, ["merge", "deep.json"]);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/SYN026.*exceeds the limit of 16,384 levels of nesting/)]);
});
