/**
 * Converts the result of a simulation to a *ledger*: one entry for each property and witness, which says how thoroughly
 * it was checked. The code in src/verdict/ decides from ledgers whether a job passes.
 */
import { createWitnessEntry } from "../../../search/analysis/search-ledger.ts";
import { createLedger, type Ledger, type LedgerEntry } from "../../../verdict/ledger.ts";
import type { SimulatedProperty, SimulationResult } from "./result.ts";

export function buildSimulationLedger(result: SimulationResult): Ledger {
  const violated = result.failures.map(({ counterexample }) => counterexample.property);
  const ledger = createLedger(result, "runs", [
    ...result.properties.map((each) => toLedgerEntry({ ...each, violated: violated.includes(each.name) }, result)),
    ...result.witnesses.map(({ name, run }) => createWitnessEntry(name, run !== undefined)),
  ]);
  return { ...ledger, isOfShard: result.shard.of > 1, ...(isLeftToMerge(result) && { outcome: "left to merge" }) };
}

/** Returns whether a result lacks only something that the runs of another shard may have reached. */
function isLeftToMerge({ shard, inconclusive }: SimulationResult): boolean {
  return shard.of > 1 && (inconclusive?.kind === "vacuous" || inconclusive?.kind === "missed");
}

function toLedgerEntry(property: SimulatedProperty, { failures, runs }: SimulationResult): LedgerEntry {
  const { name, violated, undecided, saysNothing, isOutOfReach, isRecovery, examined } = property;
  const subject = { name, of: "property" } as const;
  if (violated) return { ...subject, status: "violated" };
  // The failure of another property may have stopped the runs early.
  if (failures.length > 0 || runs === 0) return { ...subject, status: "undecided" };
  // These are the reasons why the runs could not decide the property, or passed it only vacuously.
  if (undecided !== undefined || saysNothing !== undefined) return { ...subject, status: "undecided" };
  // `examined` is missing in a shard that an earlier version of Synod has written.
  const { isAbandoned = false, ...counts } = examined ?? {};
  if (isAbandoned) return { ...subject, status: "abandoned", ...counts };
  if (isOutOfReach) return { ...subject, status: "unexercised" };
  // `recovers` is tried in only some states of a run. A lemma is merely sampled if only the simulator has
  // evaluated it.
  return { ...subject, status: isRecovery || examined?.runs === 0 ? "sampled" : "checked", ...counts };
}
