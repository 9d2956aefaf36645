/**
 * Copes with a limit on the address space (`ulimit -v`), which some batch systems set. Node reserves far more than it
 * uses, and under such a limit it fails in ways that look like a full heap or a bug in the model.
 */

import { readFileSync } from "node:fs";
import { tryOrUndefined } from "../../../base/try-or-undefined.ts";

/** Stops V8 from reserving 10 GB for each WebAssembly memory. It cannot be set once Node has started. */
const NO_TRAP_HANDLER_FLAG = "--disable-wasm-trap-handler";

/** Returns a hint if the address space is limited. */
export function findAddressSpaceHint(): string | undefined {
  // Only Linux has this file.
  const limits = tryOrUndefined(() => readFileSync("/proc/self/limits", "utf8")) ?? "";
  const [, bytes] = /^Max address space +(\d+)/m.exec(limits) ?? [];
  if (bytes === undefined) return undefined;
  const hasFlag = [...process.execArgv, process.env.NODE_OPTIONS ?? ""].some((each) =>
    each.includes(NO_TRAP_HANDLER_FLAG),
  );
  const remedy = hasFlag ? "Pass --workers 1" : `Set NODE_OPTIONS=${NO_TRAP_HANDLER_FLAG}, pass --workers 1`;
  const cause = `ulimit -v allows ${Math.round(Number(bytes) / 1e9)} GB of address space, and Node reserves more than it uses`;
  return `${cause}. ${remedy}, or raise the limit.`;
}
