/** Converts the last steps of validated journals into a run of the model, for use in reports. */

import { SHOWN } from "../../follow/trail.ts";
import {
  type Address,
  type AnyNodeDefinition,
  actorSystem,
  bag,
  describeEvent,
  type Event,
  type Inbox,
  listEnabledSteps,
  listStepsForEvent,
  replay,
  roleOf,
  type StateVector,
  startSystemAt,
  type TraceStep,
  toJson,
  type Value,
} from "../../internal.ts";
import { type HostedEvent, HostedNode, type HostedSystem } from "./hosted-node.ts";
import { fromJson } from "./json.ts";

/** The number of steps between snapshots of all node states, which may be large. */
const INTERVAL = 5000;
const CLIENT: AnyNodeDefinition = { name: "client", initial: () => ({}), on: {} };

class OutOfTime extends Error {}

interface HostedStep {
  readonly event: HostedEvent;
  /** The number of the step in which the message was sent. */
  readonly sentIn: number;
}

/** Records the most recent steps of the nodes, along with a serialized snapshot of each node before those steps. */
export function lastStepsOf(hosted: HostedSystem, nodes: readonly HostedNode[]) {
  const snapshot = () => nodes.map(({ state, count }) => toJson({ state, count }));
  const begun = () => ({
    states: snapshot(),
    steps: [] as HostedStep[],
  });
  const addresses = nodes[0]?.nodes ?? [];
  let present = begun();
  let former: typeof present | undefined;

  function add(step: HostedStep): void {
    present.steps.push(step);
    if (present.steps.length < INTERVAL) return;
    former = present;
    present = begun();
  }

  /** Forgets the recorded steps, because a node's definition has changed and could not replay them. */
  function clear(): void {
    former = undefined;
    present = begun();
  }

  const copiesOf = (states: readonly string[]) =>
    new Map(
      nodes.map(({ definition, identity: { address }, nodes: all }, at) => {
        const copy = new HostedNode(definition, address, all, hosted.inPlace, hosted.large);
        return [address, Object.assign(copy, fromJson(states[at] as string))];
      }),
    );

  /**
   * Replays the last steps in the model and returns them with the steps enabled afterwards. If the replay takes too
   * long, returns only the current state.
   */
  function shown(isLate: () => boolean) {
    try {
      return replayed(() => {
        if (isLate()) throw new OutOfTime();
      });
    } catch (thrown) {
      if (!(thrown instanceof OutOfTime)) throw thrown;
      return { ...runOf(hosted, addresses, copiesOf(snapshot()), [], () => undefined), possible: [] };
    }
  }

  function replayed(requireTime: () => void) {
    const copies = copiesOf((former ?? present).states);
    const earlier = [...(former?.steps ?? []), ...present.steps];
    // In a model, all nodes have already started in the initial state.
    const starts = earlier.filter(({ event }) => event.kind === "start").length;
    const last = earlier.splice(Math.max(starts, earlier.length - SHOWN));
    for (const { event } of earlier) {
      requireTime();
      copies.get(event.node)?.take(event);
    }
    return runOf(hosted, addresses, copies, last, requireTime);
  }

  return { add, clear, shown };
}

/** `copies` holds the nodes as they were before the last steps. This function advances them through those steps. */
function runOf(
  hosted: HostedSystem,
  all: readonly Address[],
  copies: Map<Address, HostedNode>,
  last: HostedStep[],
  requireTime: () => void,
) {
  const before = toJson([...copies].map(([address, { state }]) => [address, state]));
  /** Deliveries of messages that were sent before the first of these steps. */
  const arriving = last.filter(
    ({ event, sentIn }) => event.kind === "deliver" && (copies.get(event.from)?.count ?? sentIn) >= sentIn,
  );
  const partners = last.flatMap(({ event }) => {
    requireTime();
    const receivers = (copies.get(event.node)?.take(event) ?? []).map(({ to }) => to);
    return event.kind === "deliver" ? [event.from, ...receivers] : receivers;
  });
  const clients = [...new Set(partners)].filter((each) => !all.includes(each));
  // Real clients have random numbers, whereas model nodes are numbered from 0.
  const names = new Map(clients.map((each, at) => [JSON.stringify(each), `"client ${at}"`]));
  const renamed = (text: string) => fromJson(text.replaceAll(/"[^"\\]* \d+"/g, (name) => names.get(name) ?? name));
  const events = (steps: readonly HostedStep[]) => renamed(toJson(steps.map(({ event }) => event))) as Event[];
  const definitionOf = (each: Address) =>
    all.includes(each) ? (copies.get(each)?.definition ?? hosted.nodeOf(each, all)) : CLIENT;
  const nodes: Record<string, AnyNodeDefinition[]> = Object.create(null);
  for (const each of [...all, ...clients.map((_, at): Address => `client ${at}`)])
    nodes[roleOf(each)] = [...(nodes[roleOf(each)] ?? []), definitionOf(each)];
  const network = bag({ noop: "consume" });
  const faults = { restart: last.filter(({ event }) => event.kind === "restart").length };
  const system = actorSystem({ nodes, network, faults });
  const states = new Map(renamed(before) as [string, Value][]);
  const arrivals = events(arriving).filter((event) => event.kind === "deliver");
  const inboxOf = (node: Address) =>
    arrivals
      .filter((event) => event.node === node)
      .reduce<Inbox>((inbox, { from, message }) => network.with(inbox, { from, message }), []);
  const initial = system.components.map(({ name, inboxOf: node }, at) =>
    node === undefined ? (states.get(name) ?? system.initial[0]?.[at]) : inboxOf(node),
  );
  let values: StateVector = initial;
  const steps: TraceStep[] = [];
  for (const event of events(last)) {
    requireTime();
    const [step] = listStepsForEvent(system, values, event);
    // An event that has no effect is not a step in the model.
    if (step === undefined) continue;
    steps.push({ event, choice: 0 });
    values = step.after;
  }
  const model = { name: hosted.name, parameters: {}, system, properties: [] };
  const possible = [...new Set(listEnabledSteps(system, values).map(({ event }) => describeEvent(event)))];
  return { model, run: replay(startSystemAt(system, initial), 0, steps), possible };
}
