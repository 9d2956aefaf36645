/** Measures how long random runs take to find bugs among five servers, while checking all properties at every step. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "rolldown";
import { BenchFailure } from "../failure.ts";
import { columnsOf, table } from "../markdown.ts";
import { CASES, type Edit } from "./five-server-cases.ts";
import { medianOverSeeds, type Sampling, timeOrMiss } from "./seeds.ts";
import { modelIn, secondsToFind, type Version, versionIn } from "./version.ts";

/** Bundles a checkout's models with one edit. The bundle uses that checkout's build of Synod. */
async function modelsWith({ file, right, wrong }: Edit, root: string, output: string): Promise<Version["models"]> {
  const plugin = {
    name: "edit",
    resolveId(id: string) {
      if (!/^synod(?:\/|$)/.test(id)) return null;
      return { id: pathToFileURL(join(root, "dist", `${id.replace("synod/", "")}.js`)).href, external: true };
    },
    transform(source: string, id: string) {
      if (id !== join(root, "models", file)) return null;
      if (!source.includes(right)) throw new BenchFailure(`models/${file} no longer contains ${right}`);
      return source.replace(right, () => wrong);
    },
  };
  await build({ input: join(root, "models/index.ts"), plugins: [plugin], platform: "node", output: { file: output } });
  return (await import(pathToFileURL(output).href)).models;
}

export async function bugsAtFiveServers(root: string, { seeds, seconds, row }: Sampling, folder: string) {
  const version = await versionIn(root);
  const times: number[] = [];
  const rows: string[][] = [];
  for (const { model, name, violates, configuration, set, edit } of CASES) {
    const title = `${model}/${name}`;
    if (!row.test(title)) continue;
    const models = edit === undefined ? version.models : await modelsWith(edit, root, join(folder, `${name}.mjs`));
    const built = () => ({ ...modelIn({ models }, model).configured(configuration, set), expect: { violates } });
    const time = await medianOverSeeds(seeds, (seed) => secondsToFind(version, built(), seed, seconds));
    times.push(time);
    rows.push([`\`${title}\``, timeOrMiss(time)]);
  }
  console.log(`${table(columnsOf("bug", "time"), rows)}\n`);
  console.log(`${times.filter(Number.isFinite).length} of ${times.length} are found within ${seconds} s.`);
}
