/**
 * A job queue with a visibility timeout and at-least-once delivery, like a Redis stream with a consumer group. With
 * `survivingCopies`, it can also deliver a job that has been deleted, like a standard queue of Amazon SQS.
 */
import type { Address, Draft } from "synod";
import { later } from "./outcome.ts";
import { defineProcess, type Handling } from "./process.ts";
import { refuse, requireOptions } from "./words.ts";

interface Job<T> {
  /** The number of jobs sent before this one. */
  readonly id: number;
  readonly body: T;
}

/** The state of a queue, as seen by properties. */
export interface QueueState<T> {
  readonly sent: number;
  /** The jobs available to be received. */
  readonly visible: readonly Job<T>[];
  /** The jobs received but not yet deleted, in order of receipt, each with its receiver. */
  readonly taken: readonly (Job<T> & { readonly by: Address })[];
  /** How many more deletes may leave a copy behind. Present only with the option `survivingCopies`. */
  readonly copiesLeft?: number;
}

interface QueueOptions {
  /** The number of deletes in a run that may leave a copy of the job in the queue. The default is 0. */
  readonly survivingCopies?: number;
}

/** Defines a queue that initially holds the given jobs. Jobs may be received in any order. */
export function defineQueue<T>(first: readonly T[] = [], options: QueueOptions = {}) {
  if (!Array.isArray(first))
    refuse("the first argument of defineQueue is not an array", "Pass the initial jobs, or `[]`, before the options.");
  requireOptions("defineQueue", options, ["survivingCopies"]);
  const { survivingCopies = 0 } = options;
  if (!Number.isInteger(survivingCopies) || survivingCopies < 0)
    refuse("survivingCopies of defineQueue is not a whole number", "It limits the copies in a run. 1 finds most bugs.");
  const copies = survivingCopies > 0 && { copiesLeft: survivingCopies };
  type Self = Draft<QueueState<T>>;
  const job = (body: T, id: number) => ({ id, body });
  return defineProcess({
    name: "queue",
    initial: (): QueueState<T> => ({ sent: first.length, visible: first.map(job), taken: [], ...copies }),
    on: {
      send(self: Self, { body }: { body: T }): void {
        self.visible.push(job(body, self.sent) as Draft<Job<T>>);
        self.sent += 1;
      },
      /** Waits for a job, and hides it from other receivers until it is deleted or its visibility timeout expires. */
      receive(self: Self, _: unknown, { from, choose }: Handling) {
        if (self.visible.length === 0) return later;
        const [{ id, body }] = self.visible.splice(choose([...self.visible.keys()]), 1) as [Job<T>];
        self.taken.push({ id, body, by: from } as Self["taken"][number]);
        return { id, body };
      },
      /** Deletes a job. The delete may have no effect if another process has received the job in the meantime. */
      delete(self: Self, { id }: { id: number }, { from, choose }: Handling): void {
        const isStale = self.taken.some((each) => each.id === id && each.by !== from);
        if (isStale && choose(["keep", "delete"]) === "keep") return;
        const deleted = [...self.visible, ...self.taken].find((each) => each.id === id);
        self.visible = self.visible.filter((each) => each.id !== id);
        self.taken = self.taken.filter((each) => each.id !== id);
        if (!deleted || !self.copiesLeft || choose(["is gone", "survives"]) === "is gone") return;
        self.copiesLeft -= 1;
        self.visible.push({ id, body: deleted.body });
      },
    },
    optional: ["send", "receive", "delete", "visibility timeout"],
    hidden: ["sent", "visible", "taken"],
    timers: {
      // All visibility timeouts have the same length, so jobs become visible again in order of receipt.
      "visibility timeout": {
        enabled: ({ taken }: QueueState<T>) => taken.length > 0,
        run(self: Self) {
          const [back] = self.taken.splice(0, 1);
          if (back) self.visible.push({ id: back.id, body: back.body });
        },
      },
    },
  });
}
