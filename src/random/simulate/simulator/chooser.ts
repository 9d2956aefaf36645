/** What a run of the simulator (run.ts) needs of the code that chooses its steps: timeline.ts or uniform.ts. */

import type { Address } from "../../../modelling/define/event.ts";

/** How the fault-free phase goes. */
export interface FaultFreePhase {
  /** The nodes that take no more steps. */
  readonly down: readonly Address[];
  /** Whether the messages of the faulty phase never arrive. */
  readonly dropsMessages: boolean;
  /** The number of timeouts after which timers stop. */
  readonly within: number;
}

export interface StepChooser {
  /** Whether the fault-free phase has lasted so long that no action is left over from the faulty one. */
  readonly hasSettled: boolean;
  /** Whether a timer may still fire that is worth waiting for, even if the nodes only repeat themselves until then. */
  readonly awaitsTimers: boolean;
  /** Takes a step. Returns false instead when the faulty phase is over or, after `endFaults`, when the run is. */
  step(): boolean;
  /** Begins the fault-free phase. */
  endFaults(phase: FaultFreePhase): void;
}
