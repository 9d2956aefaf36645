/**
 * Finds out what a property reads, for warnings about likely mistakes. To avoid slowing down the search, properties are
 * evaluated again afterwards in a sample of states, using copies of their views that record reads.
 */
import { memoised } from "../base/memo.ts";
import { stackKeyOf } from "../base/site.ts";
import type { Span } from "../define/evaluate.ts";
import { nearest } from "../define/names.ts";
import type { Viewed } from "../define/property.ts";
import { elsewhere } from "../values/purity/audit.ts";
import { callUserCode } from "../values/purity/call.ts";

/** The fields that lead from a view to a value. `EACH` stands for any element of an array. */
export type Path = readonly string[];
export const EACH = "[]";

const pathText = (path: Path): string =>
  path
    .map((key) => (key === EACH ? key : `.${key}`))
    .join("")
    .replace(/^\./, "");

/** How a property has used the arrays, Maps or Sets at a path. */
interface Use {
  readonly path: Path;
  /** False if the property has only asked for the size. */
  isIterated: boolean;
  hasMembers: boolean;
}

/** Returns the size of an array, Map or Set, and undefined for any other value. */
export function sizeOf(value: unknown): number | undefined {
  if (Array.isArray(value)) return value.length;
  return value instanceof Map || value instanceof Set ? value.size : undefined;
}

/** The methods that look up a single member. */
const LOOKUPS: readonly PropertyKey[] = ["at", "get", "has", "constructor"];

/** The fields that JavaScript itself looks up. */
const PROBED = ["then", "toJSON"];

const ASSERTION_LIBRARY =
  /node:(internal|assert)|node_modules[\\/](@?vitest|@?jest|expect|chai|deep-eql|loupe|pretty-format)\b/;

type Trap = (...args: never) => unknown;

/** An assertion probes the values that it compares, for example for a `size`. That is no mistake of the property. */
const isCalledByAssertion = (trap: Trap): boolean => ASSERTION_LIBRARY.test(stackKeyOf(trap).split(",", 1).join());

/** An evaluation to repeat. For a state, both ends are the same. They may change once it has been made. */
export interface Evaluation {
  readonly span: Span;
  readonly before: unknown;
  readonly after: unknown;
}

export class RecordedReads {
  /** The view in each evaluation, or null if building it throws. */
  readonly views: readonly unknown[];
  /** The collections that were used, by the text of their path. */
  private readonly uses = new Map<string, Use>();
  /** The fields that were looked up but did not exist, by the text of their path. */
  readonly missing = new Map<string, Path>();
  /** The paths of the objects whose keys were listed. */
  private readonly enumerated: Path[] = [];
  private readonly present = new Set<string>();
  /** Maps each missing field to the fields of the object on which it was looked up. */
  private readonly absent = new Map<string, readonly string[]>();
  /** One empty array may stand in many fields, so each path has its own copy. They last for one evaluation. */
  private copies = new WeakMap<object, Map<string, unknown>>();

  constructor(property: string, viewed: Viewed, sample: Iterable<Evaluation>) {
    this.views = elsewhere(() => Array.from(sample, (each) => this.evaluatedView(property, viewed, each)));
  }

  /** The collections that were used, except within an object that was traversed as a whole, as by `JSON.stringify`. */
  get collections(): (readonly [field: string, use: Use])[] {
    const isWithin = (outer: Path, inner: Path) => outer.every((key, at) => key === inner[at]);
    return [...this.uses].filter(([, { path }]) => !this.enumerated.some((outer) => isWithin(outer, path)));
  }

  /** The fields that were never found, each paired with a similarly named field that was never read. */
  get misspelled(): (readonly [field: string, meant: string])[] {
    const isUnread = (field: string) => !this.present.has(field);
    return [...this.absent].flatMap(([field, others]) => {
      const meant = isUnread(field) ? nearest(field, others.filter(isUnread)) : undefined;
      return meant === undefined ? [] : [[field, meant] as const];
    });
  }

  private evaluatedView(name: string, { view, property }: Viewed, { span, before, after }: Evaluation): unknown {
    const { check, each } = property;
    let seen: unknown = null;
    this.copies = new WeakMap();
    try {
      callUserCode(`property ${name}`, () => {
        seen = view(before);
        const first = this.recording(seen, []);
        const second = after === before ? first : this.recording(view(after), []);
        const end = Math.min(span.to, each?.count(first) ?? 1);
        for (let member = span.from; member < end; member++)
          if (each === undefined) check(first, second);
          else each.check(member, first, second);
      });
    } catch {
      // The property may need the original objects, as `sentBetween` does. The reads made so far still count.
    }
    return seen;
  }

  /** Returns a recording copy of a collection or plain object. Other values are returned unchanged. */
  private recording(value: unknown, path: Path): unknown {
    if (typeof value !== "object" || value === null) return value;
    const copies = memoised(this.copies, value, () => new Map());
    return memoised(copies, pathText(path), () => {
      if (sizeOf(value) !== undefined) return this.recordingCollection(value, path);
      // A state has a prototype of its own.
      const isRecord = path.length === 0 || Object.getPrototypeOf(value) === Object.prototype;
      return isRecord ? this.recordingObject(value, path) : value;
    });
  }

  private recordingObject(object: object, path: Path): object {
    const get = (_: object, field: string | symbol) => {
      if (typeof field === "symbol") return Reflect.get(object, field);
      if (field in object) this.present.add(field);
      else this.noteMissing(object, [...path, field], get);
      return this.recording(Reflect.get(object, field), [...path, field]);
    };
    const ownKeys = (target: object) => {
      this.enumerated.push(path);
      return Reflect.ownKeys(target);
    };
    // A proxy for a frozen object must return the original values, so use a stand-in target with the same keys.
    return new Proxy(Object.fromEntries(Object.keys(object).map((field) => [field, undefined])), { get, ownKeys });
  }

  private noteMissing(holder: object, path: Path, trap: Trap): void {
    const field = path.at(-1) as string;
    if (PROBED.includes(field)) return;
    if (!this.missing.has(pathText(path)) && isCalledByAssertion(trap)) return;
    this.absent.set(field, sizeOf(holder) === undefined ? Object.keys(holder) : []);
    this.missing.set(pathText(path), path);
  }

  /** The members of a Map or Set are not followed, because a copy could not be looked up. */
  private recordingCollection(collection: object, path: Path): object {
    const inner = [...path, EACH];
    const target = Array.isArray(collection) ? collection.map((each) => this.recording(each, inner)) : collection;
    const get = (_: object, key: PropertyKey) => {
      const found = Reflect.get(target, key);
      // Reading beyond the end of an array is normal, but a name is that of another type, or of a member's field.
      const isName = typeof key === "string" && Number.isNaN(Number(key)) && key !== "undefined";
      if (isName && found === undefined) this.noteMissing(target, [...path, key], get);
      const isMethod = typeof found === "function";
      if (isMethod ? !LOOKUPS.includes(key) : key === "length" || key === "size") {
        const use = memoised(this.uses, pathText(path), (): Use => ({ path, isIterated: false, hasMembers: false }));
        use.isIterated ||= isMethod && !isCalledByAssertion(get);
        use.hasMembers ||= sizeOf(collection) !== 0;
      }
      // The methods of a Map or Set do not accept a proxy.
      return isMethod && key !== "constructor" ? found.bind(target) : found;
    };
    return new Proxy(target, { get });
  }
}
