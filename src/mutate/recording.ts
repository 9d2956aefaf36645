/**
 * Records the steps that a search computes. A group's steps depend only on the values it reads, so if a mutant gives the
 * same answer to every recorded call, its state space is exactly that of the original, and it need not be searched.
 */
import type { Checkable } from "../define/model.ts";
import { type Asked, type Effect, type Group, type System, sameEffects, splittingOf } from "../define/system.ts";
import { sameValue, type Value } from "../define/value.ts";

/** A call to one of a group's functions, and its answer. */
export interface Call {
  /** The index of the system in `systemsOf`, and of the group within that system. */
  readonly system: number;
  readonly group: number;
  readonly method: "expand" | "cutOffs" | "alsoEnabled";
  readonly values: readonly Value[];
  readonly asked: Asked | undefined;
  readonly answer: readonly unknown[];
}

/** The maximum number of calls that are kept for one configuration. Mutants of a larger one are always searched. */
const MOST_CALLS = 1_000_000;

export class Recording {
  readonly calls: Call[] = [];
  isComplete = true;
  private readonly systems: readonly System<unknown>[];
  private readonly effects = new Set<unknown>();
  /** For each group, the values that it has read, other than inboxes. */
  private readonly read: readonly (readonly Set<Value>[])[];

  constructor(model: Checkable) {
    this.systems = systemsOf(model);
    this.read = this.systems.map(({ groups }) => groups.map(() => new Set()));
  }

  /**
   * Most calls only combine memoised reactions for another inbox. Such a call runs no code of the model and contains
   * nothing new, so it cannot differ unless an earlier call does, and it is dropped.
   */
  add(call: Call, hasRunModel: boolean): void {
    this.isComplete &&= this.calls.length < MOST_CALLS;
    if (!this.isComplete) return;
    const { system, group, method, values, answer } = call;
    const { components = [], groups = [] } = this.systems[system] ?? {};
    const read = this.read[system]?.[group] ?? new Set();
    const known = read.size + this.effects.size;
    if (method === "expand") {
      for (const effect of answer) this.effects.add(effect);
      groups[group]?.reads.forEach((at, index) => void (components[at]?.inboxOf ?? read.add(values[index])));
    }
    if (hasRunModel || read.size + this.effects.size > known) this.calls.push({ ...call, values: [...values] });
  }
}

export const systemsOf = ({ system, stages = [] }: Checkable): readonly System<unknown>[] => [
  system,
  ...stages.map((stage) => stage.system),
];

/** Watches the calls to a model's groups. `call.values` may be reused after the call. */
export interface Watcher {
  /** Runs the computation of a call. */
  readonly around?: <T>(compute: () => T) => T;
  after(call: Call): void;
}

/** Returns a model whose groups report to a watcher, in fresh copies of its systems as well. */
export function watched(model: Checkable, { around = (compute) => compute(), after }: Watcher): Checkable {
  function wrapped(system: System<unknown>, number: number): System<unknown> {
    const groups = system.groups.map((group, at): Group => {
      const through = <Method extends Call["method"]>(method: Method) =>
        ((values: readonly Value[], asked?: Asked) => {
          const answer = around((): readonly unknown[] => group[method]?.(values, asked) ?? []);
          after({ system: number, group: at, method, values, asked, answer });
          return answer;
        }) as NonNullable<Group[Method]>;
      return {
        ...group,
        expand: through("expand"),
        ...(group.cutOffs && { cutOffs: through("cutOffs") }),
        ...(group.alsoEnabled && { alsoEnabled: through("alsoEnabled") }),
      };
    });
    const splitting = splittingOf(system);
    return {
      ...system,
      groups,
      ...(splitting && { splitting: { ...splitting, groups: groups.map(({ expand }) => expand) } }),
      fresh: (mode, noop) => wrapped(system.fresh(mode, noop), number),
    };
  }
  const stages = model.stages?.map((stage, at) => ({ ...stage, system: wrapped(stage.system, at + 1) }));
  return { ...model, system: wrapped(model.system, 0), ...(stages && { stages }) };
}

/** The first call to which a mutant answers differently. It has no answer if the mutant throws. */
export interface Difference {
  readonly call: Call;
  readonly answer: readonly unknown[] | undefined;
}

/** Returns whether two models start in the same states and have the same kinds of steps. */
export function startsAlike(model: Checkable, other: Checkable): boolean {
  const outlineOf = ({ initial, groups, actions }: System<unknown>) => [initial, groups.length, actions];
  return sameValue(systemsOf(model).map(outlineOf), systemsOf(other).map(outlineOf));
}

/** Repeats recorded calls on a mutant, until one differs or `isOver` returns true. */
export function firstDifference(
  calls: readonly Call[],
  mutant: Checkable,
  isOver: () => boolean,
): Difference | "none" | "unknown" {
  const systems = systemsOf(mutant).map((system) => system.fresh());
  /** Reactions are memoised, so most pairs of effects occur many times. */
  const equal = new Map<Effect, Effect>();
  const isSameEffect = (effect: Effect, other: Effect) => {
    if (equal.get(effect) === other) return true;
    if (effect.action !== other.action || !sameEffects([effect], [other])) return false;
    equal.set(effect, other);
    return true;
  };
  for (const [at, call] of calls.entries()) {
    if (at % 256 === 0 && isOver()) return "unknown";
    const { system, group, method, values, asked } = call;
    let answer: readonly unknown[] | undefined;
    try {
      answer = systems[system]?.groups[group]?.[method]?.(values, asked);
    } catch {
      // The search will report the exception, with the run that leads to it.
    }
    const isSame = (each: unknown, index: number) =>
      method === "expand"
        ? isSameEffect(each as Effect, call.answer[index] as Effect)
        : sameValue(each, call.answer[index]);
    if (answer?.length !== call.answer.length || !answer.every(isSame)) return { call, answer };
  }
  return "none";
}
