/**
 * Records the steps that a search of the unchanged model computes, and repeats them on a mutant.
 *
 * A group's function `expand` takes the values that the group reads, and returns the effects of its steps, which depend
 * on nothing else. So if a mutant gives the same answer to every recorded call, it has exactly the state space of the
 * original, and need not be searched.
 */

import type { Checkable } from "../../modelling/define/model.ts";
import { areSameEffects } from "../../modelling/define/same-effects.ts";
import {
  type Effect,
  type EventFilter,
  findSplitting,
  findWiring,
  type Group,
  hasNodes,
  type System,
  type Update,
} from "../../modelling/define/system.ts";
import { isIdentical } from "../../modelling/values/entry-order.ts";
import { isProbing } from "../../modelling/values/purity/probe.ts";
import { sameValue, type Value } from "../../modelling/values/value.ts";

/**
 * A group's functions. `cutOffs` returns the events that a bound prevents, and `alsoEnabled` the handlers that ran
 * within another step. Both are called after `expand`, with the same values.
 */
type GroupMethod = "expand" | "cutOffs" | "alsoEnabled";

/** The application of an update to an old value. The update is identified by its place in the answer of `expand`. */
interface UpdateApplication {
  readonly effect: number;
  readonly update: number;
  readonly old: Value;
}

/** A call to one of a group's functions, and its answer. */
export interface GroupCall {
  /** The index of the system in `listSystems`, and of the group within that system. */
  readonly system: number;
  readonly group: number;
  readonly method: GroupMethod | UpdateApplication;
  readonly values: readonly Value[];
  readonly eventFilter: EventFilter | undefined;
  readonly answer: readonly unknown[];
}

/** The maximum number of calls that are kept for one configuration. Mutants of a larger one are always searched. */
const MAX_CALLS = 1_000_000;

export class CallRecording {
  readonly calls: GroupCall[] = [];
  /** False once a call has been dropped because of `MAX_CALLS`. */
  isComplete = true;
  /** How often the search has computed all steps of a group. It does so once for each combination of values. */
  expansions = 0;
  /** The history of each group, by system. Every call is recorded for a group that has none. */
  private readonly groups: readonly (readonly GroupHistory[])[];

  constructor(model: Checkable) {
    this.groups = listSystems(model).map(({ groups, components }) => {
      // With disks, a node may crash within a delivery, and that step may be the one that runs the handler. No call is
      // then known to be a repetition, so the groups get no histories.
      if (components.some(({ internal }) => internal === "disk")) return [];
      return groups.map(({ reads }) => new GroupHistory(reads.map((at) => components[at]?.inboxOf !== undefined)));
    });
  }

  /**
   * Records a call, unless it repeats earlier ones. `hasRunModel` is whether it has run any of the model's own code.
   */
  add(call: GroupCall, hasRunModel: boolean): void {
    if (call.method === "expand" && call.eventFilter === undefined) this.expansions++;
    // Such a call follows nearly every expansion, and a mutant that only runs more handlers takes the same steps.
    if (call.method === "alsoEnabled" && call.answer.length === 0) return;
    this.isComplete &&= this.calls.length < MAX_CALLS;
    if (!this.isComplete) return;
    const history = this.groups[call.system]?.[call.group];
    if (!history?.isRepetition(call, hasRunModel)) this.calls.push({ ...call, values: [...call.values] });
  }
}

/**
 * Recognises the calls to one group that need not be recorded. Most calls only combine memoised deliveries for another
 * inbox. Such a call runs no code of the model and contains nothing new, so it cannot differ unless an earlier call
 * does. All calls are recorded for a group without an inbox: what a restart does depends on the list of durable fields,
 * even if it runs no code.
 */
class GroupHistory {
  private readonly isInbox: readonly boolean[];
  /** The effects so far, and the values that were read, other than inboxes. */
  private readonly known = new Set<unknown>();
  private wasRepetition = false;

  constructor(isInbox: readonly boolean[]) {
    this.isInbox = isInbox;
  }

  isRepetition({ method, values, answer }: GroupCall, hasRunModel: boolean): boolean {
    if (!this.isInbox.includes(true)) return false;
    // The other methods report on the handlers that the preceding `expand` has run.
    if (method !== "expand") return this.wasRepetition && !hasRunModel;
    const sizeBefore = this.known.size;
    for (const effect of answer) this.known.add(effect);
    for (const [at, value] of values.entries()) if (!this.isInbox[at]) this.known.add(value);
    this.wasRepetition = !hasRunModel && this.known.size === sizeBefore;
    return this.wasRepetition;
  }
}

/** Returns the model's own system, followed by that of each stage if it is searched in stages. */
export const listSystems = ({ system, stages = [] }: Checkable): readonly System<unknown>[] => [
  system,
  ...stages.map((stage) => stage.system),
];

/** Watches the calls to a model's groups. `call.values` may be reused after the call. */
export interface CallWatcher {
  /** Runs the computation of a call. */
  readonly around?: <T>(compute: () => T) => T;
  after(call: GroupCall): void;
}

/** Returns a model whose groups report to a watcher, in fresh copies of its systems as well. */
export function watchModel(model: Checkable, { around = (compute) => compute(), after }: CallWatcher): Checkable {
  function wrapSystem(system: System<unknown>, number: number): System<unknown> {
    // The updates of an actor system are Synod's own code, and are fully described by their keys.
    const hasOwnUpdates = !hasNodes(system);
    const groups = system.groups.map((group, at): Group => {
      const { expand, cutOffs, alsoEnabled } = group;
      // Wraps a function of the group, so that each call goes through the watcher.
      const intercept =
        <T>(
          method: GroupCall["method"],
          compute: (values: readonly Value[], eventFilter?: EventFilter) => readonly T[],
        ) =>
        (values: readonly Value[], eventFilter?: EventFilter) => {
          const answer = around(() => compute.call(group, values, eventFilter));
          // Random runs also call handlers speculatively. Those calls are not steps of the model.
          if (!isProbing()) after({ system: number, group: at, method, values, eventFilter, answer });
          return answer;
        };
      const watchedExpand = intercept("expand", expand);
      // An update of a transition system is the user's code, and runs after `expand`, so it is watched as well.
      const expandWithUpdates = (given: readonly Value[], eventFilter?: EventFilter) => {
        const values = [...given];
        return watchedExpand(values, eventFilter).map((each, effect) =>
          interceptUpdates(
            each,
            (update, apply, old) => intercept({ effect, update, old }, () => [apply(old)])(values, eventFilter)[0],
          ),
        );
      };
      return {
        ...group,
        expand: hasOwnUpdates ? expandWithUpdates : watchedExpand,
        ...(cutOffs && { cutOffs: intercept("cutOffs", cutOffs) }),
        ...(alsoEnabled && { alsoEnabled: intercept("alsoEnabled", alsoEnabled) }),
      };
    });
    // The system's `splitting` and `wiring` are used only if they list its current `expand` functions. Watching changes
    // no step, so they are carried over to the wrapped functions.
    const splitting = findSplitting(system);
    const wiring = findWiring(system);
    const expands = groups.map(({ expand }) => expand);
    return {
      ...system,
      groups,
      ...(splitting && { splitting: { ...splitting, groups: expands } }),
      ...(wiring && { wiring: { ...wiring, groups: expands } }),
      fresh: (mode, noop) => wrapSystem(system.fresh(mode, noop), number),
    };
  }
  const stages = model.stages?.map((stage, at) => ({ ...stage, system: wrapSystem(stage.system, at + 1) }));
  return { ...model, system: wrapSystem(model.system, 0), ...(stages && { stages }) };
}

/** Returns an effect whose updates are applied through a function. */
function interceptUpdates(
  effect: Effect,
  intercept: (index: number, apply: Update["apply"], old: Value) => Value,
): Effect {
  const updates = effect.updates.map(
    ([component, update], index) =>
      [component, { ...update, apply: (old: Value) => intercept(index, update.apply, old) }] as const,
  );
  return updates.length === 0 ? effect : { ...effect, updates };
}

/** The first call for which a mutant returns a different result. It has no answer if the mutant throws. */
export interface CallDifference {
  readonly call: GroupCall;
  readonly answer: readonly unknown[] | undefined;
}

/** Returns whether two models start in the same states and have the same kinds of steps. */
export function hasSameStartAndActions(model: Checkable, other: Checkable): boolean {
  const getOutline = ({ initial, groups, actions }: System<unknown>) => [initial, groups.length, actions];
  return sameValue(listSystems(model).map(getOutline), listSystems(other).map(getOutline));
}

/** Repeats recorded calls on a mutant, until one differs or `isOver` returns true. */
export function findFirstDifference(
  calls: readonly GroupCall[],
  mutant: Checkable,
  isOver: () => boolean,
): CallDifference | "none" | "unknown" {
  const systems = listSystems(mutant).map((system) => system.fresh());
  const isSameValue = hasNodes(mutant.system) ? isIdentical : sameValue;
  /** Caches the pairs that are known to be equal. Handlers are memoised, so most pairs of effects occur many times. */
  const equal = new Map<Effect, Effect>();
  const isSameEffect = (effect: Effect, other: Effect) => {
    if (equal.get(effect) === other) return true;
    if (effect.action !== other.action || !areSameEffects([effect], [other], isSameValue)) return false;
    equal.set(effect, other);
    return true;
  };
  for (const [at, call] of calls.entries()) {
    if (at % 256 === 0 && isOver()) return "unknown";
    const group = systems[call.system]?.groups[call.group];
    const answer = repeatCall(call, group);
    const isSame = (each: unknown, index: number) =>
      call.method === "expand"
        ? isSameEffect(each as Effect, call.answer[index] as Effect)
        : sameValue(each, call.answer[index]);
    if (answer?.length === call.answer.length && answer.every(isSame)) continue;
    // Effects that look different may still be equivalent, if one only writes back a value that it has read. So they
    // are compared again below, with all writes made explicit.
    if (answer === undefined || call.method !== "expand") return { call, answer };
    const [original = [], changed = []] = [call.answer, answer].map((effects) =>
      (effects as readonly Effect[]).map((effect) => completeWrites(effect, group?.reads ?? [], call.values)),
    );
    const hasSameActions = original.every(({ action }, index) => action === changed[index]?.action);
    if (!hasSameActions || !areSameEffects(original, changed, isSameValue))
      return { call: { ...call, answer: original }, answer: changed };
  }
  return "none";
}

/** Returns an effect that writes every component that was read, since writing the old value changes nothing. */
function completeWrites(effect: Effect, reads: readonly number[], values: readonly Value[]): Effect {
  const writes = new Map([...reads.map((component, at) => [component, values[at]] as const), ...effect.writes]);
  return { ...effect, writes: [...writes] };
}

function repeatCall(
  { method, values, eventFilter }: GroupCall,
  group: Group | undefined,
): readonly unknown[] | undefined {
  try {
    if (typeof method === "string") return group?.[method]?.(values, eventFilter);
    const [, update] = group?.expand(values, eventFilter)[method.effect]?.updates[method.update] ?? [];
    return update && [update.apply(method.old)];
  } catch {
    // The search will report the exception, with the run that leads to it.
    return undefined;
  }
}
