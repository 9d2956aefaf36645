/** A run of `synod check` or `synod simulate`: the object that every reporter gets, and the report that it returns. */
import { relative } from "node:path";
import manifest from "../../package.json" with { type: "json" };
import type { CheckResult } from "../check/result.ts";
import type { Site } from "../define/site.ts";
import { SynodError } from "../errors.ts";
import type { SimulationResult } from "../simulate/result.ts";
import { type ExceptionRun, ModelError } from "../trace/exception.ts";
import type { Retried } from "../trace/saved.ts";
import type { Explanation } from "./page/picture.ts";
import type { Status } from "./page/survey.ts";

/** The name and version of the tool. */
export const TOOL = `synod ${manifest.version}`;

export type Result = CheckResult | SimulationResult;

export const isOfRuns = (result: Result): result is SimulationResult => "runs" in result;

export interface ErrorData {
  /** Such as `SYN010`; `SYN999` for an error without a code of its own. */
  readonly code: string;
  readonly message: string;
  readonly hint?: string | undefined;
  /** The place of an exception in the code of a model, as in `models/log.ts:12:9`. */
  readonly thrownAt?: string | undefined;
  /** The property that threw the exception, if one did. */
  readonly property?: string | undefined;
  /** The initial state of the run to the exception, if there are several. */
  readonly start?: string | undefined;
  /** The number of steps before the exception. */
  readonly steps?: number | undefined;
  /** The trace file of the run to the exception. */
  readonly trace?: string | undefined;
}

/** A configuration, such as `basic-paxos/duel`. */
export interface Described {
  /** The model with its configuration. */
  readonly name: string;
  /** A sentence on the model, and one on the configuration. */
  readonly about?: readonly [model: string, configuration: string] | undefined;
  /** The command that checks it alone. */
  readonly command?: string | undefined;
}

/** A result, and the files of its failures by property. */
export interface Found<Of extends Result = Result> extends Described {
  readonly result: Of;
  /** Trace files. */
  readonly traces: ReadonlyMap<string, string>;
  /** Commands that replay them. */
  readonly replays: ReadonlyMap<string, string>;
  /** Pages of the failures that are shown in full. */
  readonly pictures?: ReadonlyMap<string, string>;
  /** Reasons of the failures that are shown in full. */
  readonly explanations?: ReadonlyMap<string, Explanation> | undefined;
}

export interface Checked extends Found<CheckResult> {
  /** Saved failures that no longer fail, or can no longer be run to their end. */
  readonly gone: readonly Retried[];
}

export interface Simulated extends Found<SimulationResult> {
  /** All saved failures that were tried again. */
  readonly retried: readonly Retried[];
}

/** A result with the saved failures that were tried again. */
export type Answer =
  | Pick<Checked, "result" | "gone" | "explanations">
  | Pick<Simulated, "result" | "retried" | "explanations">;

/** A configuration that ended with an error. */
export interface Broken extends Described {
  readonly error: ErrorData;
  /** The run that led to it, if the code of the model threw it. */
  readonly exception?: Exception;
}

export type Outcome = Checked | Broken;

export interface Exception extends ExceptionRun {
  /** The folder that places are relative to. */
  readonly folder: string;
  /** The command that replays it, if it was saved. */
  readonly replay?: string | undefined;
  /** The file of its page, if it was saved. */
  readonly picture?: string | undefined;
}

export interface CommandRun<Done = Checked | Simulated> {
  /** `check` if absent. */
  readonly command?: "check" | "simulate";
  /** Name and version of the tool. */
  readonly tool: string;
  /** 0 held, 1 violated, 2 error, 3 inconclusive or vacuous, 130 interrupted, 143 ended by SIGTERM. */
  readonly exitCode: number;
  readonly seconds: number;
  readonly outcomes: readonly (Done | Broken)[];
  /** Configurations that an interruption left out. */
  readonly left: readonly string[];
  /** The first error. */
  readonly error: ErrorData | undefined;
}

/** The outcome of a search or of random runs. */
export type AnyOutcome = CommandRun["outcomes"][number];

export interface CheckRun extends CommandRun<Checked> {}

export interface SimulationRun extends CommandRun<Simulated> {}

export const isFound = <Of extends Found>(outcome: Of | Broken): outcome is Of => "result" in outcome;

export function resultsIn<Of extends Found>(outcomes: readonly (Of | Broken)[]): Of["result"][] {
  return outcomes.flatMap((outcome): Of["result"][] => (isFound(outcome) ? [outcome.result] : []));
}

export function statusOf({ asExpected, expected, verdict }: Result): Status {
  if (asExpected) return expected === undefined ? "held" : "caught";
  return verdict === "inconclusive" ? "open" : "failed";
}

/** Saved failures that no longer fail, or can no longer be run to their end. */
export function goneIn(found: Checked | Simulated): readonly Retried[] {
  return "gone" in found ? found.gone : found.retried.filter(({ outcome }) => outcome !== "fails");
}

export const PAST = { check: "checked", simulate: "simulated" } as const;

export const isInterrupted = (exitCode: number): boolean => exitCode > 128;

const VERDICTS: Readonly<Record<number, string>> = { 0: "held", 1: "violated", 2: "error" };

/** The verdict on all configurations. Random runs never prove that anything holds. */
export function verdictOn(exitCode: number, command: CommandRun["command"] = "check"): string {
  return exitCode === 0 && command === "simulate" ? "no-failure" : (VERDICTS[exitCode] ?? "inconclusive");
}

/** Places are relative to `folder`. */
export function errorData(thrown: unknown, folder = process.cwd()): ErrorData {
  if (!(thrown instanceof SynodError))
    return { code: "SYN999", message: thrown instanceof Error ? thrown.message : String(thrown) };
  const { code, message, hint } = thrown;
  if (!(thrown instanceof ModelError)) return { code, message, hint };
  const { thrownAt, property, start, steps } = thrown.run;
  return { code, message, hint, thrownAt: placeIn(thrownAt, folder), property, start, steps: steps.length };
}

/** The innermost of some callers, as editors read it. */
export function placeIn([site]: readonly Site[], folder: string): string | undefined {
  return site && `${relative(folder, site.file)}:${site.line}:${site.column}`;
}

export interface Setting {
  /** The absolute path of the folder that the command runs in. */
  readonly folder: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Whether stdout has no other text. */
  readonly isAlone: boolean;
}

export interface Report {
  /** Printed on stdout when the run is over. */
  readonly print?: string;
  /** Printed too. A GitHub runner obeys commands in it, so text of a model must be escaped. */
  readonly commands?: string;
  /** Texts by the name of their file in the folder of `--out`. */
  readonly files?: Readonly<Record<string, string>>;
  /** Texts by the path of the file that they are added to. */
  readonly append?: Readonly<Record<string, string>>;
}

/**
 * Returns what to print and write when a run is over. Synod writes it, whole or not at all. `--reporter ./file.ts`
 * takes the default export of a file, or the only function that it exports. `synod check` and `synod merge` call it
 * with a `CheckRun`, `synod simulate` with a `SimulationRun`.
 */
export type Reporter<Run = CheckRun> = (run: Run, setting: Setting) => Report | Promise<Report>;
