/**
 * Symmetry reduction for trace validation. States that differ only by a permutation of nodes that the log never
 * mentions are visited once. The symmetry is verified rather than assumed: every step the search considers is executed
 * under each assignment of the names its handler can see, and must produce the correspondingly renamed result. If it
 * does not, the reduction is abandoned.
 *
 * A large Set of names can be verified if the handler uses only `size`, `has`, `add` and `delete`. There is no
 * reduction for transition systems, for models with observers, calls or `toSelf`, or if `tells` reads `before`.
 *
 * The engine's symmetry does not serve here: it has a table entry for every permutation, and a log may have many nodes.
 */
import {
  type AnyNodeDefinition,
  canonicalText,
  createFilterForEvent,
  type EnabledTransition,
  EVENT_KINDS,
  type Event,
  freeze,
  getInitialValues,
  type Inbox,
  listEnabledSteps,
  type MessageFault,
  NODE_FAULTS,
  roleOf,
  type StateVector,
  type System,
  sameValue,
  type Value,
} from "../internal.ts";
import type { Limits } from "./limits.ts";
import type { Lines } from "./lines.ts";
import { isPartial } from "./matching.ts";
import { keepsSetsOpaque, setsIn } from "./opaque-sets.ts";
import { namesIn, type Renaming, renamed, renamedState, renaming } from "./renaming.ts";
import type { Wanted } from "./steps.ts";

type NodeEvent = Exclude<Event, { kind: "action" }>;

const MESSAGE_FAULTS = Object.entries(EVENT_KINDS).flatMap(([kind, { target }]) =>
  target === "message" ? (kind as MessageFault) : [],
);

/** The maximum number of name assignments under which one step is executed. */
const MOST_ASSIGNMENTS = 1000;

/** Returns the symmetry of the largest role whose nodes may be interchangeable, if there is one. */
export function symmetryOf<State, Line>(system: System<State>, lines: Lines<State, Line>, limits: Limits) {
  const { components } = system;
  const nodes = components.filter(({ definition }) => definition !== undefined);
  const hasObservers = components.some(({ definition, inboxOf, isBudget }) => !definition && !inboxOf && !isBudget);
  // Calls and self-addressed messages run other handlers besides the one being examined.
  const isCompound = ({ sequential, toSelf }: AnyNodeDefinition) => sequential !== undefined || toSelf !== undefined;
  if (hasObservers || nodes.some(({ definition }) => isCompound(definition as AnyNodeDefinition))) return undefined;
  let names = nodes.map(({ name }) => name);
  const start = getInitialValues(system, 0);
  try {
    for (const [log, { lines: all }] of lines.logs.entries())
      for (const index of all.keys()) {
        const { logged, readsState } = lines.describe(log, index, start);
        const { nodes: roles = {}, ...others } = (logged?.after ?? {}) as Readonly<Record<string, Value>>;
        if (readsState || !isPartial(roles) || Object.keys(others).length > 0 || limits.exceeded()) return undefined;
        const mentioned = namesIn(logged, names);
        names = names.filter((name) => !mentioned.includes(name) && !isDescribed(name, roles));
      }
  } catch {
    // The search will report this error if it reaches that line.
    return undefined;
  }
  const [largest = []] = names
    .map((name) => names.filter((other) => roleOf(other) === roleOf(name)))
    .sort((one, other) => other.length - one.length);
  return largest.length > 1 ? new Symmetry(system.fresh("trusting"), largest, limits) : undefined;
}

/** Returns whether the `nodes` field of a description constrains the state of the given node. */
function isDescribed(name: string, roles: Readonly<Record<string, Value>>): boolean {
  const members = roles[roleOf(name)];
  return isPartial(members) ? members[name.slice(roleOf(name).length + 1)] !== undefined : members !== undefined;
}

export class Symmetry {
  /** Whether every step so far was symmetric. If not, results obtained with `representative` are invalid. */
  holds = true;
  private readonly system: System<unknown>;
  private readonly names: readonly string[];
  private readonly limits: Limits;
  /** The steps verified so far, with node names in canonical order. */
  private readonly verified = new Set<string>();

  constructor(system: System<unknown>, names: readonly string[], limits: Limits) {
    this.system = system;
    this.names = names;
    this.limits = limits;
  }

  /** Returns a renamed state. Most states that differ only in node names get the same representative. */
  representative(values: StateVector): StateVector {
    const { names } = this;
    const { components } = this.system;
    const signatureOf = (node: string) => {
      const anonymous = (text: string) => (text === node ? "this" : names.includes(text) ? "other" : text);
      const texts = components.flatMap(({ name, inboxOf }, at) => {
        const parts = inboxOf === undefined ? [values[at]] : (values[at] as Inbox);
        const owner = inboxOf ?? name;
        const concerns = (part: Value) => owner === node || namesIn(part, [node]).length > 0;
        return parts.filter(concerns).map((part) => canonicalText(renamed([owner, part], anonymous)));
      });
      return texts.sort().join();
    };
    return renamedState(components, values, renaming(sortedBy(names, signatureOf), names));
  }

  /** Verifies the matching steps of a state, enabled or not. Also verifies `isUnlogged`, which is user code. */
  verify(values: StateVector, wanted: Wanted, isUnlogged: boolean): void {
    try {
      for (const [event, local] of this.eventsIn(values))
        if (this.holds && (isUnlogged || wanted.mayFit(event)))
          this.holds = this.isSymmetric(event, local, wanted, isUnlogged);
    } catch {
      // A handler may throw in a renamed state that is unreachable.
      this.holds = false;
    }
  }

  /** Yields every event that a node or its image could have in a state, paired with the node's local state. */
  private *eventsIn(values: StateVector): Generator<[NodeEvent, Value]> {
    const { components, bounds } = this.system;
    const hasFaults = bounds.some(({ isFault }) => isFault);
    for (const [at, { inboxOf: node }] of components.entries()) {
      if (node === undefined) continue;
      const local = values[components.findIndex(({ name }) => name === node)];
      const peers = (this.names.includes(node) ? this.names : [node]).map((name) => this.definitionOf(name));
      const stepsOf = (kind: "actions" | "timers") => new Set(peers.flatMap((peer) => Object.keys(peer[kind] ?? {})));
      for (const action of stepsOf("actions")) yield [{ kind: "act", node, action }, local];
      for (const timer of stepsOf("timers")) yield [{ kind: "timeout", node, timer }, local];
      for (const kind of hasFaults ? NODE_FAULTS : []) yield [{ kind, node }, local];
      for (const kind of hasFaults ? (["deliver", ...MESSAGE_FAULTS] as const) : (["deliver"] as const))
        for (const envelope of values[at] as Inbox) yield [{ kind, node, ...envelope }, local];
    }
  }

  private isSymmetric(event: NodeEvent, local: Value, wanted: Wanted, isUnlogged: boolean): boolean {
    const { names, system } = this;
    const isWanted = wanted.mayFit(event);
    const sets = setsIn(local);
    const outsideSets = { ...(local as object), ...Object.fromEntries(sets.map(([field]) => [field, null])) };
    const isOpaque = (visible: readonly string[], rename: Renaming) => {
      const hidden = names.filter((name) => !visible.includes(name)).map(rename);
      const image = renamed(event, rename);
      return keepsSetsOpaque(this.definitionOf(image.node), renamed(local, rename), image, hidden);
    };
    let visible = namesIn(isWanted ? [event, outsideSets] : event, names);
    const reliesOnOpacity = isWanted && sets.length > 0 && isOpaque(visible, (name) => name);
    if (isWanted && !reliesOnOpacity) visible = namesIn([event, local], names);
    const hidden = names.filter((name) => !visible.includes(name));
    const order = [...visible, ...sortedBy(hidden, (name) => sets.map(([, set]) => set.has(name)).join())];
    const key = canonicalText([isUnlogged, renamed([event, isWanted ? local : null], renaming(order, names))]);
    if (this.verified.has(key)) return true;
    if (visible.reduce((product, _, at) => product * (names.length - at), 1) > MOST_ASSIGNMENTS) return false;
    // A line names none of these nodes, so it matches renamed choices alike. `isUnlogged` may tell them apart.
    const outcomeOf = ({ event: whole, after }: EnabledTransition, rename?: Renaming): Value => [
      isUnlogged && wanted.fitsEvent(whole),
      rename ? renamed(whole.chose ?? [], rename) : (whole.chose ?? []),
      rename ? renamedState(system.components, after, rename) : after,
    ];
    const results = isWanted ? this.resultsOf(event, local) : [];
    for (const permutation of permutationsOf(names, visible.length)) {
      const rename = renaming(order, permutation);
      const image = renamed(event, rename);
      if (wanted.mayFit(image) !== isWanted || this.limits.exceeded()) return false;
      if (!isWanted) continue;
      const expected = results.map((step) => outcomeOf(step, rename));
      const actual = this.resultsOf(image, renamed(local, rename)).map((step) => outcomeOf(step));
      // The order of several outcomes depends on the names.
      if (!sameValue(actual, expected) && !sameValue(new Set(actual), new Set(expected))) return false;
      if (reliesOnOpacity && !isOpaque(visible, rename)) return false;
    }
    this.verified.add(key);
    // A step that is cut off by a bound has no result to compare.
    return system.reported?.().size === 0;
  }

  /** Returns the steps from a minimal state that contains only what the event needs. */
  private resultsOf(event: NodeEvent, local: Value): EnabledTransition[] {
    const envelopes = "from" in event ? [{ from: event.from, message: event.message }] : [];
    const values = this.system.components.map(({ name, inboxOf, isBudget }) => {
      if (inboxOf !== undefined) return inboxOf === event.node ? envelopes : [];
      return isBudget ? 1 : name === event.node ? local : {};
    });
    return listEnabledSteps(this.system, freeze(values, true), createFilterForEvent(event));
  }

  private definitionOf(node: string): AnyNodeDefinition {
    return this.system.components.find(({ name }) => name === node)?.definition as AnyNodeDefinition;
  }
}

function sortedBy(names: readonly string[], keyOf: (name: string) => string): string[] {
  const keyed = names.map((name) => ({ name, key: keyOf(name) }));
  return keyed.sort((one, other) => (one.key < other.key ? -1 : Number(one.key > other.key))).map(({ name }) => name);
}

/**
 * Yields permutations that cover every choice of the first `count` names. The remaining names are left in place,
 * swapped and rotated. A swap and a rotation generate all permutations, so a result that singles out one of the
 * remaining names differs in at least one of the three.
 */
function* permutationsOf(names: readonly string[], count: number): Generator<readonly string[]> {
  if (count > 0) {
    for (const [at, name] of names.entries())
      for (const rest of permutationsOf(names.toSpliced(at, 1), count - 1)) yield [name, ...rest];
    return;
  }
  yield names;
  if (names.length > 1) yield [...names.slice(0, 2).reverse(), ...names.slice(2)];
  if (names.length > 2) yield [...names.slice(1), ...names.slice(0, 1)];
}
