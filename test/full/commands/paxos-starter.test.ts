// The project of `synod init --paxos` tells unsafe changes of its protocol from safe ones.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { edits, withQuorums } from "../../e2e/commands/paxos-edits.ts";
import { paxosProject } from "../../e2e/commands/paxos-project.ts";

async function editedProject({ file, right, wrong }: ReturnType<typeof withQuorums>) {
  const project = await paxosProject();
  const path = join(project.folder, "paxos", file);
  const parts = readFileSync(path, "utf8").split(right);
  expect(parts).toHaveLength(2);
  writeFileSync(path, parts.join(wrong));
  return project;
}

test.each(edits)("$wrong violates $violates", async (edit) => {
  const { status, stdout } = (await editedProject(edit)).synod("check", edit.at, "--strict");
  expect(stdout).toContain(`✗ ${edit.violates} `);
  expect(status).toBe(1);
});

test("a client that never resends violates termination in random runs", async () => {
  const { synod } = await editedProject({ file: "client.ts", right: "waiting.size > 0", wrong: "false" });
  expect(synod("simulate", "paxos/large", "--seed", "1", "--runs", "20").stdout).toContain("✗ termination ");
});

test("the random runs of its tests reach a gap in the log, which the routine searches do not", async () => {
  const wrong = '?? { client: "client 0", number: 9, command: "a9" }';
  const { node } = await editedProject({ file: "leader.ts", right: "?? NOOP", wrong });
  expect(node("vitest/vitest.mjs", "run")).toMatchObject({ status: 1, stderr: expect.stringContaining("integrity") });
});

test("flexible quorums that intersect pass the check and the tests", async () => {
  const { synod, node } = await editedProject(withQuorums("promises: servers, votes: 1"));
  expect(synod("check", "--strict")).toMatchObject({ status: 0 });
  expect(node("vitest/vitest.mjs", "run")).toMatchObject({ status: 0 });
});
