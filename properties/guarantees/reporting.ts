/**
 * Decides under which guarantee a violation is reported. The rules are evaluated whatever `without` lists, and this is
 * where it hides their reports.
 */
import type { Breach } from "../state-machine/facts.ts";
import type { MachineHistory } from "../state-machine/history.ts";
import type { Guarantee, MachineSettings } from "../state-machine/options.ts";
import { findDroppedEntry, findUnstoredEntry } from "../state-machine/storage.ts";

/**
 * The guarantees that each kind of violation breaks. It is reported once, under the first that is not left out. So a
 * protocol that may execute duplicates, for example, still cannot have just any state.
 */
const BROKEN_GUARANTEES = {
  conflict: ["agreement"],
  "unstored-entry": ["agreement", "gc-safety"],
  "dropped-entry": ["gc-safety", "agreement"],
  "out-of-order": ["in-order-execution"],
  "undecided-execution": ["in-order-execution"],
  "undecided-snapshot": ["gc-safety", "in-order-execution"],
  "wrong-reply": ["exactly-once"],
  "executed-duplicates": ["exactly-once"],
  "wrong-state": ["exactly-once", "in-order-execution"],
  "wrong-snapshot": ["gc-safety", "in-order-execution", "exactly-once"],
} as const satisfies Record<string, readonly Guarantee[]>;

type BreachKind = keyof typeof BROKEN_GUARANTEES;

/** Returns the guarantee that reports a kind of violation, or undefined if it is hidden. */
export function findReporter(kind: BreachKind, { without }: MachineSettings): Guarantee | undefined {
  return BROKEN_GUARANTEES[kind].find((each) => !without.includes(each));
}

/** Remembers the first violation of a guarantee. A hidden one is not kept, since it would only add states. */
export function recordBreach(
  history: MachineHistory,
  kind: BreachKind,
  breach: Breach | undefined,
  settings: MachineSettings,
): MachineHistory {
  if (breach === undefined) return history;
  const guarantee = findReporter(kind, settings);
  if (guarantee === undefined || guarantee in history.broken) return history;
  return { ...history, broken: { ...history.broken, [guarantee]: breach } };
}

/** With the option `quorum`: finds a decided entry that too few nodes keep, if this guarantee reports it. */
export function findMissingQuorum(
  { storage, decided }: MachineHistory,
  guarantee: Guarantee,
  settings: MachineSettings,
): Breach | undefined {
  if (storage === undefined) return undefined;
  const find = (kind: BreachKind, findEntry: typeof findDroppedEntry) =>
    findReporter(kind, settings) === guarantee ? findEntry(storage, decided, settings.quorum) : undefined;
  return find("dropped-entry", findDroppedEntry) ?? find("unstored-entry", findUnstoredEntry);
}
