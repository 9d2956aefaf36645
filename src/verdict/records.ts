/**
 * What was really checked. The engine that has done the work on a configuration gives an account of it: one record for
 * each property, witness and saved failure. A verdict rests on nothing else (verdict.ts).
 */
import type { Acceptances } from "../define/accepted-warnings.ts";
import type { JobPart } from "../define/job-part.ts";
import type { Checkable } from "../define/model.ts";
import { type Skip, skipsIn } from "../define/unchecked.ts";

interface Subject {
  /** The name of a property or witness, or the path of a saved failure. */
  readonly name: string;
  readonly of: "property" | "witness" | "saved failure";
}

/** The runs that have checked a property in every step, and those of the simulator, which has sampled it. */
export interface RunCounts {
  readonly runs: number;
  readonly sampledRuns: number;
}

export type SkipRecord = Subject & { readonly status: "skipped" } & Skip;

/** A saved run that could not be replayed to its end. */
export interface UnreplayedRecord extends Subject {
  readonly status: "lost";
  /** Its name in the label of a warning. */
  readonly label: string;
  /** Whether a search that would have found its bug was completed: that of the configuration, or one near the trace. */
  readonly isCovered: boolean;
  readonly hasNoModel: boolean;
  /** Its property, if the configuration does not have that. */
  readonly lacks?: string;
  /** Says why it guards nothing unless it is covered, and what to do. */
  readonly problem: string;
}

export type CheckRecord =
  /** A complete search shows that the property holds, the witness was reached, or the saved run did not fail. */
  | (Subject & { readonly status: "decided" | "reached" | "replayed" })
  /** Some runs have checked it in every step, or it was only sampled. */
  | (Subject & { readonly status: "checked" | "sampled" } & Partial<RunCounts>)
  /** The simulator has stopped looking for its violations. */
  | (Subject & { readonly status: "abandoned" } & Partial<RunCounts>)
  | SkipRecord
  /** It has held, but could not have failed within these bounds. */
  | (Subject & { readonly status: "unexercised" })
  /** It needs more than this check was asked for, which was confined to some external events. */
  | (Subject & { readonly status: "out-of-scope" })
  | UnreplayedRecord
  | (Subject & { readonly status: "violated" | "undecided" });

export const UNEXERCISED = "not exercised within these bounds";

/** The account of one configuration, or of one saved failure that was replayed on its own. */
export interface Ledger extends Omit<Basis, "skips"> {
  readonly name: string;
  /** A seeded bug passes if it is caught. A shard may leave its runs to the merge. */
  readonly outcome: "passed" | "violated" | "inconclusive" | "error" | "left to merge";
  readonly method?: JobPart["method"] | "replay";
  readonly hasSeededBug?: boolean;
  /** Set if it has only some of the configuration's runs. */
  readonly isOfShard?: boolean;
  readonly records: readonly CheckRecord[];
}

/** What a result keeps of its model, so that the verdict can be reached where the model is not loaded. */
export interface Basis {
  readonly skips: readonly Skip[];
  /** It is undefined for a system that does not come from `defineModel`. */
  readonly part?: JobPart | undefined;
  readonly acceptWarnings?: Acceptances | undefined;
}

export function basisOf<State>(model: Checkable<State>): Basis {
  return { skips: skipsIn(model), part: model.partOfJob, acceptWarnings: model.acceptWarnings };
}

/** The fields that the results of searches and of random runs have in common. */
interface Concluded {
  readonly name: string;
  readonly verdict: string;
  readonly asExpected: boolean;
  readonly expected?: string;
  readonly unchecked?: readonly Skip[];
  /** The shards of earlier versions lack it. */
  readonly basis?: Basis;
}

/** Completes the records of what an engine has examined with those of what was skipped. */
export function ledgerFrom(result: Concluded, method: Ledger["method"], examined: readonly CheckRecord[]): Ledger {
  const { name, verdict, asExpected, expected, unchecked = [], basis } = result;
  const { skips = unchecked, ...rest } = basis ?? {};
  const failure = verdict === "inconclusive" ? "inconclusive" : "violated";
  return {
    name,
    outcome: asExpected ? "passed" : failure,
    ...(method && { method }),
    hasSeededBug: expected !== undefined,
    records: [...examined, ...skips.map(skipRecord)],
    ...rest,
  };
}

const skipRecord = (skip: Skip): SkipRecord => ({ of: "property", status: "skipped", ...skip });

/** Returns whether a record shows that something was examined in a way that could have failed. */
export const isExamined = ({ status }: CheckRecord): boolean =>
  ["decided", "reached", "replayed", "checked", "sampled", "abandoned", "violated"].includes(status);
