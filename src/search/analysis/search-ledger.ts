/**
 * Builds the *ledger* of a search: one entry for each property, witness and failing saved trace, which says how far it
 * was checked. src/verdict/ decides from the ledgers of all configurations whether a model passes.
 */
import { createLedger, type Ledger, type LedgerEntry } from "../../verdict/ledger.ts";
import type { CheckResult, PropertyResult } from "./result.ts";

export function createSearchLedger(result: CheckResult): Ledger {
  const { replayOf, properties, witnesses } = result;
  const failing = properties.flatMap(({ counterexample }) => counterexample?.saved ?? []);
  const saved = failing.map((name): LedgerEntry => ({ name, of: "saved failure", status: "violated" }));
  if (replayOf !== undefined) return createLedger(result, "replay", saved);
  return createLedger(result, "search", [
    ...properties.map((each): LedgerEntry => ({ name: each.name, of: "property", status: getEntryStatus(each) })),
    ...witnesses.map(({ name, reached }) => createWitnessEntry(name, reached)),
    ...saved,
  ]);
}

function getEntryStatus(property: PropertyResult) {
  const { status, saysNothing, isOutOfReach, isSampled } = property;
  if (status === "violated") return status;
  // `saysNothing` marks a vacuous pass, and `isOutOfReach` a property that cannot fail within the model's bounds.
  if (status === "held" && saysNothing === undefined) return isOutOfReach ? "unexercised" : "decided";
  return isSampled ? "sampled" : "undecided";
}

export function createWitnessEntry(name: string, isReached: boolean): LedgerEntry {
  return { name, of: "witness", status: isReached ? "reached" : "undecided" };
}
