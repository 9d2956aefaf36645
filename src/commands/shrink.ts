/**
 * `synod shrink`: searches for a shorter trace with the same failure and saves it in `--out`. The original trace is not
 * modified.
 */
import { basename, join, resolve } from "node:path";
import { count, plural, seconds } from "../base/numbers.ts";
import { lookingAt } from "../base/running.ts";
import { check } from "../check/check.ts";
import { withFinalProperties } from "../define/property-list.ts";
import { reasonOf } from "../errors.ts";
import { replayJson } from "../report/json.ts";
import { shrinkingErrorText, wordsOf } from "../report/parts/failure.ts";
import { printable } from "../report/parts/layout.ts";
import { briefSettings, lengthText, type TraceView, traceText } from "../report/parts/trace-text.ts";
import { replayLine, traceOf } from "../report/trace/trace-of.ts";
import { shrinkThrowing } from "../shrink/exception.ts";
import { type ShrinkOptions, type Shrunk, shrinkWith, TIME } from "../shrink/shrink.ts";
import { reevaluate } from "../trace/exception.ts";
import { textOfEvents } from "../trace/retrace.ts";
import { type Trace, writeTrace } from "../trace/trace-file.ts";
import { awaitSignal, EXIT, exitBy } from "./cli/exit.ts";
import type { Options } from "./cli/options.ts";
import { layoutOf, type Terminal } from "./cli/terminal.ts";
import { compared, type NamedTrace, traceNamed } from "./replay.ts";
import { pictureOfTrace, savePage } from "./session/traces.ts";

export async function shrinkCommand(terminal: Terminal, options: Options): Promise<number> {
  const { folder, signal, stdout, stderr } = terminal;
  const named = await traceNamed("shrink", folder, options);
  const { trace, whole, subject } = named;
  const { model, property, verdict } = trace;
  const { parameters, changed } = subject.model;
  lookingAt(model, options.limits.time ?? TIME);
  const limits: ShrinkOptions = {
    ...options.limits,
    signal,
    ...(options.verbose && { narrate: (sentence) => stderr.write(`${printable(sentence)}\n`) }),
  };
  let error: string | undefined;
  // The violation is established, so an error in a shorter run must not replace it.
  const note = (thrown: unknown) => {
    error ??= reasonOf(thrown);
  };
  const shrunk =
    verdict === "violated"
      ? await shrinkWith(withFinalProperties(whole), trace, limits, note)
      : await shrinkThrowing(whole, trace, limits);
  const layout = layoutOf(terminal, options);
  if (shrunk === undefined) {
    await requireGone(named, signal, options);
    const gone = trace.wasFine ? "this trace has no failure" : "this trace no longer fails";
    const run = { steps: [], model, parameters, property, evidence: undefined };
    const line = layout.style.green(`✓ ${printable(property)}  ${printable(model)}  ${gone}`);
    stdout.write(options.isText ? `${line}\n` : replayJson("shrink", EXIT.held, run, terminal.folder));
    return EXIT.held;
  }
  const shorter = shorterTrace(named, shrunk);
  const path = join(options.out, "traces", basename(named.path).replace(/(\.shrunk)?(\.json)?$/, ".shrunk.json"));
  const isNew = textOfEvents(shrunk) !== textOfEvents(trace);
  if (isNew) writeTrace(resolve(folder, path), shorter);
  await awaitSignal(signal);
  const failed = verdict === "violated" ? EXIT.violated : EXIT.error;
  const exitCode = shrunk.stoppedBy === "interrupted" ? exitBy(signal.reason) : failed;
  const replay = isNew ? replayLine(terminal.invocationOf("replay"), path, named) : undefined;
  const plain = pictureOfTrace(() => whole, shorter, shrunk.steps);
  const drawn = plain && (await compared(plain, terminal, options, named, { initial: shrunk.initial, run: shrunk }));
  const picture = drawn && isNew ? savePage(folder, path, { ...drawn, replay }) : undefined;
  if (!options.isText) {
    if (error !== undefined) stderr.write(`warning: ${printable(shrinkingErrorText(error))}\n`);
    const run = { ...shrunk, model, parameters, property, evidence: shorter.evidence };
    stdout.write(replayJson("shrink", exitCode, run, terminal.folder, shrunk, isNew ? path : undefined));
    return exitCode;
  }
  const { subject: about, verb } = wordsOf(verdict, shrunk.property);
  const before = shrunk.steps.length < shrunk.before ? `down from ${count(shrunk.before)}` : "same length as before";
  const effort = `${plural(shrunk.tries, "schedule")} tried in ${seconds(shrunk.seconds)}`;
  const view: TraceView = {
    ...shrunk,
    explanation: drawn?.explanation,
    mark: "✗",
    property: about,
    model,
    ending: `${verb}${lengthText(shrunk)}, ${before}`,
    notes: [effort, certaintyOf(shrunk), shrinkingErrorText(error), briefSettings({ parameters, changed })],
    commands: { replay, page: picture },
  };
  stdout.write(`${traceText(view, layout)}\n`);
  return exitCode;
}

/** The limits, in states and seconds, of the search that confirms that a failure is gone. */
const PROOF = { maxStates: 100_000, time: 10 };

/**
 * A trace that no longer replays counts as fixed only if no other run fails. Throws SYN022 if that cannot be
 * established.
 */
async function requireGone(named: NamedTrace, signal: AbortSignal, { limits }: Options): Promise<void> {
  const { whole, subject, trace } = named;
  try {
    const { exception } = reevaluate(whole, subject, trace);
    if (exception !== undefined) throw exception;
  } catch (thrown) {
    lookingAt(trace.model, limits.time ?? PROOF.time);
    const model = { ...subject.model, properties: [subject.property] };
    const { properties } = await check(model, { ...PROOF, ...limits, signal });
    if (properties[0]?.status !== "held") throw thrown;
  }
}

function shorterTrace({ trace, subject }: NamedTrace, shrunk: Shrunk): Trace {
  const { model: name, property, verdict } = trace;
  const shorter = traceOf({ name, parameters: subject.model.parameters }, { ...shrunk, property });
  if (verdict === "violated") return { ...trace, ...shorter };
  // For an exception, keep the details of the original error.
  return { ...trace, ...shorter, verdict, evidence: { ...trace.evidence, message: shrunk.evidence.message } };
}

function certaintyOf({ isShortest, stoppedBy }: Shrunk): string {
  if (isShortest) return "no shorter trace exists";
  if (stoppedBy === undefined) return "a shorter trace may exist (raise --max-states)";
  const reasons = { time: "stopped by the time limit (--time)", memory: "stopped by the memory limit" };
  return `${stoppedBy === "interrupted" ? stoppedBy : reasons[stoppedBy]}: a shorter trace may exist`;
}
