/**
 * A reference model of services, for comparison with `synod/services`, which it does not use. A request and its reply
 * are two separate messages, each with its own delay, and a flow resumes when the reply arrives.
 */
import type { Graph } from "../../oracle/runs.ts";

export type Op =
  | { readonly kind: "call"; readonly to: number; readonly does: string; readonly isWithin: boolean }
  /** Makes calls concurrently. Each reply overwrites the variable when it arrives, so their order matters. */
  | { readonly kind: "all"; readonly calls: readonly { readonly to: number; readonly does: string }[] }
  | { readonly kind: "here"; readonly does: string }
  /** Skips the next operation if the variable is 1. */
  | { readonly kind: "skip" };

export interface Plan {
  readonly servers: number;
  readonly callers: readonly {
    /** Whether the memory of the process survives a crash. */
    readonly isDurable: boolean;
    readonly flows: readonly { readonly isLoop: boolean; readonly isDurable: boolean; readonly ops: readonly Op[] }[];
  }[];
  readonly crashes: number;
  readonly timeouts: number;
}

/** A flow, with its next operation, its only variable, and what it is waiting for. */
interface Flow {
  readonly caller: number;
  readonly number: number;
  at: number;
  value: number;
  /** The flow waits for an in-flight request, an in-flight reply, or its turn to access the memory. */
  waits?: "request" | "answer" | "turn" | undefined;
  answer?: number | undefined;
  /** The concurrent calls whose replies have yet to arrive. */
  open: OpenCall[];
  /** The calls that have timed out. A durable flow repeats them after a crash, since it may still await them. */
  timedOut: readonly Request[];
}

interface OpenCall {
  readonly number: number;
  readonly request: Request;
  /** Set once the reply is in flight. */
  answer?: number | undefined;
}

interface Request {
  readonly to: number;
  readonly does: string;
  readonly value: number;
}

export interface World {
  servers: number[];
  callers: number[];
  flows: Flow[];
  /** Requests that no flow is waiting for any more. */
  late: Request[];
  crashes: number;
  timeouts: number;
}

export interface Memory {
  readonly servers: readonly number[];
  readonly callers: readonly number[];
}

interface Step {
  readonly to: World;
  readonly deed: string;
  readonly fair: boolean;
}

const SIZE = 3;

/** Handles a request on a server. Returns the new memory and the reply, or undefined if the request blocks. */
export function served(
  memory: number,
  does: string,
  value: number,
): readonly [memory: number, answer: number] | undefined {
  if (does === "add") return [(memory + value + 1) % SIZE, (memory + value + 1) % SIZE];
  if (does === "swap") return [value, memory];
  return memory === 0 ? undefined : [memory - 1, memory - 1];
}

/** Applies a flow's operation to the memory of its process. Returns the new memory and the variable. */
export function done(memory: number, does: string, value: number): readonly [memory: number, value: number] {
  if (does === "read") return [memory, memory];
  if (does === "write") return [value, value];
  return [(memory + 1) % SIZE, value];
}

export class PlainCalls {
  private readonly plan: Plan;

  constructor(plan: Plan) {
    this.plan = plan;
  }

  get initial(): World {
    const { callers, servers, crashes, timeouts } = this.plan;
    const flows = callers.flatMap(({ flows }, caller) => flows.map((_, number) => begun(caller, number)));
    const world: World = {
      servers: Array(servers).fill(1),
      callers: callers.map(() => 0),
      flows,
      late: [],
      crashes,
      timeouts,
    };
    for (const flow of flows) this.goOn(flow);
    return world;
  }

  private opsOf({ caller, number }: Flow): readonly Op[] {
    return this.plan.callers[caller]?.flows[number]?.ops ?? [];
  }

  private isLoop({ caller, number }: Flow): boolean {
    return this.plan.callers[caller]?.flows[number]?.isLoop === true;
  }

  /** Runs a flow until it blocks or ends. A loop that ends without ever blocking does not start again. */
  private goOn(flow: Flow, mayRestart = false): void {
    let op = this.opsOf(flow)[flow.at];
    for (; op?.kind === "skip"; op = this.opsOf(flow)[flow.at]) flow.at += flow.value === 1 ? 2 : 1;
    if (op === undefined) flow.timedOut = [];
    if (op?.kind === "all")
      flow.open = op.calls.map(({ to, does }, number) => ({ number, request: { to, does, value: flow.value } }));
    else if (op !== undefined) flow.waits = op.kind === "call" ? "request" : "turn";
    else if (mayRestart && this.isLoop(flow)) this.goOn(Object.assign(flow, begun(flow.caller, flow.number)));
  }

  private requestOf(flow: Flow): Request {
    const { to, does } = this.opsOf(flow)[flow.at] as Op & { kind: "call" };
    return { to, does, value: flow.value };
  }

  steps(world: World): Step[] {
    const steps: Step[] = [];
    const take = (deed: string, fair: boolean, run: (next: World) => unknown) => {
      const next = copyOf(world);
      if (run(next) !== false) steps.push({ to: next, deed, fair });
    };
    world.flows.forEach((flow, place) => {
      const op = this.opsOf(flow)[flow.at];
      const at = (next: World) => next.flows[place] as Flow;
      if (flow.waits === "request")
        take(`request of ${place}`, true, (next) => {
          const answer = this.serve(next, this.requestOf(flow));
          Object.assign(at(next), { waits: "answer", answer });
          return answer !== undefined;
        });
      if (flow.waits === "answer")
        take(`answer to ${place}`, true, (next) => {
          this.receive(at(next), flow.answer as number);
        });
      flow.open.forEach(({ number, request, answer }, position) => {
        if (answer === undefined)
          take(`request ${number} of ${place}`, true, (next) => {
            const call = at(next).open[position] as OpenCall;
            call.answer = this.serve(next, request);
            return call.answer !== undefined;
          });
        else
          take(`answer ${number} to ${place}`, true, (next) => {
            at(next).open.splice(position, 1);
            at(next).value = answer;
            if (at(next).open.length === 0) this.receive(at(next), answer);
          });
      });
      if (flow.waits === "turn" && op?.kind === "here")
        take(`turn of ${place}`, true, (next) => {
          const [memory, value] = done(next.callers[flow.caller] as number, op.does, flow.value);
          next.callers[flow.caller] = memory;
          this.receive(at(next), value);
        });
      if (world.timeouts > 0 && op?.kind === "call" && op.isWithin && flow.waits)
        take(`timeout of ${place}`, true, (next) => {
          next.timeouts -= 1;
          if (flow.waits === "request") next.late.push(this.requestOf(flow));
          at(next).timedOut = [...flow.timedOut, this.requestOf(flow)];
          this.receive(at(next), 0);
        });
    });
    world.late.forEach((request, place) => {
      take(`late ${place}`, false, (next) => {
        next.late.splice(place, 1);
        return this.serve(next, request) !== undefined;
      });
      take(`drop ${place}`, false, (next) => next.late.splice(place, 1));
    });
    if (world.crashes > 0)
      this.plan.callers.forEach((_, caller) => {
        take(`crash of ${caller}`, false, (next) => this.crash(next, caller));
      });
    return steps;
  }

  private serve(world: World, { to, does, value }: Request): number | undefined {
    const [memory, answer] = served(world.servers[to] as number, does, value) ?? [];
    if (memory !== undefined) world.servers[to] = memory;
    return answer;
  }

  private receive(flow: Flow, answer: number): void {
    Object.assign(flow, { at: flow.at + 1, value: answer, waits: undefined, answer: undefined });
    this.goOn(flow, true);
  }

  private crash(world: World, caller: number): void {
    const { isDurable = false, flows = [] } = this.plan.callers[caller] ?? {};
    world.crashes -= 1;
    if (!isDurable) world.callers[caller] = 0;
    const own = world.flows.filter((flow) => flow.caller === caller);
    for (const flow of own) {
      if (flow.waits === "request") world.late.push(this.requestOf(flow));
      for (const call of flow.open) {
        if (call.answer === undefined) world.late.push(call.request);
        call.answer = undefined;
      }
      if (flows[flow.number]?.isDurable) world.late.push(...flow.timedOut);
      if (!flows[flow.number]?.isDurable) Object.assign(flow, begun(caller, flow.number));
      else if (flow.waits === "answer") Object.assign(flow, { waits: "request", answer: undefined });
    }
    for (const flow of own) if (!flows[flow.number]?.isDurable) this.goOn(flow);
  }

  textOf({ late, ...world }: World): string {
    return JSON.stringify([world, late.map((request) => JSON.stringify(request)).sort()]);
  }

  /** Builds the state graph, or returns undefined if it has more than `most` states. */
  graph(most: number): Graph | undefined {
    const worlds = new Map([[this.textOf(this.initial), this.initial]]);
    const graph = new Map<string, unknown>();
    for (const [text, world] of worlds) {
      if (worlds.size > most) return undefined;
      const happenings = this.steps(world).flatMap(({ to, deed, fair }) => {
        const next = this.textOf(to);
        worlds.set(next, worlds.get(next) ?? to);
        return next === text ? [] : [{ to: next, deed, fair, bounds: [] }];
      });
      const isInitial = graph.size === 0;
      graph.set(text, { isInitial, view: memoryOf(world), isEnd: happenings.length === 0, happenings });
    }
    return graph as unknown as Graph;
  }
}

/** `structuredClone` would take most of the time of a search. */
const copyOf = (world: World): World => ({
  ...world,
  servers: [...world.servers],
  callers: [...world.callers],
  flows: world.flows.map((flow) => ({ ...flow, open: flow.open.map((call) => ({ ...call })) })),
  late: [...world.late],
});

const memoryOf = ({ servers, callers }: World): Memory => ({ servers, callers });

const begun = (caller: number, number: number): Flow => ({
  caller,
  number,
  at: 0,
  value: 0,
  waits: undefined,
  answer: undefined,
  open: [],
  timedOut: [],
});
