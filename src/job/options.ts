/**
 * The options of a job (job.ts). The command line has each of them under the same name, and a test offers a few.
 */

import type { Engine } from "../check/options.ts";
import type { Draw } from "../modelling/define/draws.ts";
import type { ParameterValues } from "../modelling/define/parameters.ts";
import type { ResolvedLimits } from "../search/engine/limits.ts";

export interface JobOptions {
  readonly set: ParameterValues;
  readonly draw: Draw;
  /** The files whose properties have been added to the models. */
  readonly with: readonly string[];
  /** The properties to check, or an empty array for all of them. */
  readonly properties: readonly string[];
  readonly full: boolean;
  /** Whether a simulation skips what a plain `synod check` searches, unless nothing would be left. */
  readonly unsearched?: boolean;
  readonly near?: string | undefined;
  readonly limits: Partial<ResolvedLimits> & {
    readonly engine?: Engine;
    readonly runs?: number;
    readonly seed?: number;
    readonly depth?: number;
  };
  readonly shrinkTime?: number | undefined;
  /** Whether every failure of a configuration is shown, and thus shrunk. */
  readonly verbose: boolean;
}

/** The options of a plain `synod check`. */
export const DEFAULT_JOB_OPTIONS: JobOptions = {
  set: {},
  draw: {},
  with: [],
  properties: [],
  full: false,
  limits: {},
  verbose: false,
};
