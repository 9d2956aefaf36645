/**
 * Measures how long random runs take to the first failure of any property, for the published bugs and for twenty bugs
 * among five servers. With another version, the two take turns seed by seed, and both get the same published models.
 * Those that use `recovers` are left out if the other version lacks it.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "rolldown";
import type { Checkable, Model } from "synod";
import { BenchFailure } from "../failure.ts";
import { columnsOf, table } from "../markdown.ts";
import { ROOT } from "../root.ts";
import { CASES, type Edit } from "./five-server-cases.ts";
import { isMostlyMissed, median, type Sampling, timeOrMiss } from "./seeds.ts";
import { builtIn, modelIn, secondsToFind, type Version, versionIn } from "./version.ts";

/** The search was tuned with seeds below this one. */
const FIRST_SEED = 1001;

interface Contender {
  readonly version: Version;
  /** By title, a function that builds the model. */
  readonly bugs: ReadonlyMap<string, () => Checkable>;
}

/** Up to version 0.4.0, the code of these files is in server.ts. */
const FROM_SERVER = ["replicated-log/replica.ts", "replicated-log/leader.ts"];

/** The file may be in another directory of its model in the other version. */
function isFileOf({ file }: Edit, id: string, root: string): boolean {
  const isInServer = FROM_SERVER.includes(file) && !existsSync(join(root, "models", file));
  const name = isInServer ? "server.ts" : basename(file);
  return id.startsWith(join(root, "models", dirname(file), sep)) && basename(id) === name;
}

/** Bundles models so that they use the build of Synod in `root`, and imports them. */
async function bundled(input: string, root: string, output: string, edit?: Edit) {
  const plugin = {
    name: "edit",
    resolveId(id: string) {
      if (!/^synod(?:\/|$)/.test(id)) return null;
      return { id: pathToFileURL(join(root, "dist", `${id.replace("synod/", "")}.js`)).href, external: true };
    },
    transform(source: string, id: string) {
      // Version 0.3.0 does not know this option, which affects only whether a search may pass.
      if (root !== ROOT && id.includes("published")) return source.replace(/, upTo: \[.*?\]/, "");
      if (edit === undefined || !isFileOf(edit, id, root)) return null;
      if (!source.includes(edit.right)) throw new BenchFailure(`models/${edit.file} no longer contains ${edit.right}`);
      return source.replace(edit.right, () => edit.wrong);
    },
  };
  await build({ input, plugins: [plugin], platform: "node", output: { file: output } });
  return await import(pathToFileURL(output).href);
}

async function contenderIn(root: string, folder: string): Promise<Contender> {
  const version = await versionIn(root);
  const bugs = new Map<string, () => Checkable>();
  const hasRecovers = "recovers" in (await builtIn(root, "synod.js"));
  for (const { modelName } of Object.values<Model>(await builtIn(ROOT, "models/published.js"))) {
    const file = join(ROOT, "models/published", `${modelName}.ts`);
    if (!hasRecovers && /\brecovers[<(]/.test(readFileSync(file, "utf8"))) continue;
    const models = Object.values<Model>(await bundled(file, root, join(folder, `${modelName}.mjs`)));
    bugs.set(modelName, () => modelIn({ models }, modelName).configured("natural"));
  }
  for (const { model, name, configuration, set, edit } of CASES) {
    const output = join(folder, `${name}.mjs`);
    const { models } = edit === undefined ? version : await bundled(join(root, "models/index.ts"), root, output, edit);
    bugs.set(`${model}/${name}`, () => {
      const { expect: _, ...checkable } = modelIn({ models }, model).configured(configuration, set);
      return checkable;
    });
  }
  return { version, bugs };
}

export async function timeFirstFailures(against: string | undefined, sampling: Sampling, folder: string) {
  const { seeds, seconds, row } = sampling;
  const contenders = [await contenderIn(ROOT, join(folder, "this"))];
  if (against !== undefined) contenders.push(await contenderIn(against, join(folder, "other")));
  const medians = new Map<string, readonly number[]>();
  for (const title of [...(contenders.at(-1) as Contender).bugs.keys()].filter((each) => row.test(each))) {
    const samples = contenders.map((contender) => ({ ...contender, times: [] as number[] }));
    for (let seed = FIRST_SEED; seed < FIRST_SEED + seeds; seed++)
      for (const { version, bugs, times } of samples) {
        const model = bugs.get(title) as () => Checkable;
        if (!isMostlyMissed(times, seeds)) times.push(await secondsToFind(version, model(), seed, seconds));
      }
    for (const { times } of samples) console.error(`  ${title}: ${times.map(timeOrMiss).join(", ")}`);
    medians.set(
      title,
      samples.map(({ times }) => median(times)),
    );
  }
  const means = contenders.map((_, at) => {
    const logarithms = [...medians.values()].map((times) => Math.log(Math.min(times[at] as number, seconds)));
    return Math.exp(logarithms.reduce((sum, each) => sum + each, 0) / logarithms.length);
  });
  const rows = [...medians].map(([title, times]) => [`\`${title}\``, ...times.map(timeOrMiss)]);
  const titles = against === undefined ? ["time"] : ["this version", "other version"];
  console.log(table(columnsOf("bug", ...titles), [...rows, ["geometric mean", ...means.map(timeOrMiss)]]));
}
