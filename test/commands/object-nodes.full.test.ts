// The commands that pass runs between processes or threads, each of which has objects of its own.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Scratch } from "../testing/scratch.ts";

const project = new Scratch({
  "letters.ts": readFileSync(join(import.meta.dirname, "../modelling/objects/set-of-letters.ts"), "utf8"),
});
afterAll(() => project.remove());

const synod = (command: string) => project.synod(...command.split(" "));

test("a failure from two workers has a page, and replays and shrinks in other processes", async () => {
  const found = await synod("simulate letters.ts --set most=1 --seed 1 --workers 2 --shrink-time 0");
  expect(found).toMatchObject({ code: 1, text: expect.stringContaining("✗ few-letters") });
  const folder = join(project.folder, "reports/traces");
  const fileWith = (ending: string) => join(folder, readdirSync(folder).find((name) => name.endsWith(ending)) ?? "");
  expect(readFileSync(fileWith(".html"), "utf8")).toContain("a peer has too many letters");
  const trace = fileWith(".json");
  expect(await synod(`replay ${trace} letters.ts`)).toMatchObject({ code: 1, text: expect.stringContaining("✗ few") });
  expect((await synod(`shrink ${trace} letters.ts`)).text).toContain("3 steps");
});

test("the report tries the other properties from the states of a trace", async () => {
  const { text } = await synod("check letters.ts --set most=1");
  expect(text).toContain("a peer has too many letters");
  expect(text).not.toContain("converges:");
});

test("a pass states what it assumes", async () => {
  const text = expect.stringContaining("assumes that `view` shows all that matters");
  expect(await synod("check letters.ts --strict")).toMatchObject({ code: 0, text });
  expect(await synod("simulate letters.ts --strict --seed 1 --runs 20 --workers 2")).toMatchObject({ code: 0, text });
});
