// `synod init --paxos` copies the bundled protocol into a project that stands on its own.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { paxosProject } from "./project.ts";

const SCAFFOLDING = /^(?:bounds|cluster|any-log|model|view|lemmas|takeovers|efficiency|termination)\.ts$/;
const EXAMPLES = ["invariants.ts", "model.test.ts"];

test("its protocol has at most 850 lines, and only the import paths change", async () => {
  const { folder } = await paxosProject();
  const read = (name: string) => readFileSync(join(folder, "paxos", name), "utf8");
  const names = readdirSync(join(folder, "paxos"));
  const linesOf = (files: string[]) => files.map(read).join("").match(/\n/g)?.length;
  const code = names.filter((name) => name.endsWith(".ts") && !EXAMPLES.includes(name));
  expect(linesOf(code.filter((name) => !SCAFFOLDING.test(name)))).toBeLessThanOrEqual(850);
  expect(code.filter((name) => read(name).includes("./invariants"))).toEqual(["model.ts"]);
  expect(names.filter((name) => read(name).includes("as unknown as"))).toEqual([]);
  const original = readFileSync(new URL("../../../models/paxos/leader.ts", import.meta.url), "utf8");
  expect(read("leader.ts")).toBe(original.replaceAll("../basic-paxos/", "./").replaceAll('.ts";', '.js";'));
  expect(JSON.parse(read("../package.json")).devDependencies).toHaveProperty("fast-check");
});

test("it mentions no file that it lacks, and its script runs the commands of its workflow", async () => {
  const { folder } = await paxosProject();
  const read = (path: string) => readFileSync(join(folder, path), "utf8");
  const files = readdirSync(join(folder, "paxos"));
  const mentioned = files.flatMap((name) => read(`paxos/${name}`).match(/[\w./-]+\.ts\b|\.\.\/\S+/g) ?? []);
  expect(files).toEqual(expect.arrayContaining(mentioned));
  const commands = JSON.parse(read("package.json")).scripts.verify.split(" && ");
  expect(commands).toHaveLength(3);
  for (const command of commands)
    expect(read(".github/workflows/synod.yml").replace(" --time 10m", "")).toContain(command.replace(" --bail", ""));
});
