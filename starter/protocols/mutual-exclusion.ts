/** Mutual exclusion: no two clients hold the lock at the same time. */
import { always, violation } from "synod";

/** The clients share this type. With a plain `string`, renaming a phase would silently disable the property. */
export type Phase = "idle" | "waiting" | "holding" | "done";

/**
 * The part of the state that the property reads. The array of a role must be `readonly`, or the type does not match.
 * For the whole state, keep the result of `actorSystem` in a variable, and use `ReturnType<typeof system.state>`.
 */
export interface Clients {
  readonly nodes: { readonly client: readonly { readonly phase: Phase }[] };
}

export const mutualExclusion = always<Clients>("mutual-exclusion", ({ nodes }) => {
  const holders = nodes.client.flatMap(({ phase }, index) => (phase === "holding" ? [`client ${index}`] : []));
  // Return undefined if the property holds. Otherwise return a violation whose message names the nodes involved.
  return holders.length > 1 ? violation(`${holders.join(" and ")} hold the lock`) : undefined;
});
