/**
 * Read-only views of the state, which a command receives in place of the stored objects. A frozen object ignores an
 * assignment in sloppy mode, whereas a view records it. Two views are identical only if they are of the same place, or
 * of places with the same label (see sharing.ts). What is identical in memory changes at a restart, and never shows.
 */

import { inspect } from "node:util";
import { freeze, toJson } from "synod/host";
import { MUTATORS } from "../internal.ts";

/** The label of an object that is stored in several places, and the labels within its parts by place. */
export interface Labels {
  readonly id?: number;
  readonly [place: `.${string}`]: Labels;
}

const labelsAt = (labels: Labels | undefined, place: string) => labels?.[`.${place}`];

export const isContainer = (value: unknown): value is object => typeof value === "object" && value !== null;

const placeOfKey = (key: unknown) => `${typeof key} ${String(key)}`;

/** Returns a new container whose parts are replaced by the results of a function. A place names a part. */
export function mapPlaces(container: object, replace: (part: unknown, place: string) => unknown): object {
  if (Array.isArray(container)) return Array.from(container, (item, at) => replace(item, `${at}`));
  if (container instanceof Set) return new Set(Array.from(container, (item, at) => replace(item, `${at}`)));
  if (!(container instanceof Map))
    return Object.fromEntries(Object.entries(container).map(([name, item]) => [name, replace(item, name)]));
  return new Map(
    Array.from(container, ([key, item], at) =>
      isContainer(key) ? [replace(key, `key ${at}`), replace(item, `${at}`)] : [key, replace(item, placeOfKey(key))],
    ),
  );
}

export function objectOf(names: readonly string[], items: readonly unknown[]): object {
  // `Object.fromEntries` is several times slower, but assignment cannot create a field named `__proto__`.
  if (names.includes("__proto__")) return Object.fromEntries(names.map((name, at) => [name, items[at]]));
  const object: Record<string, unknown> = {};
  for (let at = 0; at < names.length; at++) object[names[at] as string] = items[at];
  return object;
}

export interface View {
  /** What the command sees. */
  readonly proxy: object;
  readonly stored: object;
  readonly labels: Labels | undefined;
  /** The view through which this one was first reached. */
  readonly parent: View | undefined;
}

/** Copying a state with more fields would slow down the commands that read only one of them. */
const WIDEST_COPY = 64;

/** The views that one execution of a command has reached. */
export class Views {
  readonly byProxy = new Map<unknown, View>();
  private readonly byLabel = new Map<number, View>();
  /** Whether a view has refused a mutation. The command may have caught the error. */
  hasRefused = false;
  /** Whether the command has asked what kind of object a Map or Set is, as deep comparisons do first. */
  needsCopy = false;
  /** A copy that the command has received in place of a proxy, and its fields at that time. */
  private root: { readonly copy: object; readonly names: string[]; readonly items: unknown[] } | undefined;
  private readonly isFlat: (stored: object) => boolean;

  /** `isFlat` may return true for a frozen container that has only primitives, whose view is faster. */
  constructor(isFlat: (stored: object) => boolean = () => false) {
    this.isFlat = isFlat;
  }

  /** Whether the command has mutated the state, or tried to. */
  get isMutated(): boolean {
    if (this.hasRefused || this.root === undefined) return this.hasRefused;
    const { copy, names, items } = this.root;
    const isSame = (all: unknown[], before: unknown[]) =>
      all.length === before.length && all.every((each, at) => Object.is(each, before[at]));
    const hasSameFields = isSame(Object.keys(copy), names) && isSame(Object.values(copy), items);
    return !hasSameFields || Object.getPrototypeOf(copy) !== Object.prototype;
  }

  /**
   * Returns what the command sees in place of the whole state. Most commands spread it, which is 50 times slower for a
   * proxy, so an object with few fields is copied, and compared afterwards.
   */
  ofState(stored: unknown, labels: Labels | undefined, width: number): unknown {
    if (width > WIDEST_COPY || !isContainer(stored) || Object.getPrototypeOf(stored) !== Object.prototype)
      return this.of(stored, labels);
    const view = { proxy: stored, stored, labels, parent: undefined };
    const names = Object.keys(stored);
    const items = Object.values(stored).map((part, at) => this.of(part, labelsAt(labels, names[at] as string), view));
    const copy = objectOf(names, items);
    view.proxy = copy;
    this.byProxy.set(copy, view);
    this.root = { copy, names, items };
    return copy;
  }

  /** Returns what the command sees in place of a stored value. */
  of(stored: unknown, labels: Labels | undefined, parent?: View): unknown {
    if (!isContainer(stored)) return stored;
    const id = labels?.id;
    const known = id === undefined ? undefined : this.byLabel.get(id);
    if (known !== undefined) return known.proxy;
    const isCollection = stored instanceof Map || stored instanceof Set;
    const Kind = isCollection ? CollectionView : this.isFlat(stored) ? FlatView : NestedView;
    const view = new Kind(this, stored, labels, parent);
    this.byProxy.set(view.proxy, view);
    if (id !== undefined) this.byLabel.set(id, view);
    return view.proxy;
  }

  /** Runs a command. `structuredClone` rejects proxies, so meanwhile it is given copies of the views. */
  run(state: unknown, command: (state: unknown) => unknown): unknown {
    const { structuredClone: clone } = globalThis;
    globalThis.structuredClone = (value, options) => clone(this.copyOf(value), options);
    try {
      const result = command(state);
      if (!this.needsCopy) return result;
    } catch (thrown) {
      // `v8.serialize` rejects proxies too, as does a reference to `structuredClone` that was taken earlier.
      const isOfCloning = thrown instanceof Error && thrown.message.endsWith("could not be cloned.");
      if (!isOfCloning && !this.needsCopy) throw thrown;
    } finally {
      globalThis.structuredClone = clone;
    }
    return this.runOnCopy(state, command);
  }

  private runOnCopy(state: unknown, command: (state: unknown) => unknown): unknown {
    const copy = this.copyOf(state);
    const before = toJson(copy);
    try {
      return command(copy);
    } finally {
      // The first run does not count: lodash assigns to `Symbol.toStringTag` when it asks what kind of object this is.
      this.hasRefused = toJson(copy) !== before;
    }
  }

  /** Returns a mutable copy of a value, which has no views but the same sharing. */
  private copyOf<T>(value: T): T {
    const copies = new Map<object, object>();
    const copied = (part: unknown): unknown => {
      if (!isContainer(part) || !PLAIN.has(Object.getPrototypeOf(part))) return part;
      if (!copies.has(part)) {
        // A cycle leads back to the original.
        copies.set(part, part);
        copies.set(part, mapPlaces(part, copied));
      }
      return copies.get(part);
    };
    return copied(value) as T;
  }
}

const PLAIN = new Set<unknown>([null, Object.prototype, Array.prototype, Map.prototype, Set.prototype]);

type Fields = Record<PropertyKey, unknown>;

/** The handler of one proxy, which refuses all changes. */
abstract class ProxyView implements View, ProxyHandler<Fields> {
  readonly proxy: object;
  readonly stored: object;
  readonly labels: Labels | undefined;
  readonly parent: View | undefined;
  protected readonly views: Views;

  constructor(views: Views, stored: object, labels: Labels | undefined, parent: View | undefined) {
    this.views = views;
    this.stored = stored;
    this.labels = labels;
    this.parent = parent;
    this.proxy = new Proxy(this.targetFor(stored) as Fields, this);
  }

  protected abstract targetFor(stored: object): object;

  protected refuse(): never {
    this.views.hasRefused = true;
    throw new TypeError("the state is read-only");
  }

  /** `Object.freeze` redefines every field without changing it. */
  defineProperty(target: Fields, key: string | symbol, descriptor: PropertyDescriptor): boolean {
    return (!Object.isExtensible(target) && Reflect.defineProperty(target, key, descriptor)) || this.refuse();
  }

  deleteProperty(_: Fields, key: string | symbol): boolean {
    return !Object.hasOwn(this.stored, key) || this.refuse();
  }

  set(): never {
    this.refuse();
  }

  setPrototypeOf(): never {
    this.refuse();
  }
}

/** The view of a container of primitives, which is read without any traps. */
class FlatView extends ProxyView {
  protected targetFor(stored: object): object {
    return stored;
  }
}

/**
 * The view of a container whose parts need views too. A proxy must return the fields of a frozen target unchanged, so
 * its target is an empty stand-in. That is filled only if the command freezes it, or asks whether it is frozen.
 */
class NestedView extends ProxyView {
  private parts: Map<string, unknown> | undefined;

  protected targetFor(stored: object): object {
    return Array.isArray(stored) ? new ArrayStandIn() : new StandIn();
  }

  protected partAt(part: unknown, place: string): unknown {
    if (!isContainer(part)) return part;
    this.parts ??= new Map();
    const view = this.parts.get(place) ?? this.views.of(part, labelsAt(this.labels, place), this);
    this.parts.set(place, view);
    return view;
  }

  get(_: Fields, key: string | symbol): unknown {
    const part = (this.stored as Fields)[key];
    return isContainer(part) && Object.hasOwn(this.stored, key) ? this.partAt(part, key as string) : part;
  }

  has(_: Fields, key: string | symbol): boolean {
    return key in this.stored;
  }

  ownKeys(): string[] {
    return Array.isArray(this.stored) ? Object.getOwnPropertyNames(this.stored) : Object.keys(this.stored);
  }

  getOwnPropertyDescriptor(standIn: Fields, key: string | symbol): PropertyDescriptor | undefined {
    if (!Object.isExtensible(standIn)) return Object.getOwnPropertyDescriptor(standIn, key);
    if (!Object.hasOwn(this.stored, key)) return undefined;
    const isField = key !== "length" || !Array.isArray(standIn);
    return { value: this.get(standIn, key), writable: true, enumerable: isField, configurable: isField };
  }

  getPrototypeOf(): object {
    return Object.getPrototypeOf(this.stored);
  }

  isExtensible(standIn: Fields): boolean {
    return !this.preventExtensions(standIn);
  }

  preventExtensions(standIn: Fields): boolean {
    if (!Object.isExtensible(standIn)) return true;
    for (const key of Object.keys(this.stored))
      Object.defineProperty(standIn, key, { value: this.get(standIn, key), enumerable: true });
    Object.freeze(Object.setPrototypeOf(standIn, this.getPrototypeOf()));
    return true;
  }
}

/** `console.log` bypasses the traps, but calls this method of the target on the proxy. */
class StandIn {
  [inspect.custom](): object {
    return mapPlaces(this, (part) => part);
  }
}

class ArrayStandIn extends Array {
  [inspect.custom](): object {
    return [...this];
  }
}

/** The view of a Map or Set. Looking up a primitive key takes constant time, and any other method works on a copy. */
class CollectionView extends NestedView {
  private copy: object | undefined;

  override get(_: Fields, name: string | symbol): unknown {
    // `util.isDeepStrictEqual` would take a proxy for an object without contents.
    if (name === Symbol.toStringTag) this.views.needsCopy = true;
    const stored = this.stored as Map<unknown, unknown>;
    const member: unknown = Reflect.get(this.getPrototypeOf(), name, stored);
    if (typeof member !== "function" || name === "constructor") return member;
    if (MUTATORS.includes(name as string)) return () => this.refuse();
    return (...args: unknown[]) => {
      const [key] = args;
      if (name === "has" && !isContainer(key)) return stored.has(key);
      if (name === "get" && !isContainer(key)) return this.partAt(stored.get(key), placeOfKey(key));
      this.copy ??= freeze(mapPlaces(stored, (part, place) => this.partAt(part, place)));
      return member.apply(this.copy, args);
    };
  }

  /** The stored collection has fields of its own, with which `freeze` overrides its methods. */
  override getOwnPropertyDescriptor(): undefined {
    return undefined;
  }
}
