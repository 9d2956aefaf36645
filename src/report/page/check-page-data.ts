/**
 * The data for a check's overview page, which ../html.ts builds and ../browser/check-page.tsx displays. The browser
 * loads this file, so it must not import Node modules.
 */
import type { ExplorePageData } from "./exploring.ts";
import type { RunPageData } from "./run-page-data.ts";

/** The data embedded in a page. */
export type EmbeddedPageData =
  { readonly run: RunPageData } | { readonly check: CheckPageData } | { readonly exploration: ExplorePageData };

/**
 * Returns a configuration's model name, including the file if the name is ambiguous. For example, `lock/three/left.ts`
 * gives `lock/left.ts`.
 */
export const getModelName = (name: string): string => name.replace(/^([^/]*).*?(\/[^/]+\.[cm]?[jt]sx?)?$/, "$1$2");

export interface CheckPageData {
  readonly tool: string;
  readonly verdict: string;
  readonly seconds: number;
  /** When the check ended, in milliseconds since 1970. */
  readonly date: number;
  readonly error?: string | undefined;
  readonly configurations: readonly CheckPageConfiguration[];
  readonly models: readonly CheckPageModel[];
  /** The configurations skipped because of an interruption. */
  readonly left: readonly string[];
  /** The configurations skipped because they are marked `simulateOnly`. */
  readonly simulateOnly: readonly string[];
}

export interface CheckPageModel {
  readonly name: string;
  readonly about: string;
  /** The description of each property and witness, keyed by name. */
  readonly meanings: Readonly<Record<string, string>>;
  readonly covered: CoveredPhases | undefined;
}

/** The combined coverage of a model's correct configurations. */
export interface CoveredPhases {
  /** The node phases, each prefixed with its role, such as `server leading`. */
  readonly phases: readonly string[];
  /** The kinds of step, with one letter per phase: taken (x), (m)issed, or not applicable to that role (-). */
  readonly rows: readonly { readonly sort: string; readonly marks: string }[];
  /** Actions that are never enabled. */
  readonly never: readonly string[];
}

/**
 * - `held`: every property holds in the full state space.
 * - `partial`: every property holds in the runs that continue from a stage's witness or from a prepared state.
 * - `sampled`: no random run has failed.
 * - `caught`: the expected property caught a planted bug.
 * - `failed`: a property was violated, an expected violation was not found, or an error occurred.
 * - `open`: the result is inconclusive or vacuous.
 */
export type ResultStatus = "held" | "partial" | "sampled" | "caught" | "failed" | "open";

export const RESULT_MARKS = { held: "✓", partial: "✓", sampled: "✓", caught: "✓", failed: "✗", open: "?" } as const;

/** How every report labels the count of `partial` results, and explains why it skipped a configuration. */
export const RESTRICTED = "in a restricted search";
export const SIMULATE_ONLY = "only for synod simulate";

export interface CheckPageConfiguration {
  /** The name of the model, including its configuration. */
  readonly name: string;
  readonly status: ResultStatus;
  /** The verdict in words, such as `held`. */
  readonly words: string;
  /** The words that limit a claim to the runs that were searched, after a space. */
  readonly extent?: string | undefined;
  readonly about: string;
  /** The parameters that differ from their defaults, such as `servers=5`. */
  readonly changed?: string;
  /** The command that checks only this configuration. */
  readonly command: string;
  /** The messages of the configuration's problems, such as violations and errors. */
  readonly troubles: readonly string[];
  readonly warnings: readonly string[];
  /** The warnings, whether open or accepted, and what a pass has not checked. */
  readonly remarks: readonly string[];
  readonly states?: number;
  readonly zones?: number | undefined;
  readonly isReduced?: boolean;
  readonly depth?: number | undefined;
  readonly seconds?: number;
  /** Set if the violation is an exception. */
  readonly hasThrown?: boolean;
  readonly violations: readonly CheckPageViolation[];
  /** The result of each property and witness. */
  readonly points: readonly { readonly mark: string; readonly name: string; readonly remark: string }[];
}

export interface CheckPageViolation {
  readonly property: string;
  readonly message: string;
  readonly steps: number;
  /** The URL of the violation's page, relative to the overview page. */
  readonly page?: string | undefined;
}
