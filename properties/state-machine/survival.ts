/**
 * Whether a log entry has survived a crash. The facts do not say where a node keeps its log, so the only evidence is
 * whether its state still mentions the ids of the entry.
 */
import { type Crash, sameValue } from "synod";

/** Counts the occurrences of an id in a value, as a string or as a key. */
function mentionsOf(id: string, value: unknown): number {
  if (typeof value !== "object" || value === null) return value === id ? 1 : 0;
  const parts = Symbol.iterator in value ? [...(value as Iterable<unknown>)] : Object.entries(value);
  return parts.reduce((sum: number, part) => sum + mentionsOf(id, part), 0);
}

/**
 * Returns the fate of an entry that one of some states held. If only some mentions are gone, they may have been the log
 * or a cache. If all are, the entry may still be encoded in whatever has survived.
 */
export function fateOf(ids: readonly string[], held: readonly unknown[], crash: Crash): "kept" | "lost" | "unknown" {
  if (held.every((state) => sameValue(state, crash.after))) return "kept";
  const counts = ids.map((id) => ({
    before: Math.max(...held.map((state) => mentionsOf(id, state))),
    after: mentionsOf(id, crash.after),
  }));
  if (crash.isBlank) return counts.some(({ before, after }) => before > 0 && after === 0) ? "lost" : "unknown";
  return counts.length > 0 && counts.every(({ before, after }) => before > 0 && after >= before) ? "kept" : "unknown";
}
