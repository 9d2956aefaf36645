// Whatever has happened since a failure was saved, every route gives the same verdict on it.
import { cpSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { run } from "../support/run-cli.ts";
import { ONLY_VERDICTS, Scratch } from "../testing/scratch.ts";
import type { Version } from "./saved-model.ts";

type Expected = "passes" | "violated" | "warned";

interface Change extends Partial<Version> {
  readonly file?: string;
  readonly expected: Expected;
}

const FIX = { nudges: null };

const CHANGES: Readonly<Record<string, Change>> = {
  nothing: { expected: "violated" },
  "a fix": { ...FIX, expected: "passes" },
  "a partial fix": { nudges: 2, expected: "violated" },
  "a new field in a message": { hasNewField: true, expected: "violated" },
  "a fix and a new field": { ...FIX, hasNewField: true, expected: "passes" },
  "a renamed model": { name: "renamed", expected: "warned" },
  "a moved file": { file: "moved.ts", expected: "violated" },
  "a fix and a moved file": { ...FIX, file: "moved.ts", expected: "passes" },
};

interface Case {
  readonly title: string;
  readonly folder: string;
  readonly version: Version;
  readonly file: string;
  readonly route: string;
  readonly expected: Expected;
}

const project = new Scratch({ "shared.ts": readFileSync(join(import.meta.dirname, "saved-model.ts"), "utf8") });
afterAll(() => project.remove());
project.install();

const synod = (folder: string, line: string) => run(join(project.folder, folder), line.split(" "));
const QUICK = "--workers 1";

const COMMANDS: Readonly<Record<string, (each: Case) => ReturnType<typeof run>>> = {
  check: ({ folder }) => synod(folder, `check ${QUICK}`),
  "the model's name": ({ folder, version }) => synod(folder, `check ${version.name} ${QUICK}`),
  "the model's file": ({ folder, file }) => synod(folder, `check ${file} ${QUICK}`),
  simulate: ({ folder }) => synod(folder, `simulate --seed 1 --runs 8 ${QUICK}`),
  async shards({ folder }) {
    for (const part of [1, 2]) await synod(folder, `check ${QUICK} --shard ${part}/2`);
    return await synod(folder, "merge reports/shard-1-of-2.json reports/shard-2-of-2.json");
  },
};

const IN_VITEST: Readonly<Record<string, (model: string) => string>> = {
  testModel: (model) => `testModel(${model})`,
  // The model is the one that has saved the trace. Its single run hardly moves, and so cannot find the bug itself.
  toHold: (model) => `test("toHold", () => expect(withOneStep(${model})).toHold(), 60_000)`,
};

const KINDS = ["invariant", "liveness"] as const;
const originalOf = (kind: Version["kind"]): Version => ({ name: kind, kind, nudges: 1, hasNewField: false });

const cases = KINDS.flatMap((kind) =>
  Object.entries(CHANGES).flatMap(([change, { expected, file = "model.ts", ...edits }], at) =>
    [...Object.keys(COMMANDS), ...Object.keys(IN_VITEST)].map((route): Case => {
      const version = { ...originalOf(kind), ...edits };
      return {
        title: `${kind}, after ${change}, through ${route}`,
        folder: `${kind}-${at}`,
        version,
        file,
        route,
        expected,
      };
    }),
  ),
);

function createPackage(folder: string, file: string, version: Version): void {
  mkdirSync(join(project.folder, folder), { recursive: true });
  const files = {
    "package.json": JSON.stringify({ type: "module", synod: { models: "./index.ts" } }),
    "index.ts": `export { model } from "./${file}";`,
    [file]: `import { defineModel } from "synod";
import { definitionOf } from "../shared.ts";
export const model = defineModel(definitionOf(${JSON.stringify(version)}));`,
  };
  for (const [name, text] of Object.entries(files)) project.write(join(folder, name), text);
}

const inVitest = cases.filter(({ route }) => route in IN_VITEST);
let results: readonly { ancestorTitles: string[]; failureMessages: string[] }[];

beforeAll(async () => {
  for (const kind of KINDS) {
    createPackage(kind, "model.ts", originalOf(kind));
    // The trace names the file that only re-exports the model.
    expect((await synod(kind, "check index.ts --set voters=4 --save --workers 1")).code).toBe(1);
  }
  for (const { folder, file, version } of cases) {
    createPackage(folder, file, version);
    cpSync(join(project.folder, version.kind, "traces"), join(project.folder, folder, "traces"), { recursive: true });
  }
  const lines = inVitest.flatMap(({ title, folder, file, route }, at) => [
    `import { model as model${at} } from "./${folder}/${file}";`,
    `describe("${title}", () => ${IN_VITEST[route]?.(`model${at}`)});`,
  ]);
  const head = `import { testModel } from "synod/vitest";
import { describe, expect, test } from "vitest";
${ONLY_VERDICTS}
function withOneStep(model) {
  const built = model({ voters: 4 });
  const acceptWarnings = { "constant-field": "one step changes little", "empty-field": "one step fills little" };
  return { ...built, acceptWarnings, runs: 1, depth: 1, idle: built.system.actions, partOfJob: { ...built.partOfJob, method: "runs" } };
}`;
  project.write("saved.test.ts", [head, ...lines].join("\n"));
  await project.run("--reporter=json", "--outputFile=results.json");
  results = JSON.parse(readFileSync(join(project.folder, "results.json"), "utf8")).testResults[0].assertionResults;
});

function classify(hasPassed: boolean, text: string): string {
  if (hasPassed) return "passes";
  if (/no longer tests anything/.test(text)) return "warned";
  return /✗ (unanimous|decides)/.test(text) ? "violated" : text;
}

async function outcomeOf(each: Case): Promise<string> {
  const command = COMMANDS[each.route];
  if (command !== undefined) {
    const { code, text } = await command(each);
    return classify(code === 0, text);
  }
  const own = results.filter(({ ancestorTitles }) => ancestorTitles.includes(each.title));
  const messages = own.flatMap(({ failureMessages }) => failureMessages);
  return classify(own.length > 0 && messages.length === 0, messages.join("\n"));
}

for (const each of cases) test(each.title, async () => expect(await outcomeOf(each)).toBe(each.expected));
