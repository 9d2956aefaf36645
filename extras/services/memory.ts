/** The part of a process's state that tracks its flows, and the pending steps derived from it. */

import type { Address } from "synod";
import type { Settlement } from "./outcome.ts";
import type { Sending } from "./replay/awaitable.ts";
import { decoded, type Entry, encoded } from "./replay/history.ts";
import type { Positions, Vertex } from "./replay/positions.ts";
import type { Wait } from "./replay/run.ts";
import type { Pending } from "./sequential/pending.ts";
import { setSorted } from "./sorted-record.ts";

export interface Memory {
  /** The running flows by name. Each is an encoded `Root`. */
  flows: Record<string, string>;
  lost: Lost[];
  /** The number of flows that have generated ids. */
  "flows with ids": number;
}

/** A running flow. */
export interface Root {
  readonly flow: string;
  /** The encoded position. Absent if the flow is not waiting for anything. */
  readonly position?: string | undefined;
  /** The calls that have been sent, by id. */
  readonly calls: Readonly<Record<string, CallStatus>>;
  /** The names of its dedicated connections, by id. */
  readonly connections: Readonly<Record<string, string>>;
  /** The caller waiting for the flow's answer, and that answer once it is known. */
  readonly caller?: { readonly to: Address; readonly connection: string } | undefined;
  readonly answer?: Settlement | undefined;
  /** Set once the flow has returned or thrown. */
  readonly hasEnded?: true;
  /**
   * The encoded state of the process, if this is a loop whose current iteration has only read that state. If the
   * iteration ends without doing more, the next one waits for the state to change, so that an otherwise idle system
   * reaches a terminal state.
   */
  readonly idleOn?: string | undefined;
}

/** The progress of a call. */
export interface CallStatus {
  readonly connection: string;
  /** Whether the callee has received the request and queued it. */
  readonly isQueued?: true | undefined;
  /** Whether the callee has started a flow that will send the answer. */
  readonly isBegun?: true;
  /** The answer to a durable flow's call. A crash before the flow resumes loses it. */
  readonly received?: Settlement;
  /** The outcome of a call whose response is in flight. Other events of the flow may overtake it. */
  readonly delayed?: Entry[1];
}

/** A connection that no code uses any more. Its name can be reused once its remaining messages have arrived. */
export interface Lost {
  name: string;
  /** A request that may still arrive, or that has already arrived if `isQueued` is set. */
  late?: Sending;
  isQueued?: true;
  /** The final message to the peer, which is always delivered. */
  last?: Sending;
}

/** A running flow and its name. */
export interface Running {
  readonly key: string;
  readonly root: Root;
  readonly vertex: Vertex | undefined;
}

/** A pending step, with the flow or lost connection that it belongs to. */
export type Step = { readonly pending: Pending } & (
  | { readonly kind: "wait"; readonly running: Running; readonly wait: Wait }
  | { readonly kind: "answer"; readonly running: Running }
  | { readonly kind: "late" | "last"; readonly place: number }
);

/** The type of the message in which a flow answers its caller. */
export const ANSWER = "answer";

/** The maximum number of decoded flows that are cached. */
const MAX_DECODED = 100_000;

/** Reads and writes the flows in the state of a process. */
export class Roots {
  readonly positionsOf: (flow: string) => Positions;
  private readonly decoded = new Map<string, Root>();

  constructor(positionsOf: (flow: string) => Positions) {
    this.positionsOf = positionsOf;
  }

  /** Returns the running flows, sorted by name. */
  runningIn({ flows }: Memory): Running[] {
    return Object.keys(flows)
      .sort()
      .map((key) => {
        const root = this.rootOf(flows[key] as string);
        const { flow, position } = root;
        return { key, root, vertex: position === undefined ? undefined : this.positionsOf(flow).at(position) };
      });
  }

  private rootOf(text: string): Root {
    const known = this.decoded.get(text);
    if (known !== undefined) return known;
    const [fields = "", position] = text.split("\n");
    const root = { ...(decoded(fields) as Root), position };
    if (this.decoded.size >= MAX_DECODED) this.decoded.clear();
    this.decoded.set(text, root);
    return root;
  }

  /** Stores a flow, or removes it if it has nothing left to do. */
  write(self: Memory, key: string, { position, ...fields }: Root): void {
    if (position !== undefined) self.flows = setSorted(self.flows, key, `${encoded(fields)}\n${position}`);
    else if (fields.caller !== undefined) self.flows = setSorted(self.flows, key, encoded(fields));
    else delete self.flows[key];
  }

  /** Returns the pending steps of a process's flows and of its lost connections. */
  stepsIn(self: Memory): Step[] {
    const names = new Set<string>();
    const unique = (base: string) => {
      const name = freeName((each) => names.has(each), base);
      names.add(name);
      return name;
    };
    const steps = this.runningIn(self).flatMap((running) => [...answerOf(running), ...this.waitsOf(running, unique)]);
    return [...steps, ...self.lost.flatMap(stepsOfLost)];
  }

  private waitsOf(running: Running, unique: (base: string) => string): Step[] {
    const { key: request, root, vertex } = running;
    if (vertex === undefined) return [];
    const { flow } = root;
    return vertex.ready.flatMap((wait): Step[] => {
      const provenance = { request, stack: () => this.positionsOf(flow).stackOf(vertex, wait.id) };
      const step = (pending: Pending): Step[] => [{ kind: "wait", running, wait, pending }];
      const progress = root.calls[wait.id];
      if (wait.kind === "call" && progress !== undefined && progress.received === undefined) {
        const { connection, isBegun, isQueued, delayed } = progress;
        const isLate = vertex.abandoned.has(wait.id) && !isQueued;
        if (isBegun) return [];
        const { to, message } = wait;
        const overtakenBy = overtakerOf(wait, vertex);
        const call = { key: connection, connection, to, message, isLate, overtakenBy, ...provenance };
        if (delayed === undefined) return step(call);
        // Fairness tells steps apart by name, and the name of a connection is unique for as long as the call is open.
        const name = `${delayed.isCut ? "loses" : "receives"} the response to ${message.type} [${connection}]`;
        const arrival = step({ key: name, kind: "act", name, flow, ...provenance });
        return isLate || delayed.isCut ? arrival : [...arrival, ...step({ ...call, isHandled: true })];
      }
      const name = unique(`${request}${wait.branch}`);
      if (wait.kind !== "timer") return step({ key: name, kind: "act", name, flow, ...provenance });
      const { delay } = wait;
      const kind = isTimeout(wait) ? "timeout" : "act";
      const label = `time passes [${name}]${delay === undefined ? "" : ` (${delay} ms)`}`;
      return step({ key: name, kind, name: label, flow, mayBeSleep: !wait.isTimeout, ...provenance });
    });
  }
}

/** The shortest delay only lets other code run, so it does not count as a timeout. */
const isTimeout = (wait: Wait) => wait.kind === "timer" && wait.delay !== 1;

/** Returns the kind of event that can run a flow's code while it waits for a response. */
function overtakerOf(call: Wait, { ready }: Vertex): "timeout" | "any" | undefined {
  const others = ready.filter((wait) => wait !== call);
  if (others.length === 0) return undefined;
  return others.every(isTimeout) ? "timeout" : "any";
}

function answerOf(running: Running): Step[] {
  const { key, root } = running;
  if (root.caller === undefined || root.answer === undefined) return [];
  const pending = { key: `answer of ${key}`, request: key, ...root.caller, message: { type: ANSWER, ...root.answer } };
  return [{ kind: "answer", running, pending }];
}

function stepsOfLost({ name: connection, late, isQueued, last }: Lost, place: number): Step[] {
  const steps: Step[] = [];
  // Hanging up releases whatever the connection's queued request holds, so nothing depends on that request.
  const isLate = !isQueued || last !== undefined;
  if (late) steps.push({ kind: "late", place, pending: { key: `late ${connection}`, connection, ...late, isLate } });
  if (last) steps.push({ kind: "last", place, pending: { key: `last ${connection}`, connection, ...last } });
  return steps;
}

/** Returns `base`, with a numeric suffix if that name is taken. */
export function freeName(isTaken: (name: string) => boolean, base: string): string {
  for (let number = 1; ; number++) {
    const name = number === 1 ? base : `${base} #${number}`;
    if (!isTaken(name)) return name;
  }
}

/** Returns the names of the connections that a flow uses. */
export const connectionsOf = ({ calls, connections }: Root): string[] => [
  ...Object.values(connections),
  ...Object.values(calls).map(({ connection }) => connection),
];

/** Returns a flow at a new position, with a name for each new call and connection. */
export function movedTo(key: string, root: Root, vertex: Vertex, others: readonly string[]): Root {
  const calls: Record<string, CallStatus> = {};
  const connections: Record<string, string> = {};
  const open = vertex.ready.filter((wait) => wait.kind === "call");
  for (const { id } of open) if (root.calls[id]) calls[id] = root.calls[id];
  for (const { id } of vertex.connections) if (root.connections[id]) connections[id] = root.connections[id];
  const position = vertex.ready.length > 0 ? vertex.text : undefined;
  const moved = { ...root, position, calls, connections };
  const nameFor = (branch: string) =>
    freeName((name) => others.includes(name) || connectionsOf(moved).includes(name), `${key}${branch}`);
  for (const { id, branch } of vertex.connections) connections[id] ??= nameFor(branch);
  for (const { id, branch, connection = "" } of open)
    calls[id] ??= { connection: connections[connection] ?? nameFor(branch) };
  return moved;
}

/**
 * Returns the `Lost` entries for a flow's broken connections. `isBroken` receives the id of a dedicated connection, or
 * the id of a call that does not use one. Outstanding requests are dropped unless `mayArrive` is set.
 */
export function remainsOf({ root, vertex }: Running, isBroken: (id: string) => boolean, mayArrive: boolean): Lost[] {
  const remains = new Map<string, Lost>();
  for (const { id, to, hangUp } of vertex?.connections ?? []) {
    const name = root.connections[id];
    if (name !== undefined && isBroken(id)) remains.set(name, { name, last: { to, message: hangUp } });
  }
  for (const wait of mayArrive ? (vertex?.ready ?? []) : []) {
    const progress = root.calls[wait.id];
    if (wait.kind !== "call" || !progress || !isBroken(wait.connection ?? wait.id)) continue;
    if (progress.received || progress.delayed) continue;
    const { connection: name, isBegun, isQueued } = progress;
    const late = { late: { to: wait.to, message: wait.message }, ...(isQueued && { isQueued }) };
    remains.set(name, { name, ...remains.get(name), ...(!isBegun && late) });
  }
  return [...remains.values()];
}

/** Adds lost connections to the state of a process. */
export function addLost(self: Memory, lost: readonly Lost[]): void {
  if (lost.length === 0) return;
  self.lost.push(...lost);
  self.lost.sort((one, other) => (one.name < other.name ? -1 : 1));
}
