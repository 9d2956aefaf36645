/** Compares the time until `synod check` shows each published bug with the time that `synod simulate` needs. */
import type { Model } from "synod";
import { columnsOf, table } from "../markdown.ts";
import { median, timeOrMiss } from "../random/seeds.ts";
import { builtIn } from "../random/version.ts";
import { ROOT } from "../root.ts";
import { type Answer, answerOf, type Setting } from "./command.ts";

/** The wall seconds after which each command has missed the bug. */
const SIMULATING = ["--seed", "1", "--shrink-time", "0", "--time", "30"];
const CHECKING = ["--time", "60"];
const VIOLATED = 1;

export async function measureFailures({ against, runs, row, folder }: Setting): Promise<string> {
  const published: Record<string, Model> = await builtIn(ROOT, "models/published.js");
  const rows: string[][] = [];
  for (const { modelName } of Object.values(published).filter((each) => row.test(each.modelName))) {
    const target = `models/published/${modelName}.ts/natural`;
    const command = (root: string, ...args: string[]) => ({ root, args, answers: [] as Answer[] });
    const simulate = command(ROOT, "simulate", target, ...SIMULATING);
    const check = command(ROOT, "check", target, ...CHECKING);
    const others = against === undefined ? [] : [command(against, "check", target, ...CHECKING)];
    for (let run = 0; run < runs; run++)
      // The seed is fixed, so a miss would only repeat itself.
      for (const { root, args, answers } of [simulate, check, ...others])
        if (answers.every(({ exitCode }) => exitCode === VIOLATED)) answers.push(await answerOf(root, args, folder));
    const timeOf = ({ answers }: typeof check, key: "untilShown" | "cpu") =>
      timeOrMiss(median(answers.map((each) => (each.exitCode === VIOLATED ? each[key] : Number.POSITIVE_INFINITY))));
    rows.push([
      `\`${modelName}\``,
      timeOf(simulate, "untilShown"),
      timeOf(check, "untilShown"),
      timeOf(check, "cpu"),
      traceIn(check.answers),
      ...others.flatMap((other) => [timeOf(other, "untilShown"), traceIn(other.answers)]),
    ]);
    console.error(rows.at(-1)?.join("  "));
  }
  const titles = ["simulate", "check shows it", "check ends", "steps"];
  return table(columnsOf("bug", ...titles, ...(against === undefined ? [] : ["other version", "steps"])), rows);
}

function traceIn([answer]: readonly Answer[]): string {
  const text = answer?.stdout.replace(/\s+/g, " ") ?? "";
  const [, steps = ""] = /violated (?:after|by a run that repeats steps \d+ to) (\d+)/.exec(text) ?? [];
  return text.includes("no shorter trace exists") ? `${steps}, shortest` : steps;
}
