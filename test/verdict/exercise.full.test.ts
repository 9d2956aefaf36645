// A property that one configuration exercises passes the job, and one that none exercises fails it, on every route.
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { run } from "../support/run-cli.ts";
import { Scratch } from "../testing/scratch.ts";
import { type ExerciseCase, exerciseCases, expectedOfExercise } from "./table.ts";

const project = new Scratch({
  "exercise-model.ts": readFileSync(join(import.meta.dirname, "exercise-model.ts"), "utf8"),
});
afterAll(() => project.remove());
project.install();

const cases = exerciseCases().map((each, at) => ({ ...each, name: `case-${at}` }));
type Named = (typeof cases)[number];

function createPackage({ name, route, ...exercise }: Named): string {
  const shape = JSON.stringify(exercise);
  const variations = JSON.stringify({ lacksProperty: route === "--with", isFull: route === "--full" });
  const files = {
    "package.json": JSON.stringify({ type: "module", synod: { models: "./model.ts" } }),
    "model.ts": `import { defineModel } from "synod";
import { definitionOf } from "../exercise-model.ts";
export default defineModel(definitionOf("${name}", ${shape}, ${variations}));`,
    "added.ts": `import { testedProperty } from "../exercise-model.ts";\nexport const added = testedProperty(${shape});`,
  };
  mkdirSync(join(project.folder, name));
  for (const [file, text] of Object.entries(files)) project.write(join(name, file), text);
  return join(project.folder, name);
}

const SUBJECT = /tested|rung/;
const QUICK = ["--workers", "1"];

const IN_VITEST = {
  testModel: (model) => `testModel(${model})`,
  toHold: (model) => `test("toHold", () => expect(${model}.configured("")).toHold())`,
} satisfies Partial<Record<ExerciseCase["route"], (model: string) => string>>;

/** The last command gives the verdict. */
const COMMAND_LINES: Record<Exclude<ExerciseCase["route"], keyof typeof IN_VITEST>, (name: string) => string[][]> = {
  check: () => [["check", ...QUICK]],
  diagrams: () => [["check", ...QUICK, "--engine", "diagrams"]],
  "two workers": () => [["check", "--workers", "2"]],
  "--with": () => [["check", ...QUICK, "--with", "added.ts"]],
  "--property": () => [["check", ...QUICK, "--property", "tested"]],
  "--full": () => [["check", ...QUICK, "--full"]],
  "a named configuration": (name) => [["check", `${name}/`, ...QUICK]],
  "--set": (name) => [["check", `${name}/`, ...QUICK, "--set", "variant=true"]],
  shards: () => [
    ["check", ...QUICK, "--shard", "1/2"],
    ["check", ...QUICK, "--shard", "2/2"],
    ["merge", "reports/shard-1-of-2.json", "reports/shard-2-of-2.json"],
  ],
};

async function outcomeOf(folder: string, lines: readonly string[][]): Promise<string> {
  for (const line of lines.slice(0, -1)) await run(folder, line);
  const { code, stdout, text } = await run(folder, [...(lines.at(-1) ?? []), "--reporter", "json"]);
  const { models, simulations = [] } = JSON.parse(stdout);
  const warnings = [...models, ...simulations].flatMap(({ warnings = [] }) => warnings);
  if (code === 3 && models[0].inconclusive?.kind !== "vacuous") return SUBJECT.test(warnings.join()) ? "refused" : text;
  if (code !== 0) return code === 3 && SUBJECT.test(models[0].inconclusive.witnesses.join()) ? "vacuous" : text;
  const { status } = models[0].records.find(({ name }: { name: string }) => name === "tested");
  if (status !== "unexercised") return text;
  return models.length + simulations.length === 1 ? "passes, and names it" : "passes";
}

const isInVitest = (route: ExerciseCase["route"]): route is keyof typeof IN_VITEST => route in IN_VITEST;

let results: readonly { ancestorTitles: string[]; status: string; failureMessages: string[] }[];

beforeAll(async () => {
  const lines = cases.flatMap((each, at) => {
    if (!isInVitest(each.route)) return [];
    createPackage(each);
    const body = IN_VITEST[each.route](`model${at}`);
    return [`import model${at} from "./${each.name}/model.ts";`, `describe("${each.name}", () => ${body});`];
  });
  const imports = ['import { testModel } from "synod/vitest";', 'import { describe, expect, test } from "vitest";'];
  project.write("exercise.test.ts", [...imports, ...lines].join("\n"));
  await project.run("--reporter=json", "--outputFile=results.json");
  results = JSON.parse(readFileSync(join(project.folder, "results.json"), "utf8")).testResults[0].assertionResults;
});

function outcomeInVitest(name: string): string {
  const own = results.filter(({ ancestorTitles }) => ancestorTitles.includes(name));
  const message = own.flatMap(({ failureMessages }) => failureMessages).join("\n");
  if (own.length > 0 && own.every(({ status }) => status === "passed")) return "passes";
  if (/tested\S* is vacuous|vacuous: no state satisfies tested/.test(message)) return "vacuous";
  return /no verdict/.test(message) && SUBJECT.test(message) ? "refused" : message;
}

for (const each of cases) {
  const { name, subject, exercisedBy, method, route } = each;
  test(`${subject}, exercised by ${exercisedBy}, with ${method}, through ${route}`, async () => {
    const expected = expectedOfExercise(each);
    if (isInVitest(route)) expect(outcomeInVitest(name)).toBe(expected.replace(", and names it", ""));
    else expect(await outcomeOf(createPackage(each), COMMAND_LINES[route](name))).toBe(expected);
  });
}
