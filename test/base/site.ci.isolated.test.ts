// Tests how the source location of a property is captured for reports.
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { always, alwaysEach, defineModel, over, sometimes, step, stepEach, transitionSystem } from "synod";
import { expect, test } from "vitest";
import { parseSites } from "../../src/base/site.ts";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";

const folder = temporaryFolder("site", IN_REPOSITORY);

const here = () => Number(/site\.ci\.isolated\.test\.ts:(\d+):/.exec(new Error().stack?.split("\n")[2] ?? "")?.[1]);
const placeOf = ({ definedAt }: { readonly definedAt?: (() => readonly unknown[]) | undefined }) => definedAt?.()[0];
const fine = () => undefined;

test("every kind of property records the line that defined it", () => {
  const file = import.meta.filename;
  const line = here();
  expect(placeOf(always("a", fine))).toMatchObject({ file, line: line + 1 });
  expect(placeOf(alwaysEach("b", () => [], fine))).toMatchObject({ file, line: line + 2 });
  expect(placeOf(step("c", fine))).toMatchObject({ file, line: line + 3 });
  expect(placeOf(stepEach("d", () => [], fine))).toMatchObject({ file, line: line + 4 });
  expect(placeOf(sometimes("e", () => true))).toMatchObject({ file, line: line + 5 });
});

test("a property keeps its location when it is wrapped in a view", () => {
  const line = here() + 1;
  const property = always<number>("a", fine);
  const [seen] = over((state: { readonly count: number }) => state.count, [property]);
  expect(placeOf(seen ?? {})).toMatchObject({ line });
});

test("a model records the line that defined it, in every configuration", () => {
  const line = here() + 1;
  const model = defineModel({
    name: "empty",
    about: "",
    parameters: {},
    build: () => ({ system: transitionSystem({ initial: {}, actions: [] }), properties: [] }),
  });
  expect(placeOf(model())).toMatchObject({ file: import.meta.filename, line });
  expect(placeOf(model.configured(""))).toMatchObject({ line });
});

test("records the callers of a helper that defines properties", () => {
  const helper = () => always("a", fine);
  const line = here() + 1;
  const property = helper();
  expect(property.definedAt?.()[1]).toMatchObject({ line });
});

test.each([
  ["at Object.<anonymous> (/a/b.ts:3:9)", "/a/b.ts"],
  ["at /a/b.ts:3:9", "/a/b.ts"],
  ["at async file:///a%20b/c.ts:3:9", "/a b/c.ts"],
  ["at new Thing [as other] (file:///a/b.ts?tsx-namespace=1:3:9)", "/a/b.ts"],
  ["at f (/in (brackets)/b.ts:3:9)", "/in (brackets)/b.ts"],
  ["at /in (brackets)/b.ts:3:9", "/in (brackets)/b.ts"],
])("parses the stack frame %s", (frame, file) => {
  expect(parseSites(`Error: no\n    ${frame}`)).toEqual([{ file, line: 3, column: 9 }]);
});

test.each([
  "at <anonymous>",
  "at eval (eval at f (/a/b.ts:1:1), <anonymous>:1:1)",
  "at node:internal/modules/run_main:1:2",
  "at data:text/javascript,x:1:2",
  "at file://host:name/x:1:2",
])("skips the non-user stack frame %s", (frame) => {
  expect(parseSites(`Error\n    ${frame}`)).toEqual([]);
});

test("returns no locations for a stack that is not a string", () => {
  expect(parseSites(undefined)).toEqual([]);
  expect(parseSites([{ file: "a" }])).toEqual([]);
});

/** A module that defines a property on the line after its import. */
const PROPERTY = 'import { always } from "synod";\nexport const property = always("a", () => undefined);\n';

/** Returns the locations that plain Node reports for the modules' properties, with or without source maps. */
function placesOnNode(modules: readonly string[], ...options: readonly string[]): unknown[] {
  const script = `for (const module of ${JSON.stringify(modules)})
    console.log(JSON.stringify((await import(module)).property.definedAt()[0]));`;
  const args = [...options, "--input-type=module", "--eval", script];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder, encoding: "utf8" });
  if (status !== 0) throw new Error(stderr);
  return stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}

/** Writes a module to the test directory and returns its path. */
function written(name: string, text: string): string {
  const file = join(folder, name);
  writeFileSync(file, text);
  return file;
}

test("reports source lines for TypeScript that runs through a loader", () => {
  const file = written(
    "source.ts",
    `interface Gone {\n  readonly a: 1;\n}\n\n${PROPERTY.replace("always(", "always<Gone>(")}`,
  );
  expect(placesOnNode([file], "--import", "tsx")).toMatchObject([{ file, line: 6 }]);
});

test("maps compiled JavaScript back to its source", () => {
  const map = { version: 3, sources: ["original.ts"], names: [], mappings: ";AASA" };
  const url = `data:application/json;base64,${Buffer.from(JSON.stringify(map)).toString("base64")}`;
  const file = written("compiled.mjs", `${PROPERTY}//# sourceMappingURL=${url}\n`);
  expect(placesOnNode([file], "--enable-source-maps")).toMatchObject([{ file: join(folder, "original.ts"), line: 10 }]);
});

test("reads external and inline source maps without --enable-source-maps", () => {
  const map = JSON.stringify({ version: 3, sources: ["written/original.ts"], names: [], mappings: ";AASA" });
  written("beside it.mjs.map", map);
  const urls = ["beside%20it.mjs.map", `data:application/json,${encodeURIComponent(map)}`, "lost.map"];
  const files = urls.map((url, at) => written(`mapped-${at}.mjs`, `${PROPERTY}//# sourceMappingURL=${url}\n`));
  const original = { file: join(folder, "written/original.ts"), line: 10 };
  expect(placesOnNode(files)).toMatchObject([original, original, { file: files[2], line: 2 }]);
});

test("defining a property works when Error is frozen", () => {
  const args = ["--input-type=module", "--eval"];
  const script =
    'import { always } from "synod"; Object.freeze(Error); console.log(always("a", () => 1).definedAt().length);';
  expect(spawnSync(process.execPath, [...args, script], { cwd: folder, encoding: "utf8" }).stdout).toBe("0\n");
});
