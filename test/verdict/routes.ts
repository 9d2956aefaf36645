/** Takes generated models through every route to a verdict, with the default settings. */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { run } from "../support/run-cli.ts";
import { ONLY_VERDICTS, Scratch } from "../testing/scratch.ts";
import { TESTED } from "./model.ts";
import { type Case, ELSEWHERE, type Expected, expectedOf, type Route } from "./table.ts";

/** A case, and the folder of its own package within the project. */
interface Placed extends Case {
  readonly name: string;
  readonly folder: string;
}

const BY_EXIT_CODE: Readonly<Record<number, Expected>> = { 1: "violated", 2: "refused", 3: "vacuous" };

/** Returns what a command has given, or else its output. */
async function outcomeOf(folder: string, args: readonly string[]): Promise<string> {
  const { code, stdout, text } = await run(folder, [...args, "--reporter", "json"]);
  const { models, simulations = [], error } = JSON.parse(stdout);
  if (code === 2) return error.message.includes(TESTED) ? "refused" : text;
  const doubts = [...models, ...simulations].flatMap(({ namedWarnings = [] }) => namedWarnings);
  if (code === 3 && doubts.some(({ name }) => name === "deferred-work")) return "in doubt";
  if (code === 3 && doubts.some(({ message }) => message.includes(`nothing has checked ${TESTED}`))) return "refused";
  if (code !== 0) return BY_EXIT_CODE[code] ?? text;
  const target = [...models, ...simulations].find(({ name }) => name.endsWith("/target")) ?? {};
  const names = (list: { name: string }[] = []) => list.some(({ name }) => name === TESTED);
  if (names(target.unchecked)) return "passes, and names it";
  return names(target.properties) || names(target.witnesses) ? "passes" : text;
}

const QUICK = ["--workers", "1"];
const withoutShrinking = ({ method }: Case) => (method === "search" ? [] : ["--shrink-time", "0"]);

function check(each: Placed, ...args: readonly string[]): Promise<string> {
  return outcomeOf(each.folder, ["check", ...QUICK, ...withoutShrinking(each), ...args]);
}

const needsSavedFailure = (each: Case) => ELSEWHERE.includes(each.route) && expectedOf(each) === "violated";

const IN_VITEST = {
  testModel: (model) => `testModel(${model})`,
  "the root of a monorepo": (model, each) => `testModel(${model}, { full: ${!needsSavedFailure(each)} })`,
  toHold: (model) => `test("toHold", () => expect(${model}.configured("target")).toHold())`,
} satisfies Partial<Record<Route, (model: string, each: Case) => string>>;

const isInVitest = (route: Route): route is keyof typeof IN_VITEST => route in IN_VITEST;

const COMMAND_LINES: Record<Exclude<Route, keyof typeof IN_VITEST>, (each: Placed) => Promise<string>> = {
  check: (each) => check(each),
  "a named configuration": (each) => check(each, `${each.name}/target`),
  // With `--set`, the name of a model stands for its job only if it declares runs.
  "--set"(each) {
    const selection = each.method === "search" ? [`${each.name}/`, `${each.name}/target`] : [each.name];
    return check(each, ...selection, "--set", "variant=true");
  },
  "--with": (each) => check(each, `${each.name}/target`, "--with", "added.ts"),
  "two workers": (each) => outcomeOf(each.folder, ["check", "--workers", "2", ...withoutShrinking(each)]),
  simulate: ({ folder }) =>
    outcomeOf(folder, ["simulate", ...QUICK, "--seed", "1", "--runs", "4", "--shrink-time", "0"]),
  async shards(each) {
    for (const part of [1, 2])
      await run(each.folder, ["check", ...QUICK, ...withoutShrinking(each), "--shard", `${part}/2`]);
    return await outcomeOf(each.folder, ["merge", "reports/shard-1-of-2.json", "reports/shard-2-of-2.json"]);
  },
  "a subdirectory"(each) {
    const args = needsSavedFailure(each) ? [] : ["--full", ...withoutShrinking(each)];
    return outcomeOf(join(each.folder, "src"), ["check", ...QUICK, ...args]);
  },
};

async function createPackage(project: Scratch, each: Placed): Promise<void> {
  const { name, folder, route, kind, option, defect, method, node } = each;
  const shape = JSON.stringify({ kind, option, defect, method, node });
  const variations = JSON.stringify({ lacksProperty: route === "--with", isFull: ELSEWHERE.includes(route) });
  const files = {
    "package.json": JSON.stringify({ type: "module", synod: { models: "./model.ts" } }),
    "model.ts": `import { defineModel } from "synod";
import { definitionOf } from "../model.ts";
export default defineModel(definitionOf("${name}", ${shape}, ${variations}));`,
    "added.ts": `import { harmlessProperty, testedProperty } from "../model.ts";
export const added = [harmlessProperty("another", { independentOf: "the network" }), testedProperty(${shape})];`,
  };
  mkdirSync(join(folder, "src"), { recursive: true });
  for (const [file, text] of Object.entries(files)) project.write(join(name, file), text);
  if (needsSavedFailure(each)) await check(each, `${name}/target`, "--save");
}

function testFileFor(cases: readonly Placed[]): string {
  const lines = cases.flatMap((each, at) => {
    const { name, route } = each;
    if (!isInVitest(route)) return [];
    return [
      `import model${at} from "./${name}/model.ts";`,
      `describe("${name}", () => ${IN_VITEST[route](`model${at}`, each)});`,
    ];
  });
  return `import { testModel } from "synod/vitest";
import { describe, expect, test } from "vitest";
${ONLY_VERDICTS}
${lines.join("\n")}`;
}

interface TestResult {
  readonly ancestorTitles: readonly string[];
  readonly status: string;
  readonly failureMessages: readonly string[];
}

/** A passing test prints no report, so it cannot show whether the property was named. */
function outcomeAmong(results: readonly TestResult[]): string {
  const message = results.flatMap(({ failureMessages }) => failureMessages).join("\n");
  if (results.some(({ status }) => status === "passed") && results.every(({ status }) => status !== "failed"))
    return "passes";
  if (/SYN006.*tested|nothing has checked tested/.test(message)) return "refused";
  if (message.includes("[deferred-work:")) return "in doubt";
  if (/✗ tested/.test(message)) return "violated";
  return /\? tested +never happened/.test(message) ? "vacuous" : message;
}

const titleOf = ({ kind, option, defect, method, node, route }: Case) =>
  `${kind} (${option}), ${node} node, defect: ${defect}, by ${method}, through ${route}`;

export function testVerdicts(cases: readonly Case[]): void {
  const project = new Scratch({ "model.ts": readFileSync(join(import.meta.dirname, "model.ts"), "utf8") });
  afterAll(() => project.remove());
  project.install();
  const placed = cases.map((each, at) => ({ ...each, name: `case-${at}`, folder: join(project.folder, `case-${at}`) }));
  const inVitest = placed.filter(({ route }) => isInVitest(route));
  let results: readonly TestResult[];

  beforeAll(async () => {
    for (const each of inVitest) await createPackage(project, each);
    project.write("verdicts.test.ts", testFileFor(inVitest));
    await project.run("--reporter=json", "--outputFile=results.json");
    results = JSON.parse(readFileSync(join(project.folder, "results.json"), "utf8")).testResults[0].assertionResults;
  });

  for (const each of placed)
    test(titleOf(each), async () => {
      const expected = expectedOf(each);
      if (isInVitest(each.route)) {
        const own = results.filter(({ ancestorTitles }) => ancestorTitles.includes(each.name));
        expect(outcomeAmong(own)).toBe(expected.replace(", and names it", ""));
      } else {
        await createPackage(project, each);
        expect(await COMMAND_LINES[each.route](each)).toBe(expected);
      }
    });
}
