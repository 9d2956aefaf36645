/**
 * Diagnoses state explosion in a search that did not finish. It finds the part of the state that took the most values
 * and suggests ways to shrink the state space. A growing field or array takes priority over a node that merely has many
 * states. For a search that was slow, it also finds the property that took the longest.
 */

import { countOccurrences } from "../../base/counts.ts";
import { findByName, includesName, listNames, sortByDescending } from "../../base/lists.ts";
import { formatCount } from "../../base/numbers.ts";
import { roleOf } from "../../modelling/define/event.ts";
import type { Inbox } from "../../modelling/define/network.ts";
import {
  type Component,
  findZoneComponent,
  hasNodes,
  type ModelBound,
  type System,
} from "../../modelling/define/system.ts";
import { isRecord } from "../../modelling/define/views.ts";
import { toExactText } from "../../modelling/values/entry-order.ts";
import { isComposite, listKeys, listMembers } from "../../modelling/values/parts.ts";
import { canonicalText, type Value } from "../../modelling/values/value.ts";
import type { PropertyEvaluator } from "../engine/evaluation/evaluator.ts";
import { InboxDomain } from "../engine/inboxes.ts";
import type { InternedDomain } from "../engine/interner.ts";
import type { ExpansionStatistics, StateSpace } from "../engine/state-space.ts";
import { getSize } from "./field-paths.ts";
import type { Growth, SearchTimings, SlowProperty } from "./result.ts";

/** The minimum number of distinct values worth reporting: for a field, and for a whole node, inbox or variable. */
const NOTABLE_VALUES = 32;
const MANY_VALUES = 100;
/** How many of an inbox's most recent values are sampled when counting messages. */
const SAMPLED_INBOXES = 100;
/** The minimum number of value combinations read by actions that is worth reporting. */
const NOTABLE_BLOCKS = 1_000;
/** The maximum number of suggestions. */
const MAX_SUGGESTIONS = 4;
/** How long a search runs, in seconds, before growth is first reported. */
const FIRST_REPORT_SECONDS = 30;

/** How to shrink each kind of internal component. */
const INTERNAL_ADVICE: Readonly<Record<NonNullable<Component["internal"]>, string>> = {
  zone: "run fewer timers at once: enable a timer only while it can have an effect",
  disk: "call sync() sooner, or write fewer values between two syncs",
  "cut links": "list fewer nodes in `only` of the partition budget",
  "stopped nodes": "list fewer nodes in `only` of the stop budget",
  "reported stops": "list fewer nodes in `only` of the stop budget",
  connections: "keep fewer messages in flight",
  pause: "run fewer timers on the nodes that may pause",
};
const NO_DELAY = "remove `delay` unless a property depends on it: it gives each message in flight a clock";
const WITH_DELAY =
  "if the real network has a longest delay, set `time.delay` to it; slower messages are then not checked";
const FEWER_EVENTS = "use fewer nodes or smaller parameters, so that the nodes record fewer distinct events";

/** The advice for nodes that wrap an object. The user can neither store less in them nor change their messages. */
const FEWER_EDITS =
  "let the objects take fewer steps or choose from fewer options, and leave longer runs to `synod simulate`";

type GrowthCandidate = Omit<Growth, "advice">;

/** Finds the part of the state that took the most values, or returns undefined if none stands out. */
export function diagnoseGrowth<State>(space: StateSpace<State>): Growth | undefined {
  const { system, listSeenValues } = space;
  const { components } = system;
  const findLargest = (listCandidates: (component: Component, domain: InternedDomain) => readonly GrowthCandidate[]) =>
    components
      .flatMap((component, at) => listCandidates(component, space.domains[at] as InternedDomain))
      .sort((a, b) => b.count - a.count)[0];
  const order = findOrderGrowth(space);
  // The user can neither see nor change what a hidden observer stores, so it is the last resort, and has no fields.
  const found =
    findLargest((each, domain) => (each.isHidden ? [] : measureFields(each, domain))) ??
    findLargest((each, domain) => (each.isHidden ? [] : measureComponent(each, domain))) ??
    findLargest(measureComponent) ??
    findLargest(({ name }, { size }) =>
      name === order?.component ? [{ component: name, took: "values", count: size }] : [],
    );
  if (found === undefined) return undefined;
  const at = components.findIndex(({ name }) => name === found.component);
  const isInbox = components[at]?.inboxOf !== undefined;
  const message = isInbox ? findCommonestMessage(listSeenValues(at) as readonly Inbox[]) : undefined;
  const growth = { ...found, ...(message !== undefined && { message }) };
  const advice = listSuggestions(space, growth, at);
  // A field that grows by itself matters more. Its values were counted without regard to order.
  const position = growth.field === undefined && growth.took === "values" ? 0 : 1;
  if (order) advice.splice(position, 0, `if the order of ${order.field} does not matter, add it to \`unordered\``);
  return { ...growth, advice: advice.slice(0, MAX_SUGGESTIONS) };
}

/** Returns the ways to shrink the state space, most promising first. `at` is the index of the growing component. */
function listSuggestions<State>(space: StateSpace<State>, growth: GrowthCandidate, at: number): string[] {
  const { system, listSeenValues, expansionStatistics } = space;
  const { components } = system;

  const internal = components[at]?.internal;
  const suggestShrinking = () => {
    if (internal !== undefined) return INTERNAL_ADVICE[internal];
    if (components[at]?.isHidden) return FEWER_EVENTS;
    const wrapsObject = system.confirmation?.roles.includes(roleOf(components[at]?.inboxOf ?? growth.component));
    if (wrapsObject) return FEWER_EDITS;
    return hasNodes(system)
      ? suggestForNodes(growth, components, listSeenValues(at).at(-1))
      : suggestForVariables(growth);
  };
  const timeouts =
    hasNodes(system) && hasEndlessTimers(space) ? "limit timeouts, as in faults: { timeout: 2 }" : undefined;
  const lacksDelay = system.assumptions !== undefined && system.assumptions.delay === undefined;
  const advice = [
    // A report may show only the first suggestion, and a timer without a budget is the likeliest to fill an inbox.
    ...(growth.message === undefined
      ? [suggestShrinking(), timeouts]
      : [lacksDelay ? WITH_DELAY : timeouts, suggestShrinking()]),
    ...(internal === "zone" && system.assumptions?.delay !== undefined ? [NO_DELAY] : []),
    suggestBounds("lower a bound", system, (isBudget, limit) => !isBudget && Number(limit) > 1),
    hasNodes(system)
      ? // Each unit of a budget multiplies the states.
        suggestBounds("allow fewer faults", system, (isBudget, limit) => isBudget && limit !== 0)
      : suggestFewerReads(system, expansionStatistics.busiest),
  ];
  return advice.filter((each) => each !== undefined);
}

/** Returns whether timers have fired without a timeout budget. A system with time cannot have that budget. */
function hasEndlessTimers({ stepCoverage, system }: StateSpace<unknown>): boolean {
  return (
    findZoneComponent(system) < 0 &&
    stepCoverage.steps.some(({ sort }) => sort.startsWith("timeout ")) &&
    !includesName(system.bounds, "timeout budget")
  );
}

/** Decides when a long search gives advice, which is each time that the elapsed time has doubled. */
export class AdviceSchedule {
  private due = FIRST_REPORT_SECONDS;

  isDue(seconds: number): boolean {
    if (seconds < this.due) return false;
    this.due = 2 * seconds;
    return true;
  }
}

/** Returns the most common message type. */
function findCommonestMessage(inboxes: readonly Inbox[]): string | undefined {
  const types = inboxes
    .slice(-SAMPLED_INBOXES)
    .flat()
    .map(({ message }) => message.type);
  return [...countOccurrences(types)].sort(([, a], [, b]) => b - a)[0]?.[0];
}

/** Returns a component as a whole if it took many distinct values. */
function measureComponent({ name }: Component, { size: count }: InternedDomain): GrowthCandidate[] {
  return count < MANY_VALUES ? [] : [{ component: name, took: "values", count }];
}

/** Returns the fields of a component that took many distinct values or, for collections, many distinct lengths. */
function measureFields({ name }: Component, domain: InternedDomain): GrowthCandidate[] {
  if (domain instanceof InboxDomain) {
    const count = domain.distinctLengths;
    return count < NOTABLE_VALUES ? [] : [{ component: name, took: "lengths", count }];
  }
  const values = domain.examples;
  if (values.length < NOTABLE_VALUES) return [];
  // The values that each field has taken. A component that is not an object counts as one field without a name.
  const fields = new Map<string | undefined, Value[]>();
  for (const value of values)
    for (const [field, part] of isRecord(value) ? Object.entries(value) : [[undefined, value] as const])
      fields.getOrInsert(field, []).push(part);
  const isString = ([first]: readonly Value[]) => typeof first === "string";
  // Collections are normally measured by their lengths. But a string with many values, such as a document, is often
  // derived from a short array with even more. Beside such a string, count their values, so that the array is blamed.
  const hasRichString = fields.values().some((parts) => isString(parts) && new Set(parts).size >= NOTABLE_VALUES);
  return [...fields].flatMap(([field, parts]) => {
    const isCollection = lengthOf(parts[0]) !== undefined;
    const took = isCollection && !hasRichString ? "lengths" : "values";
    const toKey = (part: Value) => (took === "lengths" ? (lengthOf(part) ?? part) : canonicalText(part));
    const count = countDistinct(parts, toKey);
    return count < NOTABLE_VALUES ? [] : [{ component: name, ...(field !== undefined && { field }), took, count }];
  });
}

/** Returns the length of a collection. */
function lengthOf(value: Value): number | undefined {
  return isRecord(value) ? Object.keys(value).length : getSize(value);
}

function suggestForNodes(
  { component: name, field, took, message }: GrowthCandidate,
  components: readonly Component[],
  last: Value,
): string {
  if (message !== undefined) return `send ${message} only when it can still have an effect`;
  const isNode = components.some(({ inboxOf }) => inboxOf === name);
  if (!isNode) return `store less in ${name}: keep only what properties read`;
  if (field === undefined) return `reset the fields that ${name} no longer needs`;
  const value = isRecord(last) ? last[field] : undefined;
  if (took === "lengths" || lengthOf(value) !== undefined)
    return `store less in ${field}: drop entries that are no longer needed`;
  return typeof value === "number"
    ? `give ${field} a bound, and call reached("${field}") when a handler hits it`
    : `reset ${field} when it is no longer needed`;
}

function suggestForVariables({ component, field, took }: GrowthCandidate): string {
  if (field !== undefined) return `store less in ${field}: reset it when it is no longer needed`;
  const otherwise = took === "lengths" ? ", or use a Set if the order does not matter" : "";
  return `limit ${component} with a state constraint${otherwise}`;
}

/** Appends the limits of the selected bounds to the advice `what`. Returns undefined if `isMeant` selects none. */
function suggestBounds(
  what: string,
  { bounds, components }: System<unknown>,
  isMeant: (isBudget: boolean, limit: ModelBound["limit"]) => boolean,
): string | undefined {
  const budgets = listNames(components.filter(({ isBudget }) => isBudget));
  const texts = bounds.flatMap(({ name, limit, isImplicit }) =>
    !isImplicit && isMeant(budgets.includes(name), limit) ? [`${name} is ${limit}`] : [],
  );
  return texts.length === 0 ? undefined : `${what}: ${texts.join(", ")}`;
}

/** Suggests splitting up actions, since their steps are computed once per combination of the values that they read. */
function suggestFewerReads(
  { groups }: System<unknown>,
  { group, blocks }: ExpansionStatistics["busiest"],
): string | undefined {
  const reads = findByName(groups, group)?.reads ?? [];
  if (reads.length < 2 || blocks < NOTABLE_BLOCKS) return undefined;
  return `split the actions that read ${group.replaceAll(" × ", " and ")}: they ran for ${formatCount(blocks)} combinations of values`;
}

/** The shortest evaluation time of a property that is worth reporting. */
const NOTICEABLE_SECONDS = 0.1;
/** The duration from which a search counts as slow. */
export const SLOW_SEARCH_SECONDS = 30;

/** Returns the slowest property and, if the search took `seconds` and was slow, the largest part of the state. */
export function diagnoseSlowness<State>(
  space: StateSpace<State>,
  evaluator: PropertyEvaluator<State>,
  seconds: number,
): Pick<SearchTimings, "slowest" | "properties" | "largest"> {
  const slowest = findSlowestProperty(space, evaluator);
  const properties = evaluator.properties.reduce((sum, { elapsed }) => sum + elapsed / 1000, 0);
  const largest = seconds < SLOW_SEARCH_SECONDS ? undefined : diagnoseGrowth(space);
  return { ...(slowest && { slowest, properties }), ...(largest && { largest }) };
}

function findSlowestProperty<State>(
  { projections }: StateSpace<State>,
  { properties }: PropertyEvaluator<State>,
): SlowProperty | undefined {
  const [slowest] = sortByDescending(properties, ({ elapsed }) => elapsed);
  if (slowest === undefined || slowest.elapsed / 1000 < NOTICEABLE_SECONDS) return undefined;
  const domains = [...slowest.reads].map((place) => projections.places[place]!.domain);
  const [largest] = domains.sort((a, b) => b.size - a.size);
  return {
    property: slowest.property.name,
    seconds: slowest.elapsed / 1000,
    ...(largest && { reads: { name: largest.name, values: largest.size } }),
  };
}

/** How many of the first values of a component are examined. A breadth-first search finds their orders together. */
const SAMPLED_VALUES = 2_000;
/** Order is worth mentioning once it multiplies the values of a component by this much. */
const NOTABLE_FACTOR = 1.5;

/** Returns the component that order multiplies the most, if any, and the field that contributes the most. */
function findOrderGrowth({ system, domains }: StateSpace<unknown>): Pick<Growth, "component" | "field"> | undefined {
  const candidates = system.components.flatMap(({ name, keepsOrder, internal }, at) => {
    if (!keepsOrder || internal !== undefined) return [];
    const values = domains[at]!.examples.slice(0, SAMPLED_VALUES);
    const factor = countDistinct(values, toExactText) / countDistinct(values, canonicalText);
    return factor >= NOTABLE_FACTOR ? [{ name, values, factor }] : [];
  });
  const [worst] = sortByDescending(candidates, ({ factor }) => factor);
  const field = worst && findReorderedField(worst.values);
  return worst && field !== undefined ? { component: worst.name, field } : undefined;
}

const countDistinct = <Item>(items: readonly Item[], toKey: (item: Item) => unknown) =>
  new Set(items.map((item) => toKey(item))).size;

function findReorderedField(values: readonly Value[]): string | undefined {
  /** The keys of each value that a field has had. */
  const keysByField = new Map<string, Value[][]>();
  // The loop also visits the parts that it adds.
  const parts = new Set(values);
  for (const part of parts) {
    for (const member of listMembers(part)) if (isComposite(member)) parts.add(member);
    for (const [name, field] of isRecord(part) ? Object.entries(part) : [])
      if (isComposite(field) && !Array.isArray(field)) keysByField.getOrInsert(name, []).push(listKeys(field));
  }
  const fields = [...keysByField].map(([name, all]) => ({
    name,
    extraOrders: countDistinct(all, canonicalText) - countDistinct(all, (keys) => canonicalText(new Set(keys))),
  }));
  return sortByDescending(fields, ({ extraOrders }) => extraOrders).find(({ extraOrders }) => extraOrders > 0)?.name;
}
