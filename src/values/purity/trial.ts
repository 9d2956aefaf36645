/**
 * During a trial, a handler may get a message that no run would give it, so even a correct one may complain or loop
 * forever. Its console is silenced, and a call that does not return is stopped.
 */
import { Console } from "node:console";
import { Writable } from "node:stream";
import { type Context, createContext, Script } from "node:vm";

const TIMEOUT_MS = 100;
/** One timeout may be a pause of the machine. A handler that has two within so many calls gets no more trials. */
const PROBATION = 1000;

let isActive = false;
let silent: Console | undefined;
/** Only a script can be stopped without ending its thread. */
let runner: { readonly script: Script; readonly context: Context } | undefined;
/** For each handler that has timed out, the calls that must still return before it is trusted again. */
const probations = new WeakMap<object, number>();

export const isOnTrial = (): boolean => isActive;

export function onTrial<T>(compute: () => T): T {
  const outer = { isActive, console: globalThis.console };
  silent ??= new Console(new Writable({ write: (_chunk, _encoding, done) => done() }));
  globalThis.console = silent;
  isActive = true;
  try {
    return compute();
  } finally {
    isActive = outer.isActive;
    globalThis.console = outer.console;
  }
}

/** Makes a call of a handler. During a trial, it throws if the handler does not return. */
export function callHandler<T>(handler: object | undefined, call: () => T): T {
  if (!isActive || handler === undefined) return call();
  const probation = probations.get(handler) ?? 0;
  if (probation > PROBATION) throw new Error("the handler gets no more trials");
  if (probation > 0) probations.set(handler, probation - 1);
  runner ??= { script: new Script("call()"), context: createContext() };
  runner.context.call = call;
  try {
    return runner.script.runInContext(runner.context, { timeout: TIMEOUT_MS, displayErrors: false });
  } catch (thrown) {
    const hasTimedOut = (thrown as { code?: unknown } | null)?.code === "ERR_SCRIPT_EXECUTION_TIMEOUT";
    if (hasTimedOut) probations.set(handler, probation + PROBATION);
    throw thrown;
  } finally {
    runner.context.call = undefined;
  }
}
