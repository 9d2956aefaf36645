/**
 * The exports of a loaded module, as the model sees them. A model reads them once, but each replay has its own instance
 * of the module, so each use is forwarded to the instance of the running replay.
 */
import { types } from "node:util";
import { SynodError } from "synod";
import { whereIn } from "../replay/stack.ts";

type Callable = (...given: unknown[]) => unknown;

const proxies = new WeakSet<object>();

/** Returns whether an object is part of a loaded module. */
export const isForwarded = (object: object): boolean => proxies.has(object);

/**
 * Returns a proxy for a part of a module. `sample` is that part in an arbitrary instance. `resolve` returns the part
 * and its owner in the instance of the running replay, or undefined if no replay is running.
 */
export function forwarded(
  name: string,
  sample: unknown,
  resolve: () => readonly [part: unknown, owner?: unknown] | undefined,
): unknown {
  const isData = Array.isArray(sample) || types.isMap(sample) || types.isSet(sample) || types.isDate(sample);
  if (Object(sample) !== sample || isData) return sample;
  const inFlow = () => {
    const resolved = resolve();
    if (resolved !== undefined) return resolved;
    throw new SynodError("badDefinition", `the loaded function ${name} is called outside a flow${whereIn()}`, {
      hint: "Call it inside `flows`, `loops` or `once`, or at the top level of a loaded module.",
    });
  };
  const member = (key: string | symbol) => {
    const [part] = resolve() ?? [];
    if (part !== undefined) return Reflect.get(part as object, key);
    const inSample: unknown = Reflect.get(sample as object, key);
    if (typeof key === "symbol" || key in Object.prototype) return inSample;
    return forwarded(key, inSample, () => {
      const [owner] = resolve() ?? [];
      return owner === undefined ? undefined : [Reflect.get(owner as object, key), owner];
    });
  };
  // A proxy for a frozen target could return only the target's own members.
  const target = typeof sample === "function" ? sample.bind(undefined) : { ...(sample as object) };
  const proxy = new Proxy(target, {
    apply(_, __, given) {
      const [part, owner] = inFlow();
      return Reflect.apply(part as Callable, owner, given);
    },
    construct: (_, given) => Reflect.construct(inFlow()[0] as Callable, given),
    get: (_, key) =>
      key === Symbol.hasInstance ? (value: unknown) => value instanceof (inFlow()[0] as Callable) : member(key),
    set() {
      throw new SynodError("badDefinition", `the model changes ${name}, which is loaded anew for every replay`, {
        hint: "Pass the value as an argument, or set it at the top level of a loaded module.",
      });
    },
  });
  proxies.add(proxy);
  return proxy;
}
