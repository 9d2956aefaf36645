/** Compares plain `synod check` with each engine alone, on configurations that hold. */
import { BenchFailure } from "../failure.ts";
import { columnsOf, table } from "../markdown.ts";
import { median } from "../random/seeds.ts";
import { ROOT } from "../root.ts";
import { digits } from "../units.ts";
import { type Answer, answerOf, type Setting } from "./command.ts";

const TUNED_ON = [
  "replicated-log/two-slots",
  "replicated-log/two-slots-retry",
  "replicated-log/two-slots-snapshots",
  "two-phase-commit/nine",
  "lamport-paxos/four-ballots",
  "raft --set timeouts=4 --set restarts=0",
  "register-paxos/three-clients",
  "basic-paxos/five-acceptors",
  "multi-paxos/dedupe",
  "multi-paxos/destroyed-twice",
  "multi-paxos/leads-twice-announced",
  "bench/answers/fast-paxos.mjs",
];

/** These had no part in choosing the scheduler's constants. */
const KEPT_ASIDE = [
  "replicated-log/recovery-and-snapshots",
  "multi-paxos/pipelining-three-slots",
  "multi-paxos/snapshots-election",
  "multi-paxos/members-change-duel",
  "leader-lease/two-clients",
];

/** The other commands are stopped after this many times the wall time of plain `check`, and count as no better. */
const PATIENCE = 2;
const INCONCLUSIVE = 3;

type Figures = Pick<Answer, "cpu" | "rss"> & { readonly isStopped: boolean };

export async function measurePasses({ against, runs, row, folder }: Setting): Promise<string> {
  const rows: string[][] = [];
  const ratios: { time: number; memory: number }[] = [];
  for (const name of [...TUNED_ON, ...KEPT_ASIDE].filter((each) => row.test(each))) {
    const args = ["check", ...name.split(" ")];
    const rivals = [
      { root: ROOT, options: ["--engine", "explicit"] },
      { root: ROOT, options: ["--engine", "diagrams"] },
      ...(against === undefined ? [] : [{ root: against, options: [] }]),
    ].map((rival) => ({ ...rival, answers: [] as Answer[] }));
    const plains: Answer[] = [];
    while (plains.length < runs) {
      const plain = await answerOf(ROOT, args, folder);
      if (plain.exitCode !== 0) throw new BenchFailure(`${name} did not hold:\n${plain.stdout}`);
      plains.push(plain);
      const limit = Math.ceil(PATIENCE * plain.wall);
      for (const { root, options, answers } of rivals) {
        if (answers[0]?.exitCode === INCONCLUSIVE) continue;
        const answer = await answerOf(root, [...args, ...options, "--time", `${limit}`], folder);
        // A command that was waiting for statistics still has a verdict when it is stopped.
        answers.push(answer.wall < limit ? answer : { ...answer, exitCode: INCONCLUSIVE });
      }
    }
    const plain = figuresOf(plains);
    const others = rivals.map(({ answers }) => figuresOf(answers));
    const [better = plain] = others
      .slice(0, 2)
      .filter(({ isStopped }) => !isStopped)
      .sort((a, b) => a.cpu - b.cpu);
    const ratio = { time: plain.cpu / better.cpu, memory: plain.rss / better.rss };
    ratios.push(ratio);
    const title = `\`${name}\`${KEPT_ASIDE.includes(name) ? " *" : ""}`;
    rows.push([title, ...[plain, ...others].map(textOf), ratio.time.toFixed(2), ratio.memory.toFixed(2)]);
    console.error(rows.at(-1)?.join("  "));
  }
  const medians = (["time", "memory"] as const).map((key) => median(ratios.map((each) => each[key])).toFixed(2));
  const titles = ["plain", "explicit", "diagrams", ...(against === undefined ? [] : ["other version"])];
  const last = ["median", ...titles.map(() => ""), ...medians];
  return table(columnsOf("configuration", ...titles, "time ratio", "memory ratio"), [...rows, last]);
}

function figuresOf(answers: readonly Answer[]): Figures {
  const isStopped = answers.some(({ exitCode }) => exitCode === INCONCLUSIVE);
  return { cpu: median(answers.map(({ cpu }) => cpu)), rss: median(answers.map(({ rss }) => rss)), isStopped };
}

function textOf({ cpu, rss, isStopped }: Figures): string {
  return isStopped ? `none in ${digits(cpu)} s` : `${digits(cpu)} s, ${Math.round(rss / 1e6)} MB`;
}
