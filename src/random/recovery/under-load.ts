/**
 * Checks one state for `recovers` with the option `load`, which `steadyLoad` sets. The question is whether the system,
 * from this state on and without further faults, keeps answering while new requests arrive and its leader stays.
 *
 * The runs take place in a copy of the system that has extra clients, each with one request (load.ts). This file
 * prepares the state and memoises the outcome. loaded-attempt.ts applies the load and decides the outcome, and
 * loaded-miss.ts explains a violation.
 */
import { createWarning } from "../../base/warning.ts";
import type { Evidence } from "../../modelling/define/evidence.ts";
import { MAX_SETTLING_STEPS } from "./bursts.ts";
import type { Cluster } from "./cluster.ts";
import type { FaultFreeRunner, RecoveryOutcome } from "./fault-free-runner.ts";
import { LoadClients } from "./load.ts";
import { attemptUnderLoad, type LoadedTask } from "./loaded-attempt.ts";
import { explainLoadedMiss } from "./loaded-miss.ts";
import type { RecoveryMiss, RecoveryResult } from "./result.ts";
import type { RunState } from "./run-state.ts";
import { SynchronousRun } from "./synchronous-run.ts";

const UNEXPLAINED: Evidence = { message: "the fault-free run under load does not finish", details: {} };

const clientsByCluster = new WeakMap<Cluster, LoadClients>();

/** Checks the state in which the runner starts. */
export function checkUnderLoad<State>(
  runner: FaultFreeRunner<State>,
  settings: Omit<LoadedTask<State>, "clients">,
): RecoveryResult {
  const { cluster } = runner;
  const { name, load, down } = settings;
  const clients = clientsByCluster.getOrInsertComputed(cluster, () => new LoadClients(load, cluster));
  const task = { ...settings, clients };

  // Deliver the messages in flight, before any extra client starts.
  const settling = new SynchronousRun(runner, runner.start, { survivors: clients.computeSurvivors(cluster, down, []) });
  settling.settle(MAX_SETTLING_STEPS);
  const settled = settling.runState;
  if (settling.cutOff !== undefined)
    return { steps: settled.depth, hasWaited: false, miss: createUndecidedMiss(settling.cutOff) };

  // Apply the load. Many states settle into the same one, and so share its outcome.
  const outcome = runner.getOrComputeOutcome(settled, () => computeOutcome(runner, task, settled));
  const steps = settled.depth + outcome.steps;
  // A run has tested something if it has answered requests under load, or has found a violation.
  const hasWaited = outcome.hasCarriedLoad === true || outcome.result === "missed";
  // With nodes down, a client may well get no reply.
  const warning = outcome.ignoresNewClient && down.length === 0 ? createIgnoredClientWarning(name) : undefined;
  if (outcome.result === "reached") return { steps, hasWaited, warning };
  const miss =
    outcome.cutOff === undefined ? createViolation(runner, task, settled) : createUndecidedMiss(outcome.cutOff);
  return { steps, hasWaited, warning, miss };
}

/** Applies the load, and returns only what is worth memoising. A miss would keep all the states of its run alive. */
function computeOutcome<State>(
  runner: FaultFreeRunner<State>,
  task: LoadedTask<State>,
  settled: RunState,
): RecoveryOutcome {
  const stepsBefore = runner.cluster.steps;
  const { miss, ...outcome } = attemptUnderLoad(runner, task, settled);
  const steps = runner.cluster.steps - stepsBefore;
  if (outcome.cutOff !== undefined) return { ...outcome, steps, result: "undecided" };
  return { ...outcome, steps, result: miss === undefined ? "reached" : "missed" };
}

function createViolation<State>(
  runner: FaultFreeRunner<State>,
  task: LoadedTask<State>,
  settled: RunState,
): RecoveryMiss {
  return {
    cutOff: undefined,
    summary: UNEXPLAINED,
    explain(onMiss) {
      const { miss } = attemptUnderLoad(runner, task, settled);
      if (miss === undefined) return UNEXPLAINED;
      miss.run.reportMiss(onMiss);
      return explainLoadedMiss(miss, task);
    },
  };
}

const createUndecidedMiss = (cutOff: string): RecoveryMiss => ({
  cutOff,
  summary: UNEXPLAINED,
  explain: () => UNEXPLAINED,
});

const createIgnoredClientWarning = (name: string) =>
  createWarning(
    "ineffective-option",
    ["load", name],
    `${name} cannot apply its load, since a new client gets no reply although all other clients do`,
  );
