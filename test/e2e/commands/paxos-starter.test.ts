// `synod init --paxos` copies the bundled protocol into a project that stands on its own.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { paxosProject } from "./paxos-project.ts";

test("it writes at most 1,000 lines, and changes only the import paths", async () => {
  const { folder } = await paxosProject();
  const read = (name: string) => readFileSync(join(folder, "paxos", name), "utf8");
  expect(readdirSync(join(folder, "paxos")).map(read).join("").match(/\n/g)?.length).toBeLessThanOrEqual(1000);
  const original = readFileSync(new URL("../../../models/replicated-log/leader.ts", import.meta.url), "utf8");
  expect(read("leader.ts")).toBe(original.replaceAll("../basic-paxos/", "./").replaceAll('.ts";', '.js";'));
  expect(JSON.parse(read("../package.json")).devDependencies).toHaveProperty("fast-check");
});

test("the project passes a small search, and fails with quorums of one", async () => {
  const { synod } = await paxosProject();
  expect(synod("check", "paxos/model.ts", "--set", "requests=1", "--strict")).toMatchObject({ status: 0 });
  const { status, stdout } = synod("check", "--set", "quorum=1");
  expect(stdout).toContain("✗ agreement");
  expect(status).toBe(1);
});
