/** An HTTP service with idempotency keys. Repeating a request with the same key returns the original response. */

import { canonicalText, type Draft } from "synod";
import { copied, Failure, later, outcomeOf, type Settlement, withFields } from "./outcome.ts";
import { defineProcess, type Handlers, type Handling, type Process } from "./process.ts";
import { setSorted } from "./sorted-record.ts";
import { requireOptions } from "./words.ts";

interface Answered {
  readonly key: string;
  readonly request: string;
  readonly outcome: Settlement;
}

/** A request that has begun but has not been answered yet. */
interface Running {
  readonly connection: string;
  /** Present once the request has taken effect. */
  readonly outcome?: Settlement;
}

/** The state that a service keeps about idempotency keys. */
export interface Keys {
  /** The stored response for each key, oldest first. */
  readonly answered: readonly Answered[];
  /** The request that is being handled for each key. */
  readonly keysInUse?: Readonly<Record<string, Running>>;
}

interface KeyOptions {
  /** Whether keys expire, oldest first. A request that is repeated after that is handled again. */
  readonly keysExpire?: boolean;
  /** Whether a request fails with `idempotency key in use` while another one with its key is being handled. */
  readonly keysConflict?: boolean;
}

const OF_A_PROCESS = ["name", "initial", "on", "optional", "hidden", "flows", "loops", "once", "timers", "durable"];

type Keyed<On> = {
  readonly [K in keyof On]: On[K] extends (self: infer S, request: infer R, ...more: infer M) => infer A
    ? (self: S, request: (unknown extends R ? object : R) & { readonly idempotencyKey?: string }, ...more: M) => A
    : never;
};

/**
 * Defines a process whose requests may carry an `idempotencyKey`. Reusing a key for a different request is rejected.
 * By default, keys are kept forever, and a request is refused while another one with its key is being handled.
 *
 * The first request with a key may pause before and after its effect, which a trace shows as `waits`. A posted request
 * never pauses, and is dropped if its key is in use.
 */
export function defineHttpService<Local extends object, On extends Handlers<Local>>(
  definition: Omit<Process<Local, On, Record<never, never>>, "flows" | "loops" | "once"> & KeyOptions,
) {
  requireOptions("defineHttpService", definition, [...OF_A_PROCESS, "keysExpire", "keysConflict"]);
  const { initial = () => ({}) as Local, on, timers, keysExpire = false, keysConflict = true, ...process } = definition;
  const handlers = Object.entries<Handlers<Local>[string]>(on ?? {}).map(([type, handle]) => [
    type,
    (self: Draft<Local & Keys>, { idempotencyKey: key, ...rest }: { idempotencyKey?: string }, context: Handling) => {
      const run = () => handle(self as Draft<Local>, rest, context);
      if (key === undefined) return run();
      const keyed = { self: self as Keys, key, request: canonicalText({ type, ...rest }), run };
      const outcome = keysConflict ? handleInPhases(keyed, context) : handleOnce(keyed);
      if (outcome === later) return later;
      if ("failed" in outcome) throw new Failure(outcome.failed);
      return outcome.ok;
    },
  ]);
  const keys: Keys = { answered: [], ...(keysConflict && { keysInUse: {} }) };
  return defineProcess({
    ...process,
    // A call outlasts a crash of its callee, and must not take effect a second time.
    ...(process.durable && keysConflict && { durable: [...process.durable, "keysInUse"] }),
    initial: (index: number) => withFields(process.name, initial(index), keys),
    on: Object.fromEntries(handlers) as Keyed<On> & Handlers<Local & Keys>,
    timers: {
      ...timers,
      ...(keysExpire && {
        "idempotency key expires": {
          enabled: ({ answered }: Keys) => answered.length > 0,
          run(self: object) {
            Object.assign(self, { answered: (self as Keys).answered.slice(1) });
          },
        },
      }),
    },
  } as Process<Local & Keys, Keyed<On> & Handlers<Local & Keys>, Record<never, never>>);
}

interface KeyedRequest {
  readonly self: Keys;
  readonly key: string;
  readonly request: string;
  run(): unknown;
}

/** Returns the stored outcome for the key, or else runs the handler and stores its outcome. */
function handleOnce({ self, key, request, run }: KeyedRequest): Settlement | typeof later {
  const earlier = self.answered.find((each) => each.key === key);
  if (earlier && earlier.request !== request) return { failed: "idempotency key of another request" };
  if (earlier) return copied(earlier.outcome);
  const outcome = outcomeOf(run);
  if ("ok" in outcome && outcome.ok === later) return later;
  Object.assign(self, { answered: [...self.answered, { key, request, outcome: copied(outcome) }] });
  return outcome;
}

/** Lets the first request with a key pause once before and once after its effect, and refuses others meanwhile. */
function handleInPhases(keyed: KeyedRequest, { connection, choose }: Handling): Settlement | typeof later {
  const { self, key } = keyed;
  const running = Object.entries(self.keysInUse ?? {}).find(([each]) => each === key)?.[1];
  if (running && running.connection !== connection) return { failed: "idempotency key in use" };
  const isRepeated = !running && self.answered.some((each) => each.key === key);
  // A posted request cannot wait.
  if (connection === undefined || isRepeated) return handleOnce(keyed);
  const others = Object.fromEntries(Object.entries(self.keysInUse ?? {}).filter(([each]) => each !== key));
  const pauses = () => choose(["goes on", "pauses"]) === "pauses";
  const hold = (outcome?: Settlement): typeof later => {
    Object.assign(self, { keysInUse: setSorted(others, key, { connection, ...(outcome && { outcome }) }) });
    return later;
  };
  if (!running && pauses()) return hold();
  const outcome = copied(running?.outcome ?? handleOnce(keyed));
  if (outcome === later) return hold();
  if (!running?.outcome && pauses()) return hold(outcome);
  Object.assign(self, { keysInUse: others });
  return outcome;
}
