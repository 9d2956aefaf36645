/** An HTTP service with idempotency keys. Repeating a request with the same key returns the original response. */
import { canonicalText, type Draft } from "synod";
import { copied, Failure, later, type Outcome, outcomeOf, withFields } from "./outcome.ts";
import { defineProcess, type Handlers, type Handling, type Process } from "./process.ts";

interface Answered {
  readonly key: string;
  readonly request: string;
  readonly outcome: Outcome;
}

/** The stored response for each idempotency key, oldest first. */
export interface Keys {
  readonly answered: readonly Answered[];
}

type Keyed<On> = {
  readonly [K in keyof On]: On[K] extends (self: infer S, request: infer R, ...more: infer M) => infer A
    ? (self: S, request: (unknown extends R ? object : R) & { readonly idempotencyKey?: string }, ...more: M) => A
    : never;
};

/**
 * Defines a process whose requests may carry an `idempotencyKey`. Reusing a key for a different request is rejected.
 * Keys are kept forever unless `keysExpire` is set. In that case they expire oldest first, and a request that is
 * repeated after its key has expired is handled again.
 */
export function defineHttpService<Local extends object, On extends Handlers<Local>>({
  initial = () => ({}) as Local,
  on,
  timers,
  keysExpire = false,
  ...process
}: Omit<Process<Local, On, Record<never, never>>, "flows" | "loops" | "once"> & { readonly keysExpire?: boolean }) {
  const handlers = Object.entries<Handlers<Local>[string]>(on ?? {}).map(([type, handle]) => [
    type,
    (self: Draft<Local & Keys>, { idempotencyKey: key, ...rest }: { idempotencyKey?: string }, context: Handling) => {
      if (key === undefined) return handle(self as Draft<Local>, rest, context);
      const { answered } = self as Keys;
      const request = canonicalText({ type, ...rest });
      const earlier = answered.find((each) => each.key === key);
      if (earlier && earlier.request !== request) throw new Failure("idempotency key of another request");
      const outcome = earlier ? copied(earlier.outcome) : outcomeOf(() => handle(self as Draft<Local>, rest, context));
      if ("ok" in outcome && outcome.ok === later) return later;
      if (!earlier) Object.assign(self, { answered: [...answered, { key, request, outcome: copied(outcome) }] });
      if ("failed" in outcome) throw new Failure(outcome.failed);
      return outcome.ok;
    },
  ]);
  return defineProcess({
    ...process,
    initial: (index: number) => withFields(process.name, initial(index), { answered: [] }) as Local & Keys,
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
