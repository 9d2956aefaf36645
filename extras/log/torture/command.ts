/** `synod torture`: starts a module's servers, injects faults, and checks the replies and journals. */

import { existsSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { exitCodeOf, followLogs } from "../../follow/command.ts";
import type { FollowOptions } from "../../follow/limits.ts";
import { createMethodsPredicate } from "../../follow/methods.ts";
import { dataOf, type Finding, type FollowedLog, VERDICT_OUTPUT } from "../../follow/reporter.ts";
import {
  type CommandOptions,
  createLayout,
  EXIT,
  formatCount,
  formatJsonDocument,
  formatSeconds,
  type Invocation,
  loadExportedValues,
  paintByMark,
  pluralise,
  SEED_LIMIT,
  SynodError,
  summariseError,
  type TextLayout,
  toPrintable,
  wrapIndented,
  wrapText,
} from "../../internal.ts";
import type { Torturable } from "../host/torturable.ts";
import { isLoss } from "./faults.ts";
import { journalsAtLoss, journalsIn, lossFolder } from "./lost-journals.ts";
import { type Tortured, type TortureOptions, torture } from "./torture.ts";

/** Validation has no limit. The replay for a page has, because with a large state it would take far longer. */
const FOLLOW_LIMITS: FollowOptions = { replayTime: 2 };

export async function tortureCommand(invocation: Invocation): Promise<number> {
  const { folder, signal, stdout, options } = invocation;
  const { words, out, limits, servers = 3, clients = 4 } = options;
  const [word, ...others] = words;
  if (word === undefined || others.length > 0)
    throw new SynodError("unknownOption", "torture takes one file, which exports a `torturable`", {
      hint: "Example: synod torture seats.ts",
    });
  const file = resolve(folder, word);
  const system = await torturableIn(file, word);
  const { seed = Math.floor(Math.random() * SEED_LIMIT), time = 10 } = limits;
  let place = join(out, "torture", `${seed}`);
  // Keep the journals of an earlier failure, because the same seed may not reproduce it.
  for (let run = 2; existsSync(resolve(folder, place)); run++) place = join(out, "torture", `${seed}-${run}`);
  const setting = { file, folder: resolve(folder, place), servers, clients, seed, time, signal };
  const tortured = await torture(system, setting);
  // Do not list journals that pass validation, and write the pages next to the journals.
  const following = { ...options, quiet: true, out: place, limits: FOLLOW_LIMITS };
  const follow = (within: string) =>
    followLogs({ ...invocation, options: following }, system, journalsIn(within, servers));
  const { logs, followed, suspect } = await validate(tortured, setting, place, follow);
  const findings = [...findingsOn(tortured), ...followed];
  const exitCode = exitCodeOf(findings, signal);
  const isKept = exitCode === EXIT.violated || exitCode === EXIT.inconclusive;
  if (!isKept) rmSync(resolve(folder, place), { recursive: true, force: true });
  if (options.isText) {
    const title = `seed ${seed}: ${faultsIn(tortured)} in ${formatSeconds(tortured.seconds)}`;
    const next = isKept ? [againWith(seed, word, options), `synod follow ${word} ${suspect}/*/journal.ndjson`] : [];
    stdout.write(textOf(word, title, findings, next, createLayout(invocation)));
  } else {
    const data = logs.map(dataOf);
    stdout.write(formatJsonDocument({ command: "torture", exitCode, seed, ...tortured, findings, logs: data }));
  }
  return exitCode;
}

/**
 * Validates the final journals, and then each lost journal together with the other journals of its time. `suspect` is
 * the directory of the journals that deserve a closer look.
 */
async function validate(
  { faults }: Tortured,
  { folder, servers, signal }: Pick<TortureOptions, "folder" | "servers" | "signal">,
  place: string,
  follow: (within: string) => Promise<FollowedLog[]>,
): Promise<{ logs: FollowedLog[]; followed: Finding[]; suspect: string }> {
  const losers = faults.filter(isLoss).flatMap((each) => each.servers);
  const logs: FollowedLog[] = [];
  const followed: Finding[] = [];
  let suspect = place;
  try {
    if (!signal.aborted) logs.push(...(await follow(place)));
    followed.push(...logs.map(({ finding }) => finding));
    let lines = 0;
    for (const loss of losers.keys()) {
      if (signal.aborted) return { logs, followed, suspect };
      lines += journalsAtLoss(folder, servers, losers, loss);
      const [log] = await follow(lossFolder(place, loss));
      if (log === undefined || log.verdict === "explained") continue;
      suspect = lossFolder(place, loss);
      const finding = { ...log.finding, message: `before disk loss ${loss + 1}, ${log.finding.message}` };
      return { logs: [...logs, log], followed: [...followed, finding], suspect };
    }
    const message = `all ${formatCount(lines)} lines of ${pluralise(losers.length, "lost journal")} are steps of the model`;
    if (losers.length > 0) followed.unshift({ verdict: "holds", message });
  } catch (thrown) {
    followed.push({ verdict: "unknown", message: `the journals cannot be validated: ${summariseError(thrown)}` });
  }
  return { logs, followed, suspect };
}

/** Returns the command that repeats the same faults. */
function againWith(seed: number, word: string, { servers, clients, limits: { time } }: CommandOptions): string {
  const given = Object.entries({ seed, servers, clients, time }).filter(([, value]) => value !== undefined);
  return `synod torture ${word} ${given.map(([name, value]) => `--${name} ${value}`).join(" ")}`;
}

/** Loads a module's `torturable` export. Throws SYN005 if it has none. */
export async function torturableIn(path: string, word = path): Promise<Torturable> {
  const found = (await loadExportedValues(path, word)).find(createMethodsPredicate("serve", "nodeOf"));
  if (found !== undefined) return found as Torturable;
  const hint = "Export the result of torturable(log, { call }).";
  throw new SynodError("noModels", `${word} exports no \`torturable\``, { hint });
}

function findingsOn({ used, failure, faults }: Tortured): Finding[] {
  const findings: Finding[] = failure === undefined ? [] : [{ verdict: "violated", message: failure }];
  if (faults.length === 0) findings.push({ verdict: "unknown", message: "no fault was injected: increase --time" });
  if (used === undefined) return findings;
  const { requests, unanswered, slowest, verdict, message } = used;
  if (unanswered > 0)
    findings.push({
      verdict: "violated",
      message: `${pluralise(unanswered, "request")} got no reply, long after the last fault`,
    });
  if (requests === 0) return [...findings, { verdict: "unknown", message: "no request was sent" }];
  const replies = `${pluralise(requests, "request")}, the slowest answered after ${formatSeconds(slowest)}`;
  return [...findings, { verdict, message: `${replies}: ${message}` }];
}

/** Summarises the faults, such as "2 kills, 1 partition". */
function faultsIn({ faults }: Tortured): string {
  const kinds = [...new Set(faults.map(({ kind }) => kind))];
  return (
    kinds.map((kind) => pluralise(faults.filter((each) => each.kind === kind).length, kind)).join(", ") || "no fault"
  );
}

function textOf(
  file: string,
  title: string,
  findings: readonly Finding[],
  next: readonly string[],
  { style, width }: TextLayout,
): string {
  const lines = findings.flatMap(({ verdict, message }) => {
    const { mark } = VERDICT_OUTPUT[verdict];
    const [first = "", ...more] = wrapText(toPrintable(message, 1000), width - 4);
    return [`  ${paintByMark(mark, mark, style)} ${first}`, ...more.map((line) => `    ${line}`)];
  });
  const commands = next.map((line) => `    ${style.dim(line)}`);
  return `${[style.bold(toPrintable(file)), ...wrapIndented([title], width), ...lines, ...commands].join("\n")}\n`;
}
