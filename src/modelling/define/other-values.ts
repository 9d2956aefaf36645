/**
 * Finds out what a model would be like with other parameter values, by calling its `build` on trial. model.ts uses this
 * to explain skipped properties (applicability.ts): for example, whether a property is skipped only because the user
 * has overridden a parameter.
 */
import { type ApplicabilityContext, type BoundRestrictions, findPropertySkipReason } from "./applicability.ts";
import type { Configuration } from "./configuration.ts";
import { tryUnrecorded } from "./created-properties.ts";
import { type Parameters, type ParameterValues, resolveParameters } from "./parameters.ts";

interface TrialDefinition {
  readonly name: string;
  readonly parameters: Parameters;
  readonly configurations: readonly Configuration[];
  build(values: never): BoundRestrictions;
}

export class OtherValuesProbe {
  private readonly model: TrialDefinition;
  private readonly restrictionsCache = new Map<string, BoundRestrictions>();

  constructor(model: TrialDefinition) {
    this.model = model;
  }

  /** Returns the values of each configuration. A drawn parameter has its default. */
  readonly listConfigurationValues = (): ParameterValues[] =>
    this.model.configurations.map((each) => this.resolveValues(each));

  /** Returns the parts of the protocol that any configuration replaces with an ideal version (`idealises`). */
  readonly listIdealisedParts = (): string[] =>
    this.listConfigurationValues().flatMap((values) => this.computeRestrictions(values).idealises ?? []);

  /**
   * Returns a test for whether a property would apply without the user's overrides, or undefined if there are none.
   * `values` include the overrides. `current` is undefined for a direct call of the model.
   */
  createTestWithoutOverrides(
    values: ParameterValues,
    overrides: ParameterValues,
    current?: Configuration,
  ): ApplicabilityContext["appliesWithoutOverrides"] {
    const names = Object.keys(overrides);
    if (names.length === 0) return undefined;
    // Fixing a randomly drawn parameter leaves out its other values, with which the property may well apply.
    if (names.some((name) => current?.draw?.[name] !== undefined)) return () => true;
    const originalValues = Object.entries(this.resolveValues(current)).filter(([name]) => names.includes(name));
    const parameters = { ...values, ...Object.fromEntries(originalValues) };
    return (property) =>
      findPropertySkipReason(property, { parameters, ...this.computeRestrictions(parameters) }) === undefined;
  }

  private resolveValues(configuration: Configuration | undefined): ParameterValues {
    return resolveParameters(this.model.name, this.model.parameters, { ...configuration?.set } as ParameterValues);
  }

  /** Builds the model with the given values, and returns what its bounds rule out. */
  private computeRestrictions(values: ParameterValues): BoundRestrictions {
    return this.restrictionsCache.getOrInsertComputed(JSON.stringify(values), () => {
      const { cannotProgress, idealises } = tryUnrecorded(() => this.model.build(values as never)) ?? {};
      return { cannotProgress, idealises };
    });
  }
}
