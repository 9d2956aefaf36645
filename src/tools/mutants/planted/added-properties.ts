/**
 * Evaluates the properties that `synod mutants --with` adds to a model: whether they hold in its sound configurations,
 * which planted bugs they catch, and how much earlier than the model's own properties. A *trial* is the search of one
 * configuration with the added properties.
 */

import { findByName, includesName, listNames, sortBy } from "../../../base/lists.ts";
import { quoteForShell } from "../../../base/shell.ts";
import { addResultWarnings, listLabelledWarnings } from "../../../modelling/define/accepted-warnings.ts";
import { type Checkable, listAddedProperties } from "../../../modelling/define/model.ts";
import { reproduces } from "../../../modelling/trace/reproduces.ts";
import { isPartial } from "../../../search/analysis/conclusion.ts";
import type { CheckResult } from "../../../search/analysis/result.ts";
import type { PropertyResult } from "../../../verdict/result.ts";

/** What the search of one configuration showed about the added properties. */
export interface AddedPropertyTrial {
  /** The command-line arguments that select the configuration. */
  readonly words: string;
  /** Whether the search skipped states by design, as when it starts from a stage or a prepared state. */
  readonly isPartial: boolean;
  readonly findings: readonly TrialFinding[];
  readonly warnings: readonly string[];
}

export interface TrialFinding {
  readonly property: string;
  readonly isWitness?: true;
  /** A property is `wrong` if it fails without a bug. A witness is `held` if it is reached, and `vacuous` if not. */
  readonly status: "held" | "vacuous" | "unknown" | "caught" | "wrong";
  /** The length and the message of the counterexample, if there is one. */
  readonly steps?: number;
  readonly message?: string;
}

/**
 * Extracts the findings about the added properties from a search. `words` are the arguments that select its
 * configuration.
 */
export function buildTrial(model: Checkable, words: string, result: CheckResult): AddedPropertyTrial {
  const isAdded = ({ name }: { readonly name: string }) => includesName(listAddedProperties(model), name);
  const { inconclusive } = result;
  const unmet = inconclusive?.kind === "vacuous" ? inconclusive.witnesses : [];
  // Whether a witness is reached with a planted bug is irrelevant.
  const addedWitnesses = model.expect === undefined ? result.witnesses.filter(isAdded) : [];
  const witnesses = addedWitnesses.map(({ name, reached }): TrialFinding => {
    const statusIfMissed = unmet.includes(name) ? "vacuous" : "unknown";
    return { property: name, isWitness: true, status: reached ? "held" : statusIfMissed };
  });
  const findings = [...result.properties.filter(isAdded).map((each) => toTrialFinding(model, each)), ...witnesses];
  // A tentative warning (`doubts`) says that something never happens, which another configuration could refute. None is
  // checked here, so they are reported.
  const tentativeWarnings = (result.basis?.doubts ?? []).flatMap(({ warning, isFatal }) => (isFatal ? [] : warning));
  const warnings = listLabelledWarnings(addResultWarnings(result, tentativeWarnings, model.acceptWarnings));
  return { words, isPartial: isPartial(result), findings, warnings };
}

function toTrialFinding(model: Checkable, result: PropertyResult): TrialFinding {
  const { name, status, isEmpty, saysNothing, counterexample } = result;
  if (isEmpty || saysNothing !== undefined) return { property: name, status: "vacuous" };
  if (counterexample === undefined) return { property: name, status: status === "held" ? "held" : "unknown" };
  // A property that is too strong would seem to catch every bug. So its counterexample is replayed on the model without
  // the bug. If it fails there too, the property is wrong.
  const sound = model.sound?.();
  const inSound = sound && findByName(sound.properties, name);
  const failsWithoutBug =
    sound !== undefined && inSound !== undefined && reproduces(sound.system, [inSound], counterexample);
  const isWrong = model.expect === undefined || failsWithoutBug;
  const { steps, evidence } = counterexample;
  return { property: name, status: isWrong ? "wrong" : "caught", steps: steps.length, message: evidence.message };
}

/** A violated property and the length of its shortest counterexample. */
export type Kill = { readonly property: string; readonly steps: number };

/** A configuration that was searched, with the violations of all properties in order of length. */
export interface TriedConfiguration {
  readonly name: string;
  readonly isSound: boolean;
  readonly kills: readonly Kill[];
  readonly trial: AddedPropertyTrial;
}

export type AddedPropertySummary = ReturnType<typeof summariseProperty>;

/** Returns a summary for each added property. */
export function summariseAddedProperties(all: readonly TriedConfiguration[]): AddedPropertySummary[] {
  const names = new Set(all.flatMap(({ trial }) => trial.findings.map(({ property }) => property)));
  return [...names].map((name) => summariseProperty(name, all));
}

/** Returns whether a property holds nowhere, is undecided somewhere, or is a witness that is missed somewhere. */
export function isInconclusive({ isWitness, holds, vacuous, unchecked }: AddedPropertySummary): boolean {
  return holds.length === 0 || unchecked.length > 0 || (isWitness && vacuous.length > 0);
}

function summariseProperty(property: string, all: readonly TriedConfiguration[]) {
  const propertyFindings = all.flatMap((tried) =>
    tried.trial.findings.filter((each) => each.property === property).map((finding) => ({ ...tried, ...finding })),
  );
  const filterByStatus = (...statuses: readonly TrialFinding["status"][]) =>
    propertyFindings.filter(({ status }) => statuses.includes(status));
  const listSoundNames = (some: typeof propertyFindings) => listNames(some.filter(({ isSound }) => isSound));

  const missed = filterByStatus("held", "vacuous", "unknown").filter(({ isSound }) => !isSound);
  return {
    property,
    isWitness: propertyFindings.some(({ isWitness }) => isWitness),
    /** The names of the sound configurations in which the property holds. The next three fields list sound ones too. */
    holds: listSoundNames(filterByStatus("held")),
    partial: listSoundNames(filterByStatus("held").filter(({ trial, isWitness }) => trial.isPartial && !isWitness)),
    vacuous: listSoundNames(filterByStatus("vacuous")),
    unchecked: listSoundNames(filterByStatus("unknown")),
    violations: sortBy(filterByStatus("wrong"), ({ steps }) => steps ?? 0).map(
      ({ name, steps = 0, message = "", trial, isSound }) => ({
        name,
        steps,
        message,
        command: `synod check ${trial.words} --property ${quoteForShell(property)}`,
        hasBug: !isSound,
      }),
    ),
    /**
     * The planted bugs that the property catches. `existing` is the earliest violation of one of the model's own
     * properties.
     */
    catches: filterByStatus("caught").map(({ name, steps = 0, kills, trial }) => {
      const existing = kills.find((kill) => !trial.findings.some((each) => each.property === kill.property));
      return { name, steps, ...(existing && { existing }) };
    }),
    /** The planted bugs that it does not catch, and those whose search stopped before that was known. */
    misses: listNames(missed.filter(({ status }) => status !== "unknown")),
    undecided: listNames(missed.filter(({ status }) => status === "unknown")),
  };
}
