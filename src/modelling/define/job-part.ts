/**
 * Describes how an instantiated model relates to the job that a plain `synod check` of the model expects to pass. The
 * verdict uses this to report what the user has left out, for example by checking only one configuration.
 */

import { listNames } from "../../base/lists.ts";
import { hasKeys } from "../../base/records.ts";
import type { Configuration } from "./configuration.ts";
import { isRoutine } from "./exercises.ts";
import type { ParameterValues } from "./parameters.ts";

export interface JobPart {
  /**
   * The name of the configuration. For a direct call such as `model()`, it is the configuration that sets no
   * parameters, or undefined if there is none.
   */
  readonly configuration: string | undefined;
  /** How `synod check` examines the model: by exhaustive search or by random runs. */
  readonly method: "search" | "runs";
  /** Whether the user has set any parameters. */
  readonly hasSettings: boolean;
  /** The configurations that a plain `synod check` expects to pass, by their method. */
  readonly job: Readonly<Record<JobPart["method"], readonly string[]>>;
  /** The numbers of all configurations, including planted bugs and those that a plain check skips. */
  readonly configurations: Readonly<Record<JobPart["method"], number>>;
  /**
   * Set if the model is one of several configurations without a planted bug. A call that matches no configuration
   * belongs to no job, and never has this flag.
   */
  readonly hasAlternatives?: true;
  /** Set if it is enough that one of those alternatives runs a step. A planted bug must answer its own question. */
  readonly sharesSteps?: true;
}

/** Describes the configuration `current`, which is undefined for a direct call of the model. */
export function createJobPart(
  allConfigurations: readonly Configuration[],
  current: Configuration | undefined,
  overrides: ParameterValues,
): JobPart {
  // The routine configurations are the job: those that a plain `synod check` runs and expects to pass.
  const routine = allConfigurations.filter(isRoutine);
  const simulated = allConfigurations.filter(({ simulateOnly }) => simulateOnly);
  const configuration = (current ?? routine.find(hasDefaults))?.name;
  const hasSettings = hasKeys(overrides);
  // A direct call without parameters counts as the configuration that sets none.
  const isConfiguration = current !== undefined || (configuration !== undefined && !hasSettings);
  const hasAlternatives = isConfiguration && allConfigurations.filter(({ expect }) => expect === undefined).length > 1;
  return {
    configuration,
    method: current?.runs === undefined || isPinned(current, overrides) ? "search" : "runs",
    hasSettings,
    job: {
      search: listNames(routine.filter(({ runs }) => runs === undefined)),
      runs: listNames(routine.filter(({ runs }) => runs !== undefined)),
    },
    configurations: { search: allConfigurations.length - simulated.length, runs: simulated.length },
    ...(hasAlternatives && { hasAlternatives }),
    ...(hasAlternatives && current?.expect === undefined && { sharesSteps: true }),
  };
}

/** Returns whether a configuration is a search with the default parameters. */
const hasDefaults = ({ set = {}, runs }: Configuration): boolean => runs === undefined && !hasKeys(set);

/** Returns whether a configuration draws parameters, but all of them are set. */
export function isPinned({ draw = {} }: Pick<Configuration, "draw">, overrides: ParameterValues): boolean {
  const drawn = Object.keys(draw);
  return drawn.length > 0 && drawn.every((name) => Object.hasOwn(overrides, name));
}
