/**
 * Runs handler probes (random/walk/probes.ts) safely. The handler may get a message that no run would give it, so even
 * a correct one may print errors or loop forever. Its console is silenced, and a timeout stops it.
 */

import { createContext, Script } from "node:vm";
import { computeOnce } from "../../../base/memo.ts";
import { runTracked } from "../../../base/thread-status.ts";
import { watchSilently } from "../deferred/watch.ts";
import { silentConsole } from "./ambient.ts";
import { runWithPlainClones } from "./structured-clone.ts";

/** About a thousand times what a batch of probes needs. With much more, a loop that allocates could fill the heap. */
const TIMEOUT_MS = 1000;

let isActive = false;
/** The probes run inside a `vm` script, because only a script can be stopped without ending its thread. */
const getRunner = computeOnce(() => ({ script: new Script("makeProbes()"), context: createContext() }));

export const isProbing = (): boolean => isActive;

/** Runs a batch of probes under one timeout. The timeout starts a thread, which takes longer than several probes. */
export function runProbes(makeProbes: () => void): "finished" | "timed out" {
  const outer = { isActive, console: globalThis.console };
  const { script, context } = getRunner();
  globalThis.console = silentConsole;
  isActive = true;
  context.makeProbes = makeProbes;
  try {
    // A timeout skips the `finally` blocks within the script, so these three restore what a call of user code changes.
    runTracked("a probe step", () =>
      watchSilently(() =>
        runWithPlainClones(() => script.runInContext(context, { timeout: TIMEOUT_MS, displayErrors: false })),
      ),
    );
    return "finished";
  } catch (thrown) {
    if ((thrown as { code?: unknown } | null)?.code === "ERR_SCRIPT_EXECUTION_TIMEOUT") return "timed out";
    throw thrown;
  } finally {
    context.makeProbes = undefined;
    isActive = outer.isActive;
    globalThis.console = outer.console;
  }
}
