/** The account of a search, and of the saved failures that were replayed before it. */
import type { Retried } from "../trace/saved.ts";
import { type CheckRecord, type Ledger, ledgerFrom } from "../verdict/records.ts";
import { isSafety } from "./conclusion.ts";
import type { CheckResult, PropertyResult } from "./result.ts";

export function ledgerOfSearch(result: CheckResult, retried: readonly Retried[] = []): Ledger {
  const { replayOf, properties, witnesses } = result;
  const failing = properties.flatMap(({ counterexample }) => counterexample?.saved ?? []);
  const saved = [
    ...failing.map((name): CheckRecord => ({ name, of: "saved failure", status: "violated" })),
    ...retried.filter(({ path }) => !failing.includes(path)).map(recordOfSaved),
  ];
  if (replayOf !== undefined) return ledgerFrom(result, "replay", saved);
  return ledgerFrom(result, "search", [
    ...properties.map((each): CheckRecord => ({ name: each.name, of: "property", status: statusOf(each, result) })),
    ...witnesses.map(({ name, reached }) => recordOfWitness(name, reached)),
    ...saved,
  ]);
}

function statusOf(property: PropertyResult, { external }: CheckResult) {
  const { status, saysNothing, isOutOfReach, isSampled } = property;
  if (status === "violated") return status;
  if (status === "held" && saysNothing === undefined) return isOutOfReach ? "unexercised" : "decided";
  if (external !== undefined && !external.isWhole && !isSafety(property)) return "out-of-scope";
  return isSampled ? "sampled" : "undecided";
}

export function recordOfWitness(name: string, isReached: boolean): CheckRecord {
  return { name, of: "witness", status: isReached ? "reached" : "undecided" };
}

export function recordOfSaved(retried: Retried): CheckRecord {
  const subject = { name: retried.path, of: "saved failure" } as const;
  if (retried.outcome !== "lost") return { ...subject, status: retried.outcome === "fails" ? "violated" : "replayed" };
  const lacksProperty = retried.missing === `the property ${retried.property}`;
  return { ...subject, status: "lost", ...(lacksProperty && { lacks: retried.property }) };
}
