/**
 * `synod replay --debug`: repeats the handler of one step under Node's inspector. The inspector belongs to this
 * thread and is open only for that step, so no breakpoint is hit by the other calls that a replay makes.
 */
import type { Session } from "node:inspector/promises";
import { pluralise } from "../base/numbers.ts";
import { toPrintable } from "../base/printable.ts";
import { createParameterError } from "../errors.ts";
import type { StepExecution } from "../modelling/trace/executions.ts";
import type { HandlerFunction } from "../modelling/values/purity/handler-calls.ts";
import type { Terminal } from "./shared/cli/terminal.ts";

/**
 * Waits for a debugger to attach, and runs the handler of a step again with a breakpoint at its start. Throws SYN004 if
 * the step runs no handler, or if the inspector cannot listen.
 */
export async function debugStep(
  executions: readonly StepExecution[],
  step: number,
  { stderr }: Terminal,
): Promise<void> {
  const createDebugError = (problem: string, hint?: string) =>
    createParameterError(`cannot debug step ${step}: ${problem}`, hint);
  const calls = executions[step]?.calls;
  if (calls === undefined)
    throw createDebugError(`the run ends after ${pluralise(executions.slice(1).length, "step")}`);
  const { what, handler } = calls.find((call) => call.handler !== undefined) ?? {};
  if (what === undefined || handler === undefined) throw createDebugError("it runs no handler");

  const inspector = await import("node:inspector/promises");
  inspector.open(process.debugPort);
  // With `--inspect` in NODE_OPTIONS, a launcher such as npx has opened its own inspector on that port. Port 0 makes
  // Node pick a free one, and print it.
  if (inspector.url() === undefined && /--inspect(?!-port)/.test(process.env.NODE_OPTIONS ?? "")) inspector.open(0);
  if (inspector.url() === undefined)
    throw createDebugError(
      "the inspector cannot listen",
      "Choose another port, as in NODE_OPTIONS=--inspect-port=9230.",
    );
  stderr.write(`To stop in step ${step} (${toPrintable(what)}), attach your editor or open chrome://inspect.\n`);
  inspector.waitForDebugger();
  const session = new inspector.Session();
  session.connect();
  await setOneTimeBreakpoint(handler, session);
  try {
    for (const { run } of calls) run();
  } catch {
    // The replay reports this exception.
  }
  session.disconnect();
  inspector.close();
}

/** The global that holds the handler. The inspector can refer to a function only as the result of an expression. */
const HANDLER_GLOBAL = "synodHandler";

async function setOneTimeBreakpoint(handler: HandlerFunction, session: Session): Promise<void> {
  await session.post("Debugger.enable");
  Reflect.set(globalThis, HANDLER_GLOBAL, handler);
  const { result } = await session.post("Runtime.evaluate", { expression: HANDLER_GLOBAL });
  // A handler may call itself, so the condition is true only the first time.
  const condition = `"${HANDLER_GLOBAL}" in globalThis && delete globalThis.${HANDLER_GLOBAL}`;
  await session.post("Debugger.setBreakpointOnFunctionCall", { objectId: result.objectId, condition });
}
