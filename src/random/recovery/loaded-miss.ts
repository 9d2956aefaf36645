/**
 * Declares the ways in which a system can fail under load (loaded-attempt.ts), and explains each to the user: with a
 * message, the last steps of the run, and the final states of the nodes.
 */
import { pluralise } from "../../base/numbers.ts";
import type { Address } from "../../modelling/define/event.ts";
import type { Evidence, EvidenceSection } from "../../modelling/define/evidence.ts";
import { describeFinalNodes, outlineFinalNodes } from "../../modelling/trace/final-nodes.ts";
import type { ClientLoad, LoadClients } from "./load.ts";
import { type EnabledMove, listStatesBetween } from "./run-state.ts";
import { collectLiveStates, describeDownNodes, describeSteps, SHOWN_PERIODS } from "./stuck.ts";
import type { SynchronousRun } from "./synchronous-run.ts";

export type LoadedMiss = {
  readonly run: SynchronousRun;
  /** What is left waiting: a client, a node that lags, or the goal. */
  readonly waiting: Address | "lag" | "goal";
  /** What it waits for, such as "client 3 has no reply to …". */
  readonly reason: string;
} & (LoadedHalt | LoadedNeglect | LoadedStarvation);

/** The system does not even answer a new request. */
export interface LoadedHalt {
  readonly kind: "halted";
  readonly when: "before the load" | "after the load";
  /** The deliveries that were lost before the halt, if any. */
  readonly lost?: readonly EnabledMove[];
}

/** The system answers new requests, but leaves earlier work undone, even without the load. */
interface LoadedNeglect {
  readonly kind: "neglected";
}

/** Work stays undone only for as long as the load lasts. */
interface LoadedStarvation {
  readonly kind: "starved";
  /** How many message delays the work has waited, and how many it takes without the load. */
  readonly delays: number;
  readonly delaysAlone: number;
  /** The number of later requests that were answered meanwhile. */
  readonly answered: number;
}

/** For starvation, the report shows the steps of this many last message delays. */
const SHOWN_DELAYS = 4;

export function explainLoadedMiss(
  miss: LoadedMiss,
  { load, clients, down }: { load: ClientLoad; clients: LoadClients; down: readonly Address[] },
): Evidence {
  const { run, waiting, reason } = miss;
  const { cluster } = run.runner;
  const steps = buildStepSections(miss, clients);
  // The extra clients are not the user's, so their states are left out.
  const states = collectLiveStates(cluster, clients.computeSurvivors(cluster, down, []), run.runState);
  const nodes = waiting === "goal" ? describeFinalNodes(states, reason) : outlineFinalNodes(states);
  // A title that ends with a colon introduces lines, and is left out if there are none.
  const continuation = [...steps, nodes].filter(({ title, lines }) => lines.length > 0 || !title.endsWith(":"));
  return {
    message: describeDownNodes(down) + describeFailure(miss, load),
    details: { isStuckForGood: false, ...(down.length > 0 && { down }), continuation },
  };
}

function describeFailure(miss: LoadedMiss, { advice }: ClientLoad): string {
  const { run, waiting, reason } = miss;
  switch (miss.kind) {
    case "halted": {
      const burst = miss.when === "after the load" ? "after a burst of requests, " : "";
      const stop = `${burst}${miss.lost ? "after a loss of messages, " : ""}the system stops answering`;
      return run.heldTimeouts.size === 0
        ? `${stop}: ${reason}, and nobody tries to take over`
        : `${stop}, although its leader is alive: without a leader change, ${reason}. ${advice.halted}`;
    }
    case "neglected": {
      const remedy = waiting === "lag" ? advice.lagging : advice.unanswered;
      return `new requests are answered, but without a leader change, ${reason}. ${remedy}`;
    }
    case "starved":
      return (
        `${reason} while new requests arrive for ${miss.delays} message delays. Meanwhile, ` +
        `${pluralise(miss.answered, "later request")} ${miss.answered === 1 ? "is" : "are"} answered. Without that ` +
        `load, it takes ${miss.delaysAlone} delays. ${advice.starved}`
      );
  }
}

/** Returns the sections for the lost messages, the last steps, and the timeouts that were held back. */
function buildStepSections(miss: LoadedMiss, clients: LoadClients): EvidenceSection[] {
  const { runner, heldTimeouts } = miss.run;
  const lost = describeSteps(runner, (miss.kind === "halted" && miss.lost) || []);
  const title =
    miss.kind === "starved"
      ? "under load, such steps keep happening:"
      : "without further faults, such steps come last:";
  const sections = [
    { title: `${miss.waiting} makes a request, and then these messages are lost:`, lines: lost },
    { title, lines: describeSteps(runner, listLastSteps(miss, clients)) },
  ];
  const held = describeSteps(runner, [...heldTimeouts.values()]).sort();
  if (held.length > 0) sections.push({ title: `not allowed to take over: ${held.join(", ")}`, lines: [] });
  return sections;
}

/**
 * Returns one step of each kind from the end of the run. The extra clients, apart from the one that is left waiting,
 * count as a single node, and their actions and timeouts are left out.
 */
function listLastSteps({ kind, run, waiting }: LoadedMiss, clients: LoadClients): EnabledMove[] {
  const { nodes } = run.runner.cluster;
  const from = kind === "starved" ? run.delayStarts.at(-SHOWN_DELAYS) : run.periodStarts.at(-SHOWN_PERIODS);
  const otherClients = new Set<string | undefined>(clients.all.filter((client) => client !== waiting));
  const stepsByKey = new Map<string, EnabledMove>();
  for (const { taken } of listStatesBetween(from ?? run.first, run.runState)) {
    const { eventType, event, actor } = taken!.move;
    if (otherClients.has(nodes[actor]) && event.kind !== "deliver") continue;
    const parties = [nodes[actor], "from" in event ? event.from : ""];
    const key = [eventType, ...parties.map((node) => (otherClients.has(node) ? "client" : node))].join();
    stepsByKey.getOrInsert(key, taken!);
  }
  return [...stepsByKey.values()];
}
