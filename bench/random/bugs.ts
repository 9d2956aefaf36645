/** Measures how quickly random runs find the seeded bugs. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Checkable, Model, simulate } from "synod";
import { ROOT } from "../root.ts";
import { cpuSeconds } from "./large.ts";

interface Version {
  readonly simulate: typeof simulate;
  readonly models: readonly Model[];
}

export async function versionIn(root: string): Promise<Version> {
  const load = (file: string) => import(pathToFileURL(join(root, "dist", file)).href);
  return { simulate: (await load("synod.js")).simulate, models: (await load("models.js")).models };
}

/** Simulates until a failure is found, or until this process has used the given CPU time in all. */
export function simulatedUntil(version: Version, model: Checkable, seed: number, end: number, watch = () => {}) {
  const spent = new AbortController();
  const onProgress = () => {
    watch();
    if (cpuSeconds() > end) spent.abort();
  };
  return version.simulate(model, { seed, runs: Number.MAX_SAFE_INTEGER, signal: spent.signal, onProgress });
}

/** The seeded bugs that a single run can expose. */
function bugsIn({ models }: Version, row: string) {
  return models.flatMap((model) =>
    model.configurations.flatMap(({ name, expect }) => {
      const title = `${model.modelName}/${name}`;
      if (expect === undefined || !new RegExp(row).test(title)) return [];
      const { kind } = model.configured(name).properties.find((each) => each.name === expect.violates) ?? {};
      return kind === "possible" ? [] : [{ title, model, name, expect }];
    }),
  );
}

/** For each bug, starts one simulation after another, each with a new seed and empty caches, and counts the finds. */
export async function compareBugs(against: string, seconds: number, row: string): Promise<void> {
  const versions = [await versionIn(against), await versionIn(ROOT)] as const;
  const [bugsBefore, bugsNow] = [bugsIn(versions[0], row), bugsIn(versions[1], row)];
  const ratios: number[] = [];
  console.log("finds per second of CPU (finds), in the other version and in this one");
  for (const [at, bugNow] of bugsNow.entries()) {
    const bugs = [bugsBefore.find(({ title }) => title === bugNow.title), bugNow];
    const finds = [0, 0];
    const rates = [0, 0];
    // The two versions take turns at going first.
    for (const side of at % 2 === 0 ? ([0, 1] as const) : ([1, 0] as const)) {
      const bug = bugs[side];
      const start = cpuSeconds();
      let found = 0;
      for (let seed = 1; bug !== undefined && cpuSeconds() < start + seconds; seed++) {
        const result = await simulatedUntil(versions[side], bug.model.configured(bug.name), seed, start + seconds);
        if (result.verdict === "violated") found++;
      }
      finds[side] = found;
      rates[side] = found && found / (cpuSeconds() - start);
    }
    const [before = 0, now = 0] = rates;
    if (before + now > 0) ratios.push(now / before);
    const cells = rates.map((rate, side) => `${rate.toFixed(1)} (${finds[side]})`.padStart(12));
    console.log(bugNow.title.padEnd(52), ...cells);
  }
  ratios.sort((a, b) => a - b);
  const [low, middle, high] = [0.25, 0.5, 0.75].map((share) => ratios[Math.floor(share * ratios.length)]?.toFixed(2));
  console.log(`${ratios.length} of ${bugsNow.length} bugs found; median ratio ${middle}, quartiles ${low} and ${high}`);
}

/** Looks for each seeded bug of the replicated log in its own configuration, but with five servers. */
export async function bugsAtFiveServers(seconds: number, row: string): Promise<void> {
  const version = await versionIn(ROOT);
  for (const { title, model, name, expect } of bugsIn(version, row)) {
    if (model.modelName !== "replicated-log") continue;
    const start = cpuSeconds();
    const large = { ...model.configured(name, { servers: 5 }), expect };
    const { verdict, runs } = await simulatedUntil(version, large, 1, start + seconds);
    const outcome = verdict === "violated" ? "found" : "MISSED";
    console.log(title.padEnd(52), outcome, `after ${runs} runs, ${(cpuSeconds() - start).toFixed(1)} s of CPU`);
  }
}
