/**
 * Recognises common variations of a replicated log that `logModel` does not assume by default: servers that lose
 * nothing in a crash, a reliable connection, and a log that is kept only in memory. If a failure may be due to one of
 * the last two, the report gets a hint on how to declare it.
 */
import type { Event } from "synod";
import { DURABILITY_LEMMAS } from "../log-lemmas/index.ts";
import type { AnyLogNode, LogModelValues, ResolvedLogOptions } from "./options.ts";

/** Returns whether a crash cannot change a server. */
export function losesNothing({ initial, durable, restart, unsynced }: AnyLogNode): boolean {
  if (durable === undefined || restart !== undefined || unsynced) return false;
  return Object.keys(initial(0)).every((field) => durable.includes(field));
}

/** Returns whether no durable field can be a log. A log is a collection, whereas an epoch or a vote is not. */
function hasNoDurableLog({ initial, durable = [] }: AnyLogNode): boolean {
  const state = initial(0);
  // A node that wraps an object has no fields until it starts, so nothing is known about what it saves.
  if (Object.keys(state).length === 0) return false;
  return durable.every((field) => typeof state[field] !== "object" || state[field] === null);
}

const TCP_HINT =
  "fifo() keeps the order, but this job still loses and duplicates messages, as a connection that breaks can. Only " +
  "if the protocol may assume that none does, add to logModel: draw: { losses: [0], duplicates: [0] }";

const IN_MEMORY_LOG_HINT =
  "`durable` lists no log. If servers recover theirs from their peers by design, tell logModel when one does, as in: " +
  'recovering: ({ status }) => status === "recovering"';

/** Returns the model's `hintFor` function, which gets the violated property and the events of the failing run. */
export function createHintProvider(
  { recovering }: ResolvedLogOptions,
  { losses }: LogModelValues,
  server: AnyLogNode,
  isOrdered: boolean,
) {
  return (property: string, events: readonly Event[]): string | undefined => {
    const has = (wanted: Event["kind"]) => events.some(({ kind }) => kind === wanted);
    const isStall = property === "termination";
    // With any budget of losses, the check of termination starts by dropping the messages in flight.
    if (isOrdered && (has("lose") || has("duplicate") || (isStall && losses > 0))) return TCP_HINT;
    const mayHaveLostLog =
      has("restart") && (isStall || DURABILITY_LEMMAS.includes(property)) && hasNoDurableLog(server);
    return mayHaveLostLog && recovering === undefined ? IN_MEMORY_LOG_HINT : undefined;
  };
}
