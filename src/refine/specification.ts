/** The abstract side of a refinement: which states a specification starts in, and which steps it allows. */
import { types } from "node:util";
import { memoised } from "../define/memo.ts";
import { isSystem } from "../define/model.ts";
import { insteadOf } from "../define/names.ts";
import { asStored } from "../define/stored-form.ts";
import type { System } from "../define/system.ts";
import {
  canonicalText,
  isKind,
  isObject,
  mapParts,
  type Path,
  pathFrom,
  shapeOf,
  transientText,
  type Value,
  whatIs,
} from "../define/value.ts";
import { SynodError } from "../errors.ts";
import { type Enabled, enabledIn, type Values } from "../trace/interpret.ts";

/** The number of abstract states whose successors are cached. */
const MOST_CACHED = 100_000;

/**
 * A specification is part of a property, so it is audited like one: in the first `AUDITED_FIRST` states, in one of
 * every `AUDITED_ONE_OF` after that, and for every violation.
 */
const AUDITED_FIRST = 256;
const AUDITED_ONE_OF = 64;

export class Specification {
  readonly system: System<unknown>;
  /** The names of the variables. */
  readonly variables: readonly string[];
  private readonly property: string;
  private readonly unaudited: System<unknown>;
  private readonly successors = new Map<string, ReadonlySet<string>>();

  /** Throws SYN006 unless `given` is a transition system without constraints, or a model that has one. */
  constructor(property: string, given: unknown) {
    this.property = property;
    this.system = systemIn(property, given);
    this.unaudited = this.system.fresh("trusting");
    this.variables = this.system.components.map(({ name }) => name);
  }

  /** Converts the result of a mapping to a state. Throws SYN017 unless it has exactly the right variables. */
  stateFrom(mapped: unknown): Values {
    const { variables } = this;
    if (!isKind(mapped, "an object")) throw this.badMapping(`returns ${whatIs(mapped)}`);
    const fields = mapped as Readonly<Record<string, Value>>;
    const unknown = Object.keys(fields).find((name) => !variables.includes(name));
    if (unknown !== undefined)
      throw this.badMapping(`returns the unknown variable ${unknown}${insteadOf(unknown, variables)}`);
    const missing = variables.find((name) => !Object.hasOwn(fields, name));
    if (missing !== undefined) throw this.badMapping(`returns no ${missing}`);
    return variables.map((name) => snapshotOf(fields[name], pathFrom(name)));
  }

  /** Returns a state as an object, as a mapping would return it. */
  fieldsOf(state: Values): Readonly<Record<string, Value>> {
    return Object.fromEntries(this.variables.map((name, at) => [name, state[at]]));
  }

  startsIn(state: Values): boolean {
    return this.system.initial.some((values) => canonicalText(values) === canonicalText(state));
  }

  /** Returns whether the specification stutters or has a step between two states. */
  allows(before: Values, after: Values): boolean {
    const [from, to] = [textOf(before), textOf(after)];
    if (from === to) return true;
    if (this.successors.size >= MOST_CACHED) this.successors.clear();
    return memoised(this.successors, from, () => this.successorsOf(before)).has(to);
  }

  private successorsOf(state: Values): ReadonlySet<string> {
    const { size } = this.successors;
    const system = size < AUDITED_FIRST || size % AUDITED_ONE_OF === 0 ? this.system : this.unaudited;
    return new Set(enabledIn(system, state.map(asStored)).map(({ after }) => textOf(after)));
  }

  /** Returns whether a step leads from one of the states to another. */
  hasStepAmong(states: readonly Values[]): boolean {
    const byText = new Map(states.map((state) => [canonicalText(state), state]));
    const leadsToAnother = ([text, state]: readonly [string, Values]) =>
      this.stepsFrom(state).some(({ after }) => canonicalText(after) !== text && byText.has(canonicalText(after)));
    return byText.size > 1 && [...byText].some(leadsToAnother);
  }

  stepsFrom(state: Values): Enabled[] {
    return enabledIn(this.system, state.map(asStored));
  }

  private badMapping(problem: string): SynodError {
    return new SynodError("badReturn", `the mapping of ${this.property} ${problem}`, {
      hint: `Return an object with the variables of the specification: ${this.variables.join(", ")}.`,
    });
  }
}

/** Identifies a state. Most values of its variables are new objects, whose strings are not worth caching. */
function textOf(state: Values): string {
  let text = "";
  for (const value of state)
    text += `${typeof value === "object" && value !== null ? transientText(value) : canonicalText(value)};`;
  return text;
}

function systemIn(property: string, given: unknown): System<unknown> {
  const refused = (problem: string, hint: string) =>
    new SynodError("badDefinition", `the specification of ${property} ${problem}`, { hint });
  const system = isObject(given) && !isSystem(given) ? given.system : given;
  const usage = "Pass the result of transitionSystem, or call a model that has one, as in voting().";
  if (!isSystem(system)) throw refused(`is ${whatIs(given)}`, usage);
  if (system.components.some(({ inboxOf }) => inboxOf !== undefined)) throw refused("is an actor system", usage);
  if (system.bounds.length > 0)
    throw refused("has state constraints", "Remove them. They would forbid steps that the specification allows.");
  return system;
}

/** Frozen values that hold no getter or proxy. Most parts of a mapped state are such values, taken from the model. */
const constants = new WeakSet<object>();

/** Copies a value as it is now. A view only points to the current state, even if it is frozen. */
function snapshotOf(value: Value, path: Path): Value {
  if (typeof value === "object" && value !== null && constants.has(value)) return value;
  // This throws for anything but plain data, and for a cycle, which is too deep.
  if (shapeOf(value, path) === "primitive") return value;
  const object = value as object;
  let isConstant = !types.isProxy(object) && Object.isFrozen(object) && !hasGetters(object);
  const deeper = { up: path.up, key: path.key, depth: path.depth + 1 };
  const snapshotOfPart = (part: Value) => {
    const snapshot = snapshotOf(part, deeper);
    isConstant &&= snapshot === part;
    return snapshot;
  };
  // `mapParts` also fills holes, which is slower and makes no difference here.
  const copy = Array.isArray(object) ? object.map(snapshotOfPart) : mapParts(object, snapshotOfPart);
  if (!isConstant) return copy;
  constants.add(object);
  return object;
}

function hasGetters(object: object): boolean {
  return Object.values(Object.getOwnPropertyDescriptors(object)).some(({ get }) => get !== undefined);
}
