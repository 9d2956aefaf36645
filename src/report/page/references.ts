/**
 * Links phrases in a violation's message (its evidence), such as `server 0` or `epoch 1`, to steps, so that the user
 * can click them on the page of the run. The message is free text, and a wrong link is worse than none, so a phrase is
 * linked only in these cases:
 * - It cites a step, as in `step 4`.
 * - It names a node, and is linked to the last step that changed what the property reads of that node.
 * - It names a value, and exactly one step added that value to the state that the property reads.
 */
import type { Property } from "../../modelling/define/property.ts";
import { listComponentOwners, type System } from "../../modelling/define/system.ts";
import { isRecord } from "../../modelling/define/views.ts";
import { showValue } from "../../modelling/trace/describe.ts";
import { STEP_REFERENCE } from "../../modelling/trace/earlier-steps.ts";
import { type ComponentRead, collectPropertyReads } from "../../modelling/trace/reads.ts";
import type { Replay } from "../../modelling/trace/replay.ts";
import type { HistoryDescriber } from "../../modelling/trace/step-history.ts";
import { sameValue, type Value } from "../../modelling/values/value.ts";
import type { EvidencePhrase } from "./run-page-data.ts";

/**
 * Matches a word followed by a number, or a word containing a digit. Matches are anchored to the start of a word to
 * keep the running time linear.
 */
const NUMBERED = /(?<![\p{L}_-])[\p{L}_-]+ \d+(?![\p{L}\d])|(?<![\p{L}#@/_.-])[\p{L}#@/_.-]*\d[\p{L}\d#@/_.-]*/gu;

/** A part of the state that the property reads. */
interface EvidenceSource {
  /** The node that it belongs to, if any. */
  readonly node: string | undefined;
  /** Its name and value in the initial state and after each step that changes it. */
  readonly versions: readonly { readonly step: number; readonly text: string }[];
}

/** Splits a message into phrases, some of which have a step. `run` must have been through `addStepHistories`. */
export function linkEvidencePhrases<State>(
  message: string,
  system: System<State>,
  property: Property<State> | undefined,
  run: Replay,
  history: HistoryDescriber<State>,
): EvidencePhrase[] {
  const matches = [...message.matchAll(NUMBERED)];
  // The evidence of a refinement is about the abstract state, so the model's own state is no source for it.
  const isAboutModel = matches.length > 0 && history.getAbstractState(run.states[0] ?? []) === undefined;
  const places = isAboutModel ? collectPropertyReads(system, property, run.states) : [];
  const sources = places.map((place) => buildEvidenceSource(system, place, run, history));
  // A hidden observer may store the message itself, so that every phrase would seem to come from the last step.
  const readsHidden = history.observersRead.some(history.isHidden);
  const stepCitations = [...message.matchAll(STEP_REFERENCE)];
  const nodes = listComponentOwners(system);
  // Returns the step for the phrase at `index` in the message, or 0 if it gets no link.
  const findStep = (words: string, index: number) => {
    const isInCitation = stepCitations.some((each) => each.index < index && index < each.index + each[0].length);
    if (isInCitation) {
      const step = Number(words.slice("step ".length));
      return step <= run.steps.length ? step : 0;
    }
    if (readsHidden) return 0;
    if (!nodes.includes(words)) return findProducingStep(words, sources, run);
    // The phrase names a node. If the message names it twice, or the property reads a history, it may be about
    // something that the node did earlier, and gets no link.
    const isCurrent = history.observersRead.length === 0 && countMentions(message, words) === 1;
    if (!isCurrent) return 0;
    const nodeSources = sources.filter(({ node }) => node === words);
    return Math.max(0, ...nodeSources.map(({ versions }) => versions.at(-1)?.step ?? 0));
  };
  const phrases: EvidencePhrase[] = [];
  let end = 0;
  for (const { 0: text, index } of matches) {
    const step = findStep(text, index);
    if (step === 0) continue;
    if (index > end) phrases.push({ text: message.slice(end, index) });
    phrases.push({ text, step });
    end = index + text.length;
  }
  return end < message.length ? [...phrases, { text: message.slice(end) }] : phrases;
}

/** Collects the values that one part of the state takes during the run, as text. */
function buildEvidenceSource<State>(
  system: System<State>,
  place: ComponentRead,
  { states }: Replay,
  history: HistoryDescriber<State>,
): EvidenceSource {
  // A projection is the part of a component that the property reads: one field, or a value derived from it.
  const { component, projection } = place;
  const name = projection?.field ?? system.components[component]?.name;
  const readValue = (step: number): Value => {
    const whole = states[step]?.[component];
    if (projection?.field !== undefined && isRecord(whole)) return whole[projection.field];
    return projection === undefined || projection.isDerived ? whole : projection.of(whole);
  };
  const isChange = (step: number) =>
    states[step]?.[component] !== states[step - 1]?.[component] && !sameValue(readValue(step), readValue(step - 1));
  const versions = [...states.keys()]
    .filter((step) => step === 0 || isChange(step))
    .map((step) => ({ step, text: `${name} ${showValue(history.toDisplayValue(readValue(step)))}` }));
  return { node: listComponentOwners(system)[component], versions };
}

/**
 * Returns the only step that adds a value to the sources, or that records it for them. Returns 0 if there are several
 * such steps or none, or if the value is there from the start.
 */
function findProducingStep(words: string, sources: readonly EvidenceSource[], { steps }: Replay): number {
  // A bare number may mean anything.
  if (/^[\d.-]+$/.test(words)) return 0;
  // The steps after which a source mentions the value more often than before.
  const storing = sources.flatMap(({ versions }) => {
    const counts = versions.map(({ text }) => countMentions(text, words));
    return versions.filter((_, at) => (counts[at] ?? 0) > (counts[at - 1] ?? 0)).map(({ step }) => step);
  });
  // The steps that record an event that mentions the value, and that the property reads.
  const recording = steps.flatMap(({ history }, at) => {
    const events = history?.recorded.filter((text) => history.read.includes(text)) ?? [];
    return events.some((text) => countMentions(text, words) > 0) ? [at + 1] : [];
  });
  const [only = 0, ...others] = new Set([...storing, ...recording]);
  return others.length === 0 ? only : 0;
}

/** Counts the occurrences of a phrase in a text. `epoch 1` does not occur in `epoch 10`, nor in `epoch 1.5`. */
function countMentions(text: string, phrase: string): number {
  let mentions = 0;
  for (let at = text.indexOf(phrase); at >= 0 && phrase !== ""; at = text.indexOf(phrase, at + 1)) {
    const end = at + phrase.length;
    const isPart = /[\p{L}\d]/u.test(text[at - 1] ?? "") || /^(?:[\p{L}\d]|[.#]\d)/u.test(text.slice(end, end + 2));
    if (!isPart) mentions++;
  }
  return mentions;
}
