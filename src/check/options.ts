/** The options of `check`. They are public, so this file must not import the engine, whose types need Node's. */

import type { Progressing } from "../analysis/result.ts";
import type { Fields } from "../define/fields.ts";
import type { Limits } from "../engine/limits.ts";
import type { WorkerOptions } from "../threads/worker-options.ts";

/** Whether to reduce the state space. `"nodes"` applies only symmetry reduction. */
export type Reduce = boolean | "nodes";

/** The ways to store the visited states: one by one, or as decision diagrams. */
export const ENGINES = ["explicit", "diagrams"] as const;
export type Engine = (typeof ENGINES)[number];

/** Options for `check`: search limits, state-space reduction, progress reporting and cancellation. */
export interface CheckOptions extends Partial<Limits> {
  /**
   * Keeps searching until all of these properties are violated. Defaults to the expected violation, if there is one.
   */
  readonly until?: readonly string[];
  /** Called many times per second with the current search statistics. */
  readonly onProgress?: (coverage: Progressing, seconds: number) => void;
  /**
   * Explores fewer states by keeping one representative for states that no property can distinguish. The reported
   * counts then refer to the representatives. Liveness properties (such as `eventually`) and `endsOnlyWhen` need the
   * full state space, so this option is ignored if the model has any.
   */
  readonly reduce?: Reduce | undefined;
  /**
   * With `"diagrams"`, sets of states are stored as decision diagrams. They can hold billions of states, but cannot
   * decide liveness properties, and some figures of the result are NaN. By default, the search is explicit, and
   * diagrams take over if the states are too many to store. Naming an engine also turns off the guided runs.
   */
  readonly engine?: Engine | undefined;
  /** Aborting this signal stops the search. The result then reports the coverage so far. */
  readonly signal?: AbortSignal;
  /** When to start a second thread to maintain the visited set. By default, the search is single-threaded. */
  readonly keeper?: "at once" | "if it takes long";
  /** Worker threads for the guided runs beside a long search. They cannot change "held" or "violated". */
  readonly crew?: WorkerOptions;
}

/** For most options, a misspelled name is harmless: ignoring the option cannot reduce the coverage of the search. */
export const OPTIONS: Fields = {
  optional: { maxStates: "a number", maxDepth: "a number", maxMemory: "a number", time: "a number", until: "a list" },
  harmless: [
    "maxStates",
    "maxDepth",
    "maxMemory",
    "time",
    "reduce",
    "engine",
    "onProgress",
    "signal",
    "keeper",
    "crew",
  ],
};
