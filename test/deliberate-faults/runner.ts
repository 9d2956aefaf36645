/**
 * Applies each entry of a table to a copy of the sources, and expects it to be caught. Only a failed assertion, the
 * named violation or the named missed witness counts. A timeout, an uncaught error or a file that does not load shows
 * nothing about what a test or a property checks.
 */
import { cpSync, existsSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { check, type Model } from "synod";
import { expect, test } from "vitest";
import { fixedCaseNames } from "../differential/fixed-cases.ts";
import { build } from "../support/built.ts";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";
import { root } from "../support/started.ts";
import { Copy } from "./copy.ts";
import {
  type CaughtByProperty,
  type CaughtByTest,
  DIFFERENTIAL,
  type Edit,
  type Fault,
  type ModelSource,
} from "./fault.ts";

/** Defines the tests that keep a table in step with the code, without applying any edit. */
export function testEntries(faults: readonly Fault[]): void {
  test("every quoted text occurs exactly once", () => {
    const stale = faults.filter(({ file, right }) => textOf(root, file).split(right).length !== 2);
    expect(stale.map(({ file, right }) => `${file}: ${right}`)).toEqual([]);
  });

  test("every entry names an existing test, or a default configuration and one of its properties", async () => {
    for (const fault of faults) {
      if ("test" in fault) expect(namesAnExistingTest(fault), fault.what).toBe(true);
      else expect(await propertiesOfDefault(fault), fault.what).toContain(fault.property);
    }
  });
}

/** Defines a test for each entry. Call it once per test file, so that the entries share a copy of the repository. */
export function testFaults(faults: readonly Fault[]): void {
  const forTests = new Copy();
  const forModels = temporaryFolder("faults", IN_REPOSITORY);
  /** The files whose named tests are known to pass in the unchanged copy. */
  const passing = new Set<string>();

  // Vitest would truncate a name that it reads from an object.
  for (const fault of faults)
    test(`${fault.file}: ${fault.what}`, { timeout: 600_000 }, async ({ signal }) => {
      if (!("test" in fault)) return expectCaughtByProperty(fault, forModels);
      await expectCaughtByTest(fault, forTests, signal);
      // A test that always failed in the copy would seem to catch every fault.
      if (passing.has(fault.test)) return;
      const names = faults.flatMap((each) => ("test" in each && each.test === fault.test ? [each.name ?? ""] : []));
      const { kind, detail } = await forTests.runTests(fault.test, names, signal);
      expect(kind, `without the fault: ${detail}`).toBe("no failure");
      passing.add(fault.test);
    });
}

const textOf = (directory: string, file: string) => readFileSync(join(directory, file), "utf8");

function namesAnExistingTest({ test: file, name = "" }: CaughtByTest): boolean {
  if (file === DIFFERENTIAL) return fixedCaseNames().includes(name);
  // Tests that two suites share are defined in a module beside the test file.
  const shared = file.replace(/(?:\.(?:ci|full))?\.test\.ts$/, ".ts");
  return [file, shared].some((each) => existsSync(join(root, each)) && textOf(root, each).includes(name));
}

function withEdit(text: string, { file, right, wrong }: Edit): string {
  const parts = text.split(right);
  expect(parts.length - 1, `occurrences of "${right}" in ${file}`).toBe(1);
  return parts.join(wrong);
}

/** Edits a copy of the repository, runs the test there, and undoes the edit. */
export async function expectCaughtByTest(fault: CaughtByTest, copy: Copy, signal: AbortSignal): Promise<void> {
  const original = copy.read(fault.file);
  copy.write(fault.file, withEdit(original, fault));
  try {
    if (fault.needsBuild) build(copy.folder);
    const { kind, detail } = await copy.runTests(fault.test, [fault.name ?? ""], signal);
    expect(kind, detail).toBe("failed assertion");
  } finally {
    copy.write(fault.file, original);
    if (fault.needsBuild) copy.restoreBuild();
  }
}

/** Checks an edited copy of the model. Imports are cached by path, so each entry gets a new directory in `parent`. */
export async function expectCaughtByProperty(fault: CaughtByProperty, parent: string): Promise<void> {
  const { model, configuration, property } = fault;
  const copy = mkdtempSync(join(parent, "copy-"));
  const [directory = ""] = model.file.split("/");
  cpSync(join(root, directory), join(copy, directory), { recursive: true });
  // The properties beside the frozen models import their helpers from there.
  if (directory === "models") symlinkSync(join(root, "properties"), join(copy, "properties"));
  writeFileSync(join(copy, fault.file), withEdit(textOf(copy, fault.file), fault));

  const { modelName, configurations, configured } = await load(model, copy);
  if (configurations.some(({ name, runs }) => name === configuration && runs !== undefined))
    return expectCaughtByRuns(copy, `./${model.file}/${modelName}/${configuration}`, property);

  const checkable = configured(configuration);
  if (checkable.properties.some(({ name, kind }) => name === property && kind === "sometimes")) {
    const { verdict, frontier, witnesses } = await check(checkable, model.options);
    expect({ verdict, frontier }).toEqual({ verdict: "inconclusive", frontier: 0 });
    expect(witnesses.filter(({ reached }) => !reached).map(({ name }) => name)).toEqual([property]);
  } else {
    // Expecting the violation keeps the search going if another property fails first.
    const { properties } = await check({ ...checkable, expect: { violates: property } }, model.options);
    const result = properties.find(({ name }) => name === property);
    if (fault.isCutOff) expect(result?.cutOff, property).toBeDefined();
    else expect(result?.status, property).toBe("violated");
  }
}

/** A configuration that declares random runs gets those that `synod check` makes for a user. */
async function expectCaughtByRuns(copy: string, argument: string, property: string): Promise<void> {
  const flags = ["--property", property, "--shrink-time", "0", "--workers", "1"];
  const { code, stdout, stderr } = await run(copy, ["check", argument, ...flags]);
  expect(stdout, stderr).toContain(`✗ ${property} `);
  expect(code).toBe(1);
}

async function load({ file, exported }: ModelSource, directory: string): Promise<Model> {
  return (await import(join(directory, file)))[exported];
}

/** Returns no names unless `synod check` runs the configuration by default and expects it to hold. */
async function propertiesOfDefault({ model, configuration }: CaughtByProperty): Promise<string[]> {
  const { configurations, configured } = await load(model, root);
  const found = configurations.find(({ name }) => name === configuration);
  if (found === undefined || found.full || found.expect || (found.simulateOnly && found.runs === undefined)) return [];
  // A drawn value, such as that of a flag, may add properties.
  const draws = Object.entries(found.draw ?? {}).flatMap(([name, values]) =>
    Array.isArray(values) ? values.map((value) => ({ [name]: value })) : [],
  );
  return [{}, ...draws].flatMap((set) => configured(configuration, set).properties.map(({ name }) => name));
}
