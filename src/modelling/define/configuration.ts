/** A configuration gives a name to some parameter values, and says how to check them. */

import type { Draw } from "./draws.ts";
import type { Parameters, Values } from "./parameters.ts";

/**
 * Declares that a check is expected to find a violation instead of passing. If the planted bug is enabled by a
 * parameter whose value equals the configuration's name, reports also show the step that the bug changes.
 */
export interface Expectation {
  /** The name of the property that must be violated. */
  readonly violates: string;
}

/**
 * One *stage* of a staged search: a restriction of the configuration, and the witness that ends it unless it is last.
 */
export interface Stage<P extends Parameters = Parameters> {
  readonly reach?: string;
  /** Parameter overrides. They may only restrict: every run of the stage must also be a run of the configuration. */
  readonly set?: Partial<Values<P>>;
}

/** A named set of parameter values with which to check a model, and the expected outcome. */
export interface Configuration<P extends Parameters = Parameters> {
  /** Appended to the model name, as in `basic-paxos/duel`. The default configuration has an empty name. */
  readonly name: string;
  readonly about: string;
  readonly set?: Partial<Values<P>>;
  /**
   * The parameters that random runs draw, each from an array or from a range such as `{ min: 3, max: 5 }`, of at most
   * 1,000 values. A value that is listed twice is twice as likely. A failure shrinks towards lower numbers, `false`,
   * and earlier strings, but only within these values. It implies `simulateOnly`.
   */
  readonly draw?: Draw<P>;
  /** Returns whether a combination may be drawn. It gets the values of all parameters. */
  where?(values: Values<P>): boolean;
  /**
   * The number of batches of random runs that `synod check` makes instead of a search. A batch has up to about 30,000
   * steps, which is usually a hundred runs or more, and draws the parameters several times. It implies `simulateOnly`.
   *
   * Only the limits on time and memory apply to these runs. `--engine` skips such a configuration, or
   * search it if it is named. It is also searched if `--set` fixes all of its drawn parameters.
   */
  readonly runs?: number;
  /**
   * The maximum number of steps in each of those runs, and in those of `simulate` and `schedules`. Defaults to 300, and
   * to thousands in the simulator.
   */
  readonly depth?: number;
  readonly expect?: Expectation;
  /**
   * Actions that this configuration must run itself. By default, it is enough that any configuration runs an action.
   * With an overridden parameter, no listed action is required, provided that a plain `synod check` expects this
   * configuration to pass. With `draw`, one draw that runs the action is enough.
   */
  readonly exercises?: readonly string[];
  /** Marks a control: a harmless change to the protocol. If it violates a property, the property is wrong. */
  readonly control?: boolean;
  /**
   * Splits a search that is too deep into stages. Each starts at its predecessor's *landmark*: the state in which that
   * stage reached its witness. Unused fault budget carries over, and counterexamples are complete runs of the
   * configuration. A pass covers only the states from the last landmark onward, and is reported as "held from" it.
   */
  readonly stages?: readonly Stage<P>[];
  /** Marks a configuration as too large for routine checks. It runs only with `--full` or when named explicitly. */
  readonly full?: boolean;
  /**
   * Marks a configuration as too large for any search. `synod simulate` runs it like any other, but the other commands
   * skip it, even with `--full`, unless it is named explicitly or has `runs`.
   */
  readonly simulateOnly?: boolean;
  /** Likely mistakes in this configuration, one sentence each, from a function that has generated it. */
  readonly warnings?: readonly string[];
}

/** Returns the full name of a configuration, such as `basic-paxos/duel`. */
export const formatConfigurationName = (model: string, configuration: string): string =>
  configuration === "" ? model : `${model}/${configuration}`;

/** Strips the configuration from a model name. */
export const stripConfiguration = (name: string): string => name.split("/")[0] ?? name;
