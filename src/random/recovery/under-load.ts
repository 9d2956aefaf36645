/**
 * Evaluates `recovers` with the option `load` from one state, and explains a violation, which is called a *miss* here.
 * loaded-attempt.ts makes the runs, in which extra clients keep sending requests. This file memoises their outcome, and
 * builds the message and the sections of the report.
 */
import { pluralise } from "../../base/numbers.ts";
import { createWarning } from "../../base/warning.ts";
import type { Evidence, EvidenceSection } from "../../modelling/define/evidence.ts";
import { getCurrentTally } from "../../modelling/define/fault-free-tally.ts";
import { describeFinalNodes, outlineFinalNodes } from "../../modelling/trace/final-nodes.ts";
import { MAX_BURST_STEPS } from "./bursts.ts";
import type { Cluster } from "./cluster.ts";
import type { FaultFreeRunner, RecoveryOutcome } from "./fault-free-runner.ts";
import { LoadClients } from "./load.ts";
import { LoadedAttempt, type LoadedMiss, type LoadedTask } from "./loaded-attempt.ts";
import { type EnabledMove, listStatesBetween, type RunState } from "./run-state.ts";
import { collectLiveStates, describeSteps } from "./stuck.ts";
import { SynchronousRun } from "./synchronous-run.ts";

/**
 * The report shows the steps of this many last message delays for starvation, and otherwise of this many last periods.
 */
const SHOWN = { delays: 4, periods: 3 };

const clientsByCluster = new WeakMap<Cluster, LoadClients>();

/**
 * Returns the evidence of a miss, or undefined if the system keeps up. A miss with a `cutOff` is undecided, not a
 * violation.
 */
export function findMissUnderLoad<State>(
  runner: FaultFreeRunner<State>,
  baseTask: Omit<LoadedTask<State>, "clients">,
): { readonly evidence: Evidence; readonly cutOff: string | undefined } | undefined {
  const { cluster } = runner;
  const task = {
    ...baseTask,
    clients: clientsByCluster.getOrInsertComputed(cluster, () => new LoadClients(baseTask.load, cluster)),
  };
  // First the messages in flight are delivered, with all extra clients stopped. Many states settle into the same one,
  // and so share its memoised outcome.
  runner.survivors = task.clients.computeSurvivors(cluster, task.down, []);
  const settling = new SynchronousRun(runner, runner.start);
  settling.settle(10 * MAX_BURST_STEPS);
  const { runState: settled } = settling;
  const outcome: RecoveryOutcome =
    settling.cutOff === undefined
      ? runner.getOrComputeOutcome(settled, () => computeLoadedOutcome(runner, task, settled))
      : { result: "undecided", cutOff: settling.cutOff, steps: 0 };

  const tally = getCurrentTally();
  tally.steps += settled.depth + outcome.steps;
  // Unless some run sets this, the property is reported as vacuous.
  tally.hasWaited ||= outcome.hasCarriedLoad === true || outcome.result === "missed";
  if (outcome.ignoresNewClient && task.down.length === 0) tally.warnings.add(createIgnoredClientWarning(task.name));
  if (outcome.result === "reached") return undefined;
  const { cutOff } = outcome;
  // The memoised outcome does not include the run, so the attempt is repeated if the caller needs an explanation.
  const miss = cutOff === undefined && tally.needsEvidence && new LoadedAttempt(runner, task).findMiss(settled);
  if (!miss) return { evidence: { message: "the fault-free run under load does not finish", details: {} }, cutOff };

  miss.run.reportMiss();
  const { down } = task;
  const details = {
    isStuckForGood: false,
    ...(down.length > 0 && { down }),
    continuation: buildMissSections(miss, task),
  };
  return { evidence: { message: describeLoadedMiss(miss, task), details }, cutOff };
}

function computeLoadedOutcome<State>(runner: FaultFreeRunner<State>, task: LoadedTask<State>, settled: RunState) {
  const before = runner.cluster.steps;
  const attempt = new LoadedAttempt(runner, task);
  const miss = attempt.findMiss(settled);
  const { cutOff, hasCarriedLoad, ignoresNewClient } = attempt;
  const verdict = miss ? "missed" : "reached";
  const result = cutOff === undefined ? verdict : "undecided";
  return { result, cutOff, hasCarriedLoad, ignoresNewClient, steps: runner.cluster.steps - before } as const;
}

const createIgnoredClientWarning = (name: string) =>
  createWarning(
    "ineffective-option",
    ["load", name],
    `${name} cannot apply its load, since a new client gets no reply although all other clients do`,
  );

function describeLoadedMiss<State>(miss: LoadedMiss<State>, { down, load }: LoadedTask<State>): string {
  const { run, waiting, reason, starvation, halt, lost } = miss;
  const setting = down.length === 0 ? "" : `with ${down.join(" and ")} down, `;
  if (halt !== undefined) {
    const burst = halt === "after the load" ? "after a burst of requests, " : "";
    const stop = `${setting}${burst}${lost ? "after a loss of messages, " : ""}the system stops answering`;
    return run.heldTimeouts.size === 0
      ? `${stop}: ${reason}, and nobody tries to take over`
      : `${stop}, although its leader is alive: without a leader change, ${reason}. ${load.advice.halted}`;
  }
  if (starvation === undefined) {
    const advice = load.advice[waiting === "lag" ? "lagging" : "unanswered"];
    return `${setting}new requests are answered, but without a leader change, ${reason}. ${advice}`;
  }
  const { delays, delaysAlone, answered } = starvation;
  return (
    `${setting}${reason} while new requests arrive for ${delays} message delays. Meanwhile, ` +
    `${pluralise(answered, "later request")} ${answered === 1 ? "is" : "are"} answered. Without that load, it takes ` +
    `${delaysAlone} delays. ${load.advice.starved}`
  );
}

function buildMissSections<State>(miss: LoadedMiss<State>, { clients, down }: LoadedTask<State>): EvidenceSection[] {
  const { run, waiting, reason, starvation } = miss;
  const { runner, runState, heldTimeouts } = run;
  const steps = listLastSteps(miss, clients);
  const loss = {
    title: `${waiting} makes a request, and then these messages are lost:`,
    lines: describeSteps(runner, miss.lost ?? []),
  };
  // With the extra clients stopped, `collectLiveStates` leaves them out.
  runner.survivors = clients.computeSurvivors(runner.cluster, down, []);
  const lines = describeSteps(runner, steps);
  const leaderChanges = describeSteps(runner, [...heldTimeouts.values()]).sort();
  const states = collectLiveStates(runner, runState);

  const title = starvation ? "under load, such steps keep happening:" : "without further faults, such steps come last:";
  const sections: EvidenceSection[] = [loss, { title, lines }];
  if (leaderChanges.length > 0)
    sections.push({ title: `not allowed to take over: ${leaderChanges.join(", ")}`, lines: [] });
  sections.push(waiting === "goal" ? describeFinalNodes(states, reason) : outlineFinalNodes(states));
  // A title that ends with a colon introduces lines, and is left out if there are none.
  return sections.filter(({ title, lines }) => lines.length > 0 || !title.endsWith(":"));
}

/**
 * Returns one step of each kind from the end of the run. The extra clients, apart from the one that is left waiting,
 * count as a single node, and their actions and timeouts are left out.
 */
function listLastSteps<State>({ run, waiting, starvation }: LoadedMiss<State>, clients: LoadClients): EnabledMove[] {
  const { nodes } = run.runner.cluster;
  const from = starvation ? run.delayStarts.at(-SHOWN.delays) : run.periodStarts.at(-SHOWN.periods);
  const otherClients = new Set<string | undefined>(clients.all.filter((client) => client !== waiting));
  const stepsByKind = new Map<string, EnabledMove>();
  for (const { taken } of listStatesBetween(from ?? run.first, run.runState)) {
    const { eventType, event, actor } = taken!.move;
    if (otherClients.has(nodes[actor]) && event.kind !== "deliver") continue;
    const parties = [nodes[actor], "from" in event ? event.from : ""];
    const kind = [eventType, ...parties.map((node) => (otherClients.has(node) ? "client" : node))].join();
    if (!stepsByKind.has(kind)) stepsByKind.set(kind, taken!);
  }
  return [...stepsByKind.values()];
}
