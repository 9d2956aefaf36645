/**
 * Attributes the steps of a run to the requests of sequential code and to their source lines. A node may serve several
 * requests at once, and reports then show a lane for each. States and events record neither requests nor lines, so both
 * are derived from what each node is waiting for (its pending calls and timers) before and after a step.
 */

import { type Address, type Event, sameValue } from "synod";
import {
  type AttributableStep,
  findCall,
  findSender,
  findUserSite,
  formatLaneName,
  isCrash,
  type NodeLane,
  type RequestAttribution,
  type RequestTracing,
  type StateVector,
  tryOrUndefined,
} from "../../internal.ts";
import type { Pending } from "./pending.ts";

/** Returns the events that a node's sequential code is waiting for. */
type PendingLookup = (values: StateVector, node: Address) => readonly Pending[];

export function createRequestTracing(listPending: PendingLookup): RequestTracing {
  return {
    attribute: (states, steps) => attributeSteps(trackRequests(listPending, states, steps)),
    listLastStepLanes: (states, steps) => listLastStepLanes(trackRequests(listPending, states, steps)),
  };
}

function attributeSteps(steps: readonly TrackedStep[]): RequestAttribution[] {
  const overlapping = findOverlappingNodes(steps.flatMap(listTurns));
  const lanes = new LaneAllocator();
  const allocateLane = (turn: RequestTurn | undefined) =>
    turn && overlapping.has(turn.node) ? lanes.allocate(turn) : undefined;
  return steps.map(({ pending, ...ends }) => {
    const request = pending?.request;
    const calledAt = findUserSite(tryOrUndefined(() => pending?.stack?.()));
    const from = allocateLane(ends.from);
    const node = allocateLane(ends.node);
    return {
      ...(request !== undefined && { request }),
      ...(calledAt && { calledAt }),
      ...((from ?? node) && { lanes: { ...(from && { from }), ...(node && { node }) } }),
    };
  });
}

function listLastStepLanes(steps: readonly TrackedStep[]): string[] {
  const lanes = new LaneAllocator();
  const listLaneNames = (step: TrackedStep) =>
    listTurns(step).map((turn) => formatLaneName(turn.node, lanes.allocate(turn)));
  return steps.map(listLaneNames).at(-1) ?? [];
}

function trackRequests(
  listPending: PendingLookup,
  states: readonly StateVector[],
  steps: readonly AttributableStep[],
): TrackedStep[] {
  const requests = new RequestTracker(listPending);
  return steps.map((step, at) => requests.advance(step, states[at] ?? [], states[at + 1] ?? []));
}

/** A request's part in one step. */
interface RequestTurn {
  readonly node: Address;
  readonly request: string;
  /** The requests that the node was running before the step. */
  readonly running: ReadonlySet<string>;
}

/** The pending step that an event stands for, and the requests at the event's sender and `node`. */
interface TrackedStep {
  readonly pending?: Pending | undefined;
  readonly from?: RequestTurn | undefined;
  readonly node?: RequestTurn | undefined;
}

const listTurns = ({ from, node }: TrackedStep): RequestTurn[] => [from, node].filter((turn) => turn !== undefined);

/**
 * A call that has been delivered, and that the callee will answer later with a call in the opposite direction. In the
 * meantime the caller's request has nothing pending, so without this record it would seem to have finished.
 */
interface OpenCall {
  readonly caller: RequestTurn;
  readonly callee: Address;
  readonly connection: string;
  /** The callee's request that will answer. */
  readonly servedBy: string | undefined;
}

/** Follows one run, and must be given its steps in order, because it remembers the calls that still await answers. */
class RequestTracker {
  private readonly lookUpPending: PendingLookup;
  private open: readonly OpenCall[] = [];

  constructor(lookUpPending: PendingLookup) {
    this.lookUpPending = lookUpPending;
  }

  /**
   * Advances by one step. Its *actor* is the node whose code waits for it: the sender, if there is one.
   *
   *     event                     | actor        | `from` of the result | `node` of the result
   *     no sender, as in a timer  | `event.node` | none                 | the actor's turn
   *     a sender, but no delivery | the sender   | the actor's turn     | none
   *     a delivery                | the sender   | the actor's turn     | the turn of the callee, `event.node`
   */
  advance({ event, choice }: AttributableStep, before: StateVector, after: StateVector): TrackedStep {
    if (event.kind === "action") return {};
    if (isCrash(event.kind)) this.open = this.open.filter(({ caller }) => caller.node !== event.node);
    const createTurn = (node: Address, request: string | undefined) =>
      request === undefined ? undefined : { node, request, running: this.listRunning(before, node) };
    const sender = findSender(event);
    const actor = sender ?? event.node;
    const matching = this.listPending(before, actor).filter((each) => isTakenBy(event, each));
    // If several requests wait for the same timer or action, `choice` is the index of the one that proceeds. For a
    // call, `choice` selects among the callee's outcomes instead, so it may be out of range.
    const pending = matching[choice] ?? matching[0];
    const actorTurn = createTurn(actor, pending?.request);
    if (sender === undefined) return { pending, node: actorTurn };
    if (event.kind !== "deliver") return { pending, from: actorTurn };
    // The callee's side of a delivery belongs to the request that it answers, or else to the one that it starts.
    const calleeRequest =
      this.closeAnsweredCall(event, actorTurn, before) ?? this.findStartedRequest(before, after, event.node);
    const { node: callee, connection, answer = {} } = event;
    // `follows` means that the callee answers later, with a call of its own.
    if (actorTurn !== undefined && connection !== undefined && "follows" in answer)
      this.open = [...this.open, { caller: actorTurn, callee, connection, servedBy: calleeRequest }];
    return { pending, from: actorTurn, node: createTurn(callee, calleeRequest) };
  }

  /** If a delivery answers an open call, closes that call and returns the request that made it. */
  private closeAnsweredCall(
    event: Extract<Event, { kind: "deliver" }>,
    sender: RequestTurn | undefined,
    before: StateVector,
  ) {
    const call = this.open.find(({ caller, callee, connection, servedBy }) => {
      if (caller.node !== event.node || callee !== event.from || connection !== event.connection) return false;
      // Another request of the callee may happen to use the same name for a connection of its own. So while the serving
      // request is known and still running, only that one can answer.
      return servedBy === undefined || servedBy === sender?.request || !this.listRunning(before, callee).has(servedBy);
    });
    this.open = this.open.filter((each) => each !== call);
    return call?.caller.request;
  }

  /** Returns the request that a step starts, unless it starts none or several. */
  private findStartedRequest(before: StateVector, after: StateVector, node: Address): string | undefined {
    const earlier = this.listRunning(before, node);
    const started = [...this.listRunning(after, node).difference(earlier)];
    return started.length === 1 ? started[0] : undefined;
  }

  private listRunning(values: StateVector, node: Address): ReadonlySet<string> {
    const blocked = this.open.flatMap(({ caller }) => (caller.node === node ? caller.request : []));
    return new Set([...this.listPending(values, node).flatMap(({ request }) => request ?? []), ...blocked]);
  }

  private listPending(values: StateVector, node: Address): readonly Pending[] {
    // A run may end because the model throws. That error is reported by the step that causes it.
    return tryOrUndefined(() => this.lookUpPending(values, node)) ?? [];
  }
}

/** Returns whether an event carries out a pending call, action or timer. */
function isTakenBy(event: Event, pending: Pending): boolean {
  if ("to" in pending) {
    const call = findCall(event);
    if (event.kind === "action" || call?.connection !== pending.connection) return false;
    return event.node === pending.to && sameValue(call.message, pending.message);
  }
  if (event.kind === "act") return pending.kind === "act" && pending.name === event.action;
  return event.kind === "timeout" && pending.kind === "timeout" && pending.name === event.timer;
}

/** Returns the nodes whose requests overlap. Requests that take no step are ignored, such as a loop that stays idle. */
function findOverlappingNodes(turns: readonly RequestTurn[]): ReadonlySet<Address> {
  const active = new Map<Address, Set<string>>();
  for (const { node, request } of turns) active.getOrInsertComputed(node, () => new Set()).add(request);
  const overlaps = ({ node, request, running }: RequestTurn) =>
    [...running].some((other) => other !== request && active.get(node)?.has(other));
  return new Set(turns.filter(overlaps).map(({ node }) => node));
}

/** Once a node has this many lanes, a new request takes over the lane of a finished one, if there is any. */
const MAX_LANES = 6;

class LaneAllocator {
  /** For each node, the latest request in each of its lanes. */
  private readonly occupants = new Map<Address, string[]>();

  /** Call this for each of a node's turns in order. */
  allocate({ node, request, running }: RequestTurn): NodeLane {
    const occupants = this.occupants.getOrInsert(node, []);
    let index = occupants.indexOf(request);
    if (index < 0 && occupants.length >= MAX_LANES) index = occupants.findIndex((other) => !running.has(other));
    if (index < 0) index = occupants.length;
    occupants[index] = request;
    return { index, request };
  }
}
