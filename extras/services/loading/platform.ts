/**
 * The globals and built-in modules that loaded code sees. Anything that a replay could not reproduce is either modeled
 * or forbidden. This guards against oversights; it is not a security boundary.
 */
import { createRequire } from "node:module";
import { types } from "node:util";
import { currentLoop, refuse, runningLoop } from "../replay/event-loop.ts";
import { ReplayedPromise } from "../replay/promise.ts";
import { Run } from "../replay/run.ts";
import { currentStack, startsInPackage } from "../replay/stack.ts";
import { idSources, randomNumber } from "./random.ts";
import { nextTick, queueMicrotask, timeoutSignal, timerPromises, timers } from "./timers.ts";
import { weakCollections } from "./variables.ts";

/** What the user has allowed: a frozen clock, and arbitrary random numbers. */
export interface Fixed {
  readonly now?: number | undefined;
  readonly random: boolean;
}

type Members = Readonly<Record<PropertyKey, unknown>>;

const HINTS = {
  io: "Pass it in as a dependency that calls another process, or leave its module out with `replace`.",
  clock: "If no decision depends on elapsed time, give `load` a fixed `now`. Otherwise get the time from a call.",
};

/** Returns a proxy for an object or function. Calling it, or any function in it, is an error. */
function refused(name: string, real: unknown, hint = HINTS.io, allowed: Members = {}): unknown {
  if (Object(real) !== real || Array.isArray(real)) return real;
  const stop = () => refuse(`uses ${name}`, hint);
  return new Proxy(real as object, {
    apply: stop,
    construct: stop,
    get(target, key) {
      if (Object.hasOwn(allowed, key)) return allowed[key];
      const member: unknown = Reflect.get(target, key);
      const { writable, configurable = true } = Object.getOwnPropertyDescriptor(target, key) ?? {};
      const isInherent = typeof key === "symbol" || key === "prototype" || key in Object.prototype;
      // A proxy must return the real value of a non-writable, non-configurable property.
      return isInherent || !(writable || configurable) ? member : refused(`${name}.${key}`, member, hint);
    },
    getOwnPropertyDescriptor: (target, key) => Object.getOwnPropertyDescriptor(target, key),
  });
}

/** Returns a view of an object or function with some members replaced. */
function withMembers<T extends object>(real: T, members: Members, handler: ProxyHandler<T> = {}): T {
  const get = (target: T, key: PropertyKey) => (Object.hasOwn(members, key) ? members[key] : Reflect.get(target, key));
  return new Proxy(real, { get, ...handler });
}

const pick = (real: object, names: readonly string[]) =>
  Object.fromEntries(names.map((name) => [name, Reflect.get(real, name)]));

/** Replaces the class of the same name in `node:async_hooks`. */
class AsyncLocalStorage {
  getStore(): unknown {
    return runningLoop()?.context.get(this);
  }

  run(store: unknown, callback: (...given: unknown[]) => unknown, ...given: unknown[]): unknown {
    return currentLoop().withValue(this, store, () => callback(...given));
  }

  exit(callback: (...given: unknown[]) => unknown, ...given: unknown[]): unknown {
    return this.run(undefined, callback, ...given);
  }

  enterWith(store: unknown): void {
    const loop = currentLoop();
    loop.context = new Map(loop.context).set(this, store);
  }
}

/** Replaces `promisify` of `node:util`, which returns native promises. */
const promisify = Object.assign(
  (original: (...given: unknown[]) => void): unknown =>
    (types.isProxy(original) ? undefined : Reflect.get(original, promisify.custom)) ??
    function (this: unknown, ...given: unknown[]) {
      return new ReplayedPromise((resolve, reject) =>
        original.call(this, ...given, (error: unknown, value: unknown) => (error ? reject(error) : resolve(value))),
      );
    },
  { custom: Symbol.for("nodejs.util.promisify.custom") },
);

/** Returns a copy of `process.env`, which can be changed only while modules are being imported. */
function environment(): object {
  const allow = (name: PropertyKey) => {
    if (runningLoop() instanceof Run)
      refuse(`changes process.env.${String(name)}`, "Flows cannot share it. Pass it on.");
    return true;
  };
  return new Proxy(
    { ...process.env },
    {
      set: (copy, name, value) => allow(name) && Reflect.set(copy, name, String(value)),
      deleteProperty: (copy, name) => allow(name) && Reflect.deleteProperty(copy, name),
    },
  );
}

/** Loaded code is replayed many times, so its output would be useless. */
const silentConsole = new Proxy({}, { get: () => () => undefined });
const silentStream = { write: () => true, isTTY: false };

/** The built-in modules whose functions depend only on their arguments. */
const PURE =
  /^(?:assert|buffer|diagnostics_channel|events|path|punycode|querystring|string_decoder|url|util\/types)(?:\/|$)/;
const PURE_CRYPTO = ["createHash", "createHmac", "createSecretKey", "hash", "KeyObject", "timingSafeEqual"];
const PURE_PROCESS = ["argv", "versions", "cwd"];
const IO_GLOBALS = ["fetch", "WebSocket", "EventSource", "BroadcastChannel", "MessageChannel"];

export interface Platform {
  readonly globals: Members;
  /** Returns the stand-in for a built-in module. */
  builtIn(specifier: string): unknown;
}

export function platformOf({ now, random }: Fixed): Platform {
  const clock = (name: string, convert = (milliseconds: number): unknown => milliseconds) => {
    return () => {
      if (now === undefined) return refuse(`reads the clock with ${name}`, HINTS.clock);
      runningLoop()?.warnings.add("reads a stopped clock, so no deadline is ever reached");
      return convert(now);
    };
  };
  const hrtime = Object.assign(
    clock("process.hrtime", () => [0, 0]),
    { bigint: clock("process.hrtime.bigint", () => 0n) },
  );
  const processOfModel = refused("process", process, HINTS.io, {
    ...pick(process, PURE_PROCESS),
    env: environment(),
    nextTick,
    hrtime,
    uptime: clock("process.uptime", () => 0),
    stdout: silentStream,
    stderr: silentStream,
  });
  const performanceOfModel = refused("performance", performance, HINTS.clock, {
    now: clock("performance.now", () => 0),
  });
  const webcrypto = refused("crypto", crypto, HINTS.io, idSources);
  const dateHandler: ProxyHandler<DateConstructor> = {
    construct: (date, parts, made) => Reflect.construct(date, parts.length > 0 ? parts : [clock("new Date")()], made),
    apply: clock("Date", (time) => new Date(time).toString()),
  };
  const globals: Record<string, unknown> = {
    ...timers,
    ...weakCollections,
    ...Object.fromEntries(IO_GLOBALS.map((name) => [name, refused(name, () => undefined)])),
    Promise: ReplayedPromise,
    queueMicrotask,
    AbortSignal: withMembers(AbortSignal, { timeout: timeoutSignal }),
    Date: withMembers(Date, { now: clock("Date.now") }, dateHandler),
    Math: withMembers(Math, { random: () => randomNumber(random) }),
    Temporal: undefined,
    console: silentConsole,
    crypto: webcrypto,
    performance: performanceOfModel,
    process: processOfModel,
  };
  const modules: Readonly<Record<string, (real: object) => unknown>> = {
    async_hooks: (real) => refused("async_hooks", real, HINTS.io, { AsyncLocalStorage }),
    console: () => silentConsole,
    crypto: (real) => refused("crypto", real, HINTS.io, { ...pick(real, PURE_CRYPTO), ...idSources, webcrypto }),
    perf_hooks: (real) => refused("perf_hooks", real, HINTS.clock, { performance: performanceOfModel }),
    process: () => processOfModel,
    timers: () => ({ ...timers, promises: timerPromises }),
    "timers/promises": () => timerPromises,
    tty: (real) => refused("tty", real, HINTS.io, { isatty: () => false }),
    util: (real) => withMembers(real, { promisify }),
  };
  const builtIn = (specifier: string) => {
    const name = specifier.replace(/^node:/, "");
    const real = createRequire(import.meta.url)(specifier) as object;
    return PURE.test(name) ? real : (modules[name]?.(real) ?? refused(name, real));
  };
  return { globals, builtIn };
}

/** Returns the global object for one instance of a bundle, and the object that holds what user code adds to it. */
export function globalObjectOf({ globals }: Platform): { readonly global: object; readonly added: object } {
  const added = {};
  // Packages keep registries on the global object. Flows may change them, like any other package variable.
  const ofPackages = {};
  const ownerOf = (key: PropertyKey) =>
    [added, ofPackages, globals].find((each) => Object.hasOwn(each, key)) ?? globalThis;
  const global = new Proxy(added, {
    set: (_, key, value) => Reflect.set(startsInPackage(currentStack()) ? ofPackages : added, key, value),
    get: (_, key) => Reflect.get(ownerOf(key), key),
    has: (_, key) => key in ownerOf(key),
  });
  return { global, added };
}
