/** Random values for loaded code. Each is the same in every replay, and differs from those of every other flow. */
import { refuse, runningLoop } from "../replay/event-loop.ts";
import { Run } from "../replay/run.ts";

function randomBytes(size: number, callback?: (error: null, bytes: Buffer) => void): Buffer {
  const run = runningLoop();
  if (!(run instanceof Run))
    return refuse("generates a random value outside a flow", "Generate it in a flow, but not inside `here`.");
  const bytes = Buffer.from(run.generateBytes(size));
  if (callback !== undefined) run.nextTick(run.bound(() => callback(null, bytes)));
  return bytes;
}

function randomUUID(): string {
  const hex = randomBytes(16).toString("hex");
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-8${hex.slice(17, 20)}-${hex.slice(20)}`;
}

function getRandomValues<View extends ArrayBufferView>(view: View): View {
  new Uint8Array(view.buffer, view.byteOffset, view.byteLength).set(randomBytes(view.byteLength));
  return view;
}

/** The functions of `node:crypto` and the global `crypto` that applications use to generate ids and tokens. */
export const idSources = { randomBytes, randomUUID, getRandomValues, randomFillSync: getRandomValues };

/** The number of bytes in a random number. */
const PRECISION = 6;

/** Stands in for `Math.random`. Code may branch on its result, so the user has to opt in. */
export function randomNumber(isAllowed: boolean): number {
  if (!isAllowed)
    refuse(
      "uses Math.random",
      "For ids or jitter, give `load` the option `random: true`. For a decision, call a handler that uses `choose`.",
    );
  return randomBytes(PRECISION).readUIntBE(0, PRECISION) / 2 ** (8 * PRECISION);
}
