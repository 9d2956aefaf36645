// A saved failure that was not replayed to its end, or belongs to another model, neither passes nor counts as fixed.
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";
import type { Version } from "../../verdict/saved-model.ts";

const parent = temporaryFolder("unreplayed", IN_REPOSITORY);
const SHARED = JSON.stringify(join(import.meta.dirname, "../../verdict/saved-model.ts"));
const FIXED = { nudges: null };

/** The text of a file that defines a version of the model. */
function modelText(edits: Partial<Version> = {}, exported = "model"): string {
  const version = { name: "poll", kind: "invariant", nudges: 1, hasNewField: false, ...edits };
  return `import * as ${exported}Synod from "synod";
    import * as ${exported}Shared from ${SHARED};
    export const ${exported} = ${exported}Synod.defineModel(${exported}Shared.definitionOf(${JSON.stringify(version)}));`;
}

/** Creates a project that lists model.ts. It gets the saved failures of an earlier one. */
function createProject(files: Readonly<Record<string, string>>, earlier?: { folder: string }) {
  const folder = mkdtempSync(join(parent, "project-"));
  const manifest = JSON.stringify({ type: "module", synod: { models: "./model.ts" } });
  for (const [name, text] of Object.entries({ "package.json": manifest, ...files }))
    writeFileSync(join(folder, name), text);
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(join(import.meta.dirname, "../../.."), join(folder, "node_modules/synod"));
  if (earlier !== undefined) cpSync(join(earlier.folder, "traces"), join(folder, "traces"), { recursive: true });
  const synod = async (line: string) => {
    const { code, text } = await run(folder, line.split(" "));
    return { code, text: text.replace(/\s+/g, " ") };
  };
  return Object.assign(synod, { folder, trace: () => `traces/${readdirSync(join(folder, "traces"))[0]}` });
}

async function saveFailure(files: Readonly<Record<string, string>>, selection = "") {
  const synod = createProject(files);
  expect((await synod(`check ${selection} --set voters=4 --save`.replace("  ", " "))).code).toBe(1);
  return synod;
}

/** Makes a trace look like one of 0.10.0. */
function forgetDefiningFile(synod: ReturnType<typeof createProject>): void {
  const path = join(synod.folder, synod.trace());
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), definedIn: undefined }));
}

const ending = (code: number, text: string) => ({ code, text: expect.stringContaining(text) });
const original = await saveFailure({ "model.ts": modelText() });

test.each(["invariant", "liveness"] as const)(
  "a run that a limit ends does not settle a lost trace: %s",
  async (kind) => {
    const earlier = await saveFailure({ "model.ts": modelText({ kind, name: `limited-${kind}` }) });
    const synod = createProject(
      { "model.ts": modelText({ ...FIXED, kind, name: `limited-${kind}`, hasNewField: true }) },
      earlier,
    );
    expect(await synod("check --strict")).toEqual(ending(0, "which is no proof"));
    const limited = await synod("check --max-memory 1M --reporter json");
    expect(limited.text).toContain("nothing has ruled out its bug");
  },
);

test("a trace in a subfolder is replayed, and another tool's file there is no error", async () => {
  const synod = createProject({ "model.ts": modelText() }, original);
  const trace = synod.trace();
  mkdirSync(join(synod.folder, "traces/quorum"));
  renameSync(join(synod.folder, trace), join(synod.folder, "traces/quorum/early.json"));
  writeFileSync(join(synod.folder, "traces/quorum/notes.json"), "[]");
  expect(await synod("check")).toEqual(ending(1, "saved in traces/quorum/early.json"));
});

test.each(["", "--set voters=4 "])("a trace that needs --with fails a strict check without it: %s", async (set) => {
  const mine = `import { always, violation } from "synod";
    export default always("calm", ({ nodes }) => (nodes.leader[0].nudges > 1 ? violation("nudged") : undefined));`;
  const earlier = createProject({ "model.ts": modelText(FIXED), "mine.ts": mine });
  expect((await earlier(`check ${set}--with mine.ts --save`)).code).toBe(1);
  const synod = createProject({ "model.ts": modelText(FIXED), "mine.ts": mine.replace("> 1", "> 2") }, earlier);
  expect(await synod("check --strict")).toEqual(ending(2, "Add --with mine.ts, or move that property into the model"));
  expect((await synod("check --with mine.ts --strict")).code).toBe(0);
});

describe.each([true, false])("with the defining file in the trace: %s", (isRecent) => {
  async function saveAndEdit(before: Record<string, string>, selection: string, after: Record<string, string> = {}) {
    const synod = createProject({ ...before, ...after }, await saveFailure(before, selection));
    if (!isRecent) forgetDefiningFile(synod);
    return synod;
  }

  test("a trace that was saved through a re-export belongs to the model", async () => {
    const synod = await saveAndEdit({ "model.ts": modelText(), "index.ts": 'export * from "./model.ts";' }, "index.ts");
    expect((await synod("check model.ts")).code).toBe(1);
  });

  test("a renamed model is noticed by a check of its file or of one configuration", async () => {
    // Synod knows the names of all models that this process has loaded, so the old one must not be among them.
    const synod = createProject({ "model.ts": modelText({ name: "ballot" }) }, original);
    const path = join(synod.folder, synod.trace());
    writeFileSync(path, readFileSync(path, "utf8").replace('"poll"', '"never-loaded"'));
    if (!isRecent) forgetDefiningFile(synod);
    for (const selection of ["ballot", "model.ts", "ballot/"])
      expect(await synod(`check ${selection} --strict`)).toEqual(ending(2, "it needs the model never-loaded"));
  });

  test("the trace of a model beside the selected one is no reason for a warning", async () => {
    const both = modelText() + modelText({ ...FIXED, name: "beside" }, "other");
    const synod = await saveAndEdit({ "model.ts": both }, "poll");
    expect((await synod("check beside --strict")).code).toBe(0);
  });

  describe("a trace of another file's model of the same name", async () => {
    const synod = await saveAndEdit({ "model.ts": modelText(FIXED), "copy.ts": modelText() }, "copy.ts");

    test.each(["replay", "shrink", "check --near"])("is refused by %s", async (command) => {
      const sentence = "the trace was found in copy.ts, but this poll is the model in model.ts";
      expect(await synod(`${command} ${synod.trace()}`)).toEqual(ending(2, sentence));
      expect(await synod(`${command} ${synod.trace()} model.ts`)).toEqual(
        ending(0, command === "check --near" ? "no failure in" : sentence),
      );
      expect((await synod(`${command} ${synod.trace()} copy.ts`)).code).toBe(1);
    });

    test("is not called fixed by a check of the project", async () => {
      const { code, text } = await synod("check --strict");
      expect([code, text]).toEqual([2, expect.stringContaining("it needs the model poll in copy.ts")]);
      expect(text).not.toContain("no longer violates");
    });

    test("still fails the project's model if that has the bug", async () => {
      const sharing = await saveAndEdit({ "model.ts": modelText(), "copy.ts": modelText() }, "copy.ts");
      expect((await sharing("check")).code).toBe(1);
    });
  });
});

test("a copy that imports the original is another model", async () => {
  const copy = `import "./model.ts";\n${modelText()}`;
  const synod = await saveFailure({ "model.ts": modelText(FIXED), "copy.ts": copy }, "copy.ts");
  expect((await synod(`replay ${synod.trace()}`)).code).toBe(2);
});

test("a fixed copy passes, but does not call the project's trace fixed", async () => {
  const synod = createProject({ "model.ts": modelText(), "copy.ts": modelText(FIXED) }, original);
  const { code, text } = await synod("check copy.ts --strict");
  expect([code, text]).toEqual([0, expect.stringContaining("it belongs to the model of that name in model.ts")]);
  expect(text).not.toContain("no longer violates");
});

test.each(["poll copy.ts", "copy.ts poll"])("of two selected models, the trace's own replays it: %s", async (both) => {
  const synod = await saveFailure({ "model.ts": modelText(FIXED), "copy.ts": modelText() }, "copy.ts");
  expect((await synod(`check ${both}`)).code).toBe(1);
});

test("a trace follows its model to a file that the old one re-exports", async () => {
  const earlier = await saveFailure({ "model.ts": modelText() }, "model.ts");
  const synod = createProject({ "model.ts": 'export * from "./core.ts";', "core.ts": modelText() }, earlier);
  expect((await synod("check core.ts")).code).toBe(1);
});

describe("the trace of a similar model in another listed file", () => {
  function createPair(name: string, recorded: object) {
    const manifest = JSON.stringify({ type: "module", synod: { models: ["./model.ts", "./twin.ts"] } });
    const files = { "package.json": manifest, "model.ts": modelText(FIXED), "twin.ts": modelText({ ...FIXED, name }) };
    const synod = createProject(files, original);
    const path = join(synod.folder, synod.trace());
    writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), ...recorded }));
    return synod;
  }

  test("is left alone if it names no file, and that model is not loaded", async () => {
    const synod = createPair("unloaded-twin", { model: "unloaded-twin", definedIn: undefined });
    expect((await synod("check model.ts --strict")).code).toBe(0);
  });

  test("fails only the checks of that model if it is renamed", async () => {
    const synod = createPair("renamed-twin", { model: "former-twin", definedIn: "twin.ts" });
    expect((await synod("check poll --strict")).code).toBe(0);
    expect((await synod("check renamed-twin --strict")).code).toBe(2);
  });
});

test("a damaged trace in a subfolder is an error", async () => {
  const synod = createProject({ "model.ts": modelText(FIXED) }, original);
  mkdirSync(join(synod.folder, "traces/old"));
  writeFileSync(join(synod.folder, "traces/old/torn.json"), '{ "formatVersion": 2,');
  expect(await synod("check")).toEqual(ending(2, "SYN020"));
});

test("a simulation names the saved failures of a model that it skips", async () => {
  const full = modelText().replace(
    /defineModel\((.*)\);/,
    'defineModel({ ...$1, configurations: [{ name: "", about: "", full: true }] });',
  );
  const synod = createProject({ "model.ts": full + modelText({ ...FIXED, name: "small" }, "small") }, original);
  expect(await synod("simulate --runs 2 --seed 1")).toEqual(ending(3, "no configuration of poll is selected"));
});

test("a check of the project finds what was saved in the folder of its model", async () => {
  const synod = createProject({ "model.ts": 'export * from "./protocols/poll.ts";' });
  const protocols = join(synod.folder, "protocols");
  mkdirSync(protocols);
  writeFileSync(join(protocols, "poll.ts"), modelText());
  expect((await run(protocols, ["check", "poll.ts", "--set", "voters=4", "--save"])).code).toBe(1);
  expect((await synod("check")).code).toBe(1);
});

test.each([
  ["poll", 1],
  ["split", 2],
])("a trace follows its model out of a file that stays a part of it: %s", async (name, code) => {
  const earlier = await saveFailure({ "model.ts": modelText() }, "model.ts");
  const files = { "model.ts": "export const quorum = 3;", "whole.ts": `import "./model.ts";\n${modelText({ name })}` };
  const synod = createProject(files, earlier);
  const path = join(synod.folder, synod.trace());
  // As above, the old name must not be that of a model which this process has loaded.
  if (name !== "poll") writeFileSync(path, readFileSync(path, "utf8").replace('"poll"', '"never-loaded"'));
  expect((await synod("check whole.ts --strict")).code).toBe(code);
});
