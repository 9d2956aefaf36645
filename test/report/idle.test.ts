// A report of actions that were never enabled shows the declaration that makes them idle, ready to paste.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const folder = temporaryFolder("idle", IN_REPOSITORY);
const NAMES = ['say "no"', ...Array.from({ length: 5 }, (_, at) => `the acceptor: give up round ${at}`)];

function checked(file: string, declaration: string, command = "check") {
  const source = `
    import { always, defineModel, transitionSystem } from "synod";
    const actions = ${JSON.stringify(NAMES)}.map((name) => ({ name, reads: [], next: () => undefined }));
    const system = transitionSystem({ initial: { n: 0 }, actions });
    export const model = defineModel({ name: "idle", about: "", build: () => ({ system, properties: [always("fine", () => {})], ${declaration} }) });`;
  writeFileSync(join(folder, file), source);
  return run(folder, [command, `./${file}`, "--workers", "1"], { env: { COLUMNS: "80" } });
}

test("the printed declaration fits in 80 columns and makes the check hold", async () => {
  const { code, stdout } = await checked("before.ts", "");
  const [declaration = ""] = /^ +idle: \[[^\]]*\]/m.exec(stdout) ?? [];
  expect(code).toBe(3);
  expect(declaration).toContain('"the acceptor: give up round 4"');
  expect(stdout.split("\n").filter((line) => line.length > 80)).toEqual([]);
  expect((await checked("after.ts", declaration)).code).toBe(0);
});
