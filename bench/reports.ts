/**
 * `npm run reports [name…]` regenerates the committed reports, or the named ones. It needs Linux, GNU time, SPIN,
 * rumur, gcc and etcd. The report `speed` also needs a built checkout of commit 7e4e5635 in ../synod-0.4.0.
 */
import { execFileSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { machineText, thisMachine } from "./machine.ts";
import { REPORTS, ROOT } from "./root.ts";
import { GCC, howToInstall, isInstalled, RUMUR, SPIN, TIME } from "./tools.ts";

const FROM_SOURCE = "node --conditions=synod-source --import tsx";

/** A command that prints a table, and the text that introduces it. */
interface Section {
  readonly title: string;
  readonly about: string;
  readonly command: string;
}

/** A report is either written by one command, or put together from sections. */
type Recipe = { readonly command: string } | { readonly title: string; readonly sections: readonly Section[] };

const RANDOM_RUNS: readonly Section[] = [
  {
    title: "The published bugs",
    about:
      "The CPU time of the whole command `synod simulate` on one thread, without shrinking. Each figure is a median over\n" +
      "nine seeds that the search was not tuned with. A miss counts as the time limit in the mean.\n" +
      "[Another report](answers.md#failures) covers `synod check`.",
    command: "node --import tsx bench/simulate.ts published --seconds 10",
  },
  {
    title: "Beside a hand-written scheduler",
    about:
      "The same measure for three bugs of a small Raft. The scheduler lets fast-check pick the steps of a plain class.",
    command: "node --import tsx bench/simulate.ts quick --seconds 10",
  },
  {
    title: "A snapshot that is overtaken",
    about: "The same measure for a bug of Raft that needs 17 steps, with two messages that arrive late.",
    command: "node --import tsx bench/simulate.ts snapshot --seconds 90",
  },
  {
    title: "The speed of `schedules`",
    about:
      "Steps per CPU second, as medians of nine interleaved seeds. For a predicate that reads `states`, only the steps that\n" +
      "it sees count. For one that reads `holds`, those of the guided runs count too.",
    command: `${FROM_SOURCE} bench/fast-check.ts speed --seconds 2 --row portfolio`,
  },
  {
    title: "The seeded bugs that `schedules` finds",
    about: "How many tests with the default settings fail for each seeded bug of `replicated-log`.",
    command: `${FROM_SOURCE} bench/fast-check.ts bugs`,
  },
  {
    title: "A plain fast-check loop",
    about:
      "The CPU time to find each published bug, without start-up, with one seed and a limit of 10 seconds. The loop runs\n" +
      "the same reducers and properties, and each generated number picks a pending event.",
    command: `${FROM_SOURCE} bench/random-runs.ts published --by fast-check --seeds 1 --seconds 10`,
  },
  {
    title: "Sound configurations that are too large to search",
    about: "One simulation of 20 seconds each, on one thread, with all properties and including start-up.",
    command: `${FROM_SOURCE} bench/random-runs.ts sound --seconds 20 --row large`,
  },
  {
    title: "Published models with their fixes",
    about: "The same for the configuration `natural` with `bug=false`.",
    command: `${FROM_SOURCE} bench/random-runs.ts sound --seconds 20 --row fixed`,
  },
];

const ANSWERS: readonly Section[] = [
  {
    title: "Passes",
    about:
      "CPU time and peak memory of the whole command with `--workers 1`, as medians of interleaved runs. The ratios compare\n" +
      "plain `synod check` with the faster engine alone. An engine is stopped after twice the time of the plain command.\n" +
      "The scheduler was not tuned on the rows marked *.",
    command: `${FROM_SOURCE} bench/answers.ts passes`,
  },
  {
    title: "Failures",
    about:
      "CPU time of the whole command with `--workers 1` until it shows a trace, in one run each. `simulate` has seed 1,\n" +
      "does not shrink, and gets 30 seconds. `check` gets 60.",
    command: `${FROM_SOURCE} bench/answers.ts failures --runs 1`,
  },
];

const NEAR: readonly Section[] = [
  {
    title: "Repaired models",
    about:
      "Level 0 of each published safety bug with its fix, as the CPU time of the whole command with one worker, in one run\n" +
      "each. The traces are Synod's own, from `synod simulate`. The fix of Chord removes an action that its trace has.",
    command: `${FROM_SOURCE} bench/near.ts repaired`,
  },
  {
    title: "Unrepaired models",
    about: "The same without the fix. The trace itself still fails, so nothing is searched.",
    command: `${FROM_SOURCE} bench/near.ts unrepaired`,
  },
  {
    title: "Unrepaired models, without the replay",
    about: "Each trace is altered so that it cannot be replayed, and the search must find the bug.",
    command: `${FROM_SOURCE} bench/near.ts unreplayed`,
  },
  {
    title: "Incomplete fixes",
    about:
      "Ten model-labelled fixes, written without knowledge of the results. Each defeats the replay, and a scenario shows that\n" +
      "it is still faulty. The levels and the random runs get their default amounts of work.",
    command: `${FROM_SOURCE} bench/near.ts incomplete`,
  },
];

const CONFORMANCE: readonly Section[] = [
  {
    title: "Known bugs",
    about:
      "A conventional Raft class against its model, on a network that leaves ignored messages in flight. Each of 20 seeds\n" +
      "has the default 1,000 runs. Times are CPU seconds within one process, including shrinking.",
    command: "node --import tsx bench/conformance.ts known",
  },
  {
    title: "Planted bugs",
    about: "Twenty model-labelled one-line bugs, written without seeing any run. Each gets seed 1 and `time: 30`.",
    command: "node --import tsx bench/conformance.ts planted",
  },
  {
    title: "Speed",
    about:
      "The starter's class, beside `schedules` without properties, as medians of five interleaved seeds of 3,000 runs.",
    command: "node --import tsx bench/conformance.ts speed",
  },
];

const SPEED: readonly Section[] = [
  {
    title: "Decision diagrams",
    about:
      "CPU time of the whole command with one worker, as medians of interleaved runs. The other version is commit 7e4e5635.",
    command: "node --import tsx bench/diagrams.ts speed --runs 3 --against ../synod-0.4.0",
  },
  {
    title: "The share of the diagrams",
    about: "The same measure for a model that only the diagrams can finish, in one run each.",
    command: "node --import tsx bench/diagrams.ts share --runs 1",
  },
  {
    title: "Audits",
    about: "A specification whose calls all have new inputs, beside a plain loop over the same functions.",
    command: "node --import tsx bench/audits.ts",
  },
];

const GUARANTEES: readonly Section[] = [
  {
    title: "Seeded bugs",
    about:
      "Each seeded bug of `replicated-log` and `raft` with `facts=true`, which leaves only the five guarantees. The bounds of\n" +
      "a bug were chosen for the model's own properties. If they hide it, it gets 30 seconds of random runs.",
    command: `${FROM_SOURCE} bench/guarantees.ts bugs --seconds 30`,
  },
  {
    title: "Sound configurations",
    about: "All other configurations of the two models with `facts=true`, for at most 5 seconds each.",
    command: `${FROM_SOURCE} bench/guarantees.ts sound --seconds 5`,
  },
  {
    title: "The cost of the history",
    about:
      "States and CPU time of the explicit search of the starter, as medians of five interleaved runs. Both sides check its\n" +
      "liveness property.",
    command: `${FROM_SOURCE} bench/guarantees.ts cost`,
  },
];

const LOG: readonly Section[] = [
  {
    title: "Throughput and latency beside etcd",
    about:
      "Three servers of each system run on this machine, and are measured in turns. Each request writes 16 bytes to one\n" +
      "of 1,024 keys. A workload is clients × outstanding requests. Latency is the median and the 99th percentile, and CPU\n" +
      "time is per request, summed over the servers. Each figure is the median of five 2-second measurements.",
    command: "node --import tsx bench/extras/log.ts --folders /tmp",
  },
  {
    title: "Failover beside etcd",
    about:
      "etcd runs with `--pre-vote`, and its client tries the next server after 50 ms. The range is in parentheses.",
    command: "node --import tsx bench/extras/log.ts --part failover --rounds 3",
  },
  {
    title: "The size of a `table`",
    about: "CPU time per request, summed over the servers, for 10 clients with 8 outstanding requests each.",
    command: "node --import tsx bench/extras/log.ts --part tables --rounds 3",
  },
];

const RECIPES: Readonly<Record<string, Recipe>> = {
  bench: { command: `${FROM_SOURCE} bench/bench.ts --runs 3` },
  answers: { title: "How soon a check answers", sections: ANSWERS },
  guarantees: { title: "What the five guarantees catch alone", sections: GUARANTEES },
  conformance: { title: "Testing an implementation", sections: CONFORMANCE },
  near: { title: "Confirming a fix", sections: NEAR },
  speed: { title: "The speed of diagrams and audits", sections: SPEED },
  "random-runs": { title: "Finding bugs with random runs", sections: RANDOM_RUNS },
  mutants: { command: "node dist/cli.cjs mutants --only seeded" },
  shrinking: { command: `${FROM_SOURCE} bench/shrinking.ts` },
  log: { title: "The replicated log", sections: LOG },
};

function printedBy(command: string): string {
  console.error(`$ ${command}`);
  const [, ...args] = command.split(" ");
  return execFileSync(process.execPath, args, { cwd: ROOT, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] });
}

const codeBlock = (command: string) => `\`\`\`sh\n${command}\n\`\`\``;

const sectionText = ({ title, about, command }: Section) =>
  [`## ${title}`, about, codeBlock(command), printedBy(command).trim()].join("\n\n");

/** Returns the paragraphs of a report, starting with its title. */
function paragraphsOf(recipe: Recipe, path: string): string[] {
  if ("sections" in recipe) return [`# ${recipe.title}`, ...recipe.sections.map(sectionText)];
  printedBy(recipe.command);
  const [title = "", ...rest] = readFileSync(path, "utf8").trim().split("\n\n");
  return [title, codeBlock(recipe.command), ...rest];
}

function regenerate(name: string, recipe: Recipe): void {
  const path = join(REPORTS, `${name}.md`);
  const [title, ...rest] = paragraphsOf(recipe, path);
  const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const origin = `Synod ${version}, ${new Date().toISOString().slice(0, 10)}, \`npm run reports ${name}\`.`;
  const machine = thisMachine();
  // Only the benchmark runs other checkers.
  const described = name === "bench" ? machine : { ...machine, versions: { node: process.versions.node } };
  writeFileSync(path, `${[title, `${origin}\n${machineText(described)}`, ...rest].join("\n\n")}\n`);
}

function problemWith(names: readonly string[]): string | undefined {
  const unknown = names.find((name) => !Object.hasOwn(RECIPES, name));
  if (unknown !== undefined) return `there is no report ${unknown}; use ${Object.keys(RECIPES).join(", ")}`;
  // The benchmark would skip a missing checker.
  const needed = names.includes("bench") ? [SPIN, RUMUR, GCC, TIME] : [TIME];
  const missing = needed.find((tool) => !isInstalled(tool));
  return missing && howToInstall(missing);
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(RECIPES);
const problem = problemWith(names);
if (problem !== undefined) {
  console.error(problem);
  process.exit(2);
}
// The benchmark would keep rows of an earlier run from this file.
if (names.includes("bench")) rmSync(join(REPORTS, "bench.json"), { force: true });
for (const name of names) regenerate(name, RECIPES[name] as Recipe);
