// The commands treat a failed assertion in an invariant as a violation, even if its trace was saved as an exception.
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { installedIn, programOfNpx } from "../support/installed.ts";

const folder = installedIn(temporaryFolder("assertions"), "counter");

const modelWith = (check: string) => `import assert from "node:assert";
import { always, defineModel, transitionSystem } from "synod";
const small = always<{ n: number }>("small", ({ n }) => {
  ${check}
});
const up = { name: "up", reads: ["n"], next: ({ n }) => (n < 3 ? { n: n + 1 } : undefined) };
const system = transitionSystem({ initial: { n: 0 }, actions: [up] });
export default defineModel({ name: "counter", about: "", build: () => ({ system, properties: [small] }) });
`;

function synod(command: string) {
  const [program = "", ...args] = programOfNpx(`npx synod ${command} model.ts`) ?? [];
  const { status, stdout, stderr } = spawnSync(program, args, { cwd: folder, encoding: "utf8" });
  return { status, text: stdout + stderr };
}

test("the trace of an exception replays as a violation if an assertion now fails there", () => {
  writeFileSync(join(folder, "model.ts"), modelWith('if (n >= 2) throw new Error("too large");'));
  const thrown = synod("check");
  expect(thrown).toEqual({ status: 2, text: expect.stringContaining("SYN016") });
  const trace = /reports\/traces\/\S+\.json/.exec(thrown.text)?.[0];
  writeFileSync(join(folder, "model.ts"), modelWith("assert(n < 2);"));
  const violated = { status: 1, text: expect.stringContaining("assertion failed: assert(n < 2); (model.ts:4)") };
  for (const command of [`replay ${trace}`, "check"]) expect(synod(command)).toEqual(violated);
});
