/** What the five guarantees of `replicatedStateMachine` have in common. Each is an invariant over the history. */
import { type Property, violation } from "synod";
import type { AnyFact, Breach } from "../state-machine/facts.ts";
import type { MachineHistory } from "../state-machine/history.ts";
import type { ObservedMachine } from "../state-machine/observed.ts";
import type { MachineSettings } from "../state-machine/options.ts";
import type { SequentialMachine } from "../state-machine/sequential.ts";
import { isQuorumUncertain } from "../state-machine/storage.ts";

/** What all guarantees of one model share. */
export interface GuaranteeContext {
  readonly settings: MachineSettings;
  /** Executes the decided requests on a single machine. The replicas are compared with it. */
  readonly machine: SequentialMachine;
  /** The warnings that the checks have given so far. */
  readonly warnings: Set<string>;
  /** The fields of the history, which get no warning if they stay empty. The witnesses detect that more precisely. */
  readonly mayBeEmpty: readonly string[];
}

/** How one guarantee is checked. */
export interface GuaranteeCheck {
  /** The property. A report points to the line that creates it, which is therefore in the file of the guarantee. */
  readonly invariant: Property<ObservedMachine>;
  /** Returns the violation at the end of a step, if there is one. */
  findBreach(history: MachineHistory): Breach | undefined;
  /** The facts that a trace shows. */
  readonly shows: readonly AnyFact["type"][];
  readonly witness: GuaranteeWitness;
}

/** A state that must be reachable, or else the guarantee holds vacuously. */
export interface GuaranteeWitness {
  readonly name: string;
  /** The fact without which it cannot be reached. */
  readonly needs: AnyFact["type"];
  /** Set if the bounds have too few slots for it. */
  readonly isOutOfReach?: boolean;
  isReached(history: MachineHistory): boolean;
}

export const toViolation = (breach: Breach | undefined) =>
  breach && violation(breach.message, breach.earlier && { recordedEarlier: breach.earlier });

/** Returns the facts that a trace shows because of the option `quorum`. */
export const listStorageFacts = ({ quorum }: MachineSettings): AnyFact["type"][] =>
  quorum > 0 ? ["decided", "stored", "truncated"] : [];

const UNRECORDED_LOG_WARNING =
  "`quorum` cannot tell whether a decided entry has survived a crash; in `restart`, record `truncated` " +
  "from the first slot, and then `stored` for each entry of the log [unrecorded-log]";

/** Warns if the quorum of a decided entry depends on a log that was not recorded again after a crash. */
export function warnOfUnknownLog({ storage, decided }: MachineHistory, { settings, warnings }: GuaranteeContext): void {
  if (storage !== undefined && isQuorumUncertain(storage, decided, settings.quorum))
    warnings.add(UNRECORDED_LOG_WARNING);
}
