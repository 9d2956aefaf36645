/**
 * Checks one state for `recovers` with the option `load`, which `steadyLoad` sets. The question is whether the system,
 * from this state on and without further faults, keeps answering while new requests arrive and its leader stays.
 *
 * The runs take place in a copy of the system that has extra clients, each with one request (load.ts). This file
 * prepares the state and memoises the outcome. loaded-attempt.ts applies the load and decides the outcome, and
 * loaded-miss.ts explains a violation.
 */
import { createWarning } from "../../base/warning.ts";
import { MAX_SETTLING_STEPS } from "./bursts.ts";
import type { Cluster } from "./cluster.ts";
import type { FaultFreeRunner } from "./fault-free-runner.ts";
import { LoadClients } from "./load.ts";
import { LoadedAttempt, type LoadedTask } from "./loaded-attempt.ts";
import { explainLoadedMiss } from "./loaded-miss.ts";
import type { RecoveryMiss, RecoveryResult } from "./result.ts";
import { SynchronousRun } from "./synchronous-run.ts";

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
    return { steps: settled.depth, hasWaited: false, miss: { cutOff: settling.cutOff } };

  // Apply the load. Many states settle into the same one, and so share its outcome.
  const applyLoad = () => new LoadedAttempt(runner, task).runFrom(settled);
  const outcome = runner.getOrComputeOutcome(settled, () => applyLoad().outcome);
  const { result, cutOff } = outcome;
  const steps = settled.depth + outcome.steps;
  // A run has tested something if it has answered requests under load, or has found a violation.
  const hasWaited = outcome.hasCarriedLoad === true || result === "missed";
  // With nodes down, a client may well get no reply.
  const warning = outcome.ignoresNewClient && down.length === 0 ? createIgnoredClientWarning(name) : undefined;
  if (result === "reached") return { steps, hasWaited, warning };
  if (result === "undecided") return { steps, hasWaited, warning, miss: { cutOff } };

  const explain: RecoveryMiss["explain"] = (onMiss) => {
    const { miss } = applyLoad();
    miss?.run.reportMiss(onMiss);
    return miss && explainLoadedMiss(miss, task);
  };
  return { steps, hasWaited, warning, miss: { cutOff, explain } };
}

const createIgnoredClientWarning = (name: string) =>
  createWarning(
    "ineffective-option",
    ["load", name],
    `${name} cannot apply its load, since a new client gets no reply although all other clients do`,
  );
