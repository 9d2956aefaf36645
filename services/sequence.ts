/** Embeds sequential code in a node: lists its pending steps, resumes it, and restarts it after a crash. */
import {
  type Address,
  type Answer,
  type Context,
  canonicalText,
  type Delivery,
  type NodeDefinition,
  type Pending,
  sameValue,
} from "synod";
import { Awaitable, type Doing, type Flow, type Request, requestOf, type Scope } from "./flows.ts";
import {
  advance,
  connectionsOf,
  type Env,
  type Frame,
  freeName,
  giveUp,
  type Lost,
  PART,
  reopened,
  type Wait,
  waitsOf,
} from "./frames.ts";
import { copied, type Outcome, withFields } from "./outcome.ts";

// biome-ignore lint/suspicious/noExplicitAny: each flow declares its own request type
type Code = (scope: Scope<any>, request: any) => Flow<unknown>;

/** The sequential code of a process, keyed by name. */
export type Codes = Readonly<Record<"flows" | "loops" | "once", Readonly<Record<string, Code>>>>;

/** The type of the message in which a flow answers its caller. */
export const ANSWER = "answer";

/** A running flow, with the request that started it. */
interface Root extends Frame {
  flow: string;
  request?: object;
  /** The caller waiting for the flow's answer. */
  caller?: { to: Address; connection: string };
  /** Set while a loop has awaited nothing but `here`. If it finishes that way, it rests until the state changes. */
  isIdle?: boolean;
  rests?: boolean;
}

interface Memory {
  flows: Record<string, Root>;
  lost: Lost[];
}

type Node = NodeDefinition<object, Request>;

/** Extends a node with sequential code. */
export function sequenceOf(node: Node, codes: Codes, doingOf: (context: Context<Request>) => Doing): Node {
  const sequence = new Sequence(node.durable ?? [], codes, doingOf);
  const { durable, on } = node;
  const isField = (name: string) => !Object.values(codes).some((code) => name in code);
  const flows = Object.keys(codes.flows).map((flow) => [
    flow,
    (self: object, message: Request, context: Delivery<Request>) =>
      sequence.serve(self as Memory, flow, requestOf(message), context),
  ]);
  return {
    ...node,
    initial: (index) => withFields(node.name, node.initial(index), { flows: {}, lost: [] }),
    start: (self, context) => sequence.begin(self as Memory, context, []),
    on: {
      ...on,
      ...Object.fromEntries(flows),
      [ANSWER]: (self: object, message: Request, context: Delivery<Request>) =>
        sequence.answered(self as Memory, requestOf(message) as Outcome, context),
    },
    optional: [...(node.optional ?? []), ANSWER],
    hidden: [...(node.hidden ?? []), "flows", "lost"],
    sequential: {
      pending: (self) => pendingIn(self as Memory),
      resume: (self, key, answer, context) => sequence.resume(self as Memory, key, answer, context),
    },
    ...(durable && {
      durable: [...durable.filter(isField), "flows", "lost"] as never,
      restart: (self, context) => sequence.restart(self as Memory, context),
    }),
  };
}

const LATE = "late ";
const LAST = "last ";

/** Returns the pending steps of a process's flows and of its abandoned connections. */
function pendingIn({ flows, lost }: Memory): Pending[] {
  return [
    ...Object.entries(flows).flatMap(([key, root]): Pending[] => {
      const { flow, caller, rests, ended } = root;
      if (rests) return [{ key, kind: "act", name: key, flow }];
      if (ended && caller) return [{ key, ...caller, message: { type: ANSWER, ...ended } }];
      return waitsOf(root, key).flatMap(([path, wait]) => stepOf(wait, path, flow));
    }),
    ...lost.flatMap(({ name, late, last }): Pending[] => [
      ...(late ? [{ key: `${LATE}${name}`, connection: name, ...late, isLate: true }] : []),
      ...(last ? [{ key: `${LAST}${name}`, connection: name, ...last }] : []),
    ]),
  ];
}

function stepOf(wait: Wait, key: string, flow: string): Pending[] {
  const { connection, to, message, isBegun, sleeps, received } = wait;
  if (isBegun && !received) return [];
  if (sleeps) return [{ key, kind: "timeout", name: `time passes [${key}]`, flow }];
  if (received || !connection || !to || !message) return [{ key, kind: "act", name: key, flow }];
  return [{ key, connection, to, message }];
}

const begunAnew = (flow: string): Root => ({ flow, done: [], isIdle: true });

/** Describes how a flow is being resumed. */
type Going = Pick<Env, "isOwn" | "isAnew" | "path" | "outcome">;

class Sequence {
  private readonly durable: readonly string[];
  private readonly codes: Codes;
  private readonly doingOf: (context: Context<Request>) => Doing;

  constructor(durable: readonly string[], codes: Codes, doingOf: (context: Context<Request>) => Doing) {
    this.durable = durable;
    this.codes = codes;
    this.doingOf = doingOf;
  }

  /** Starts the `loops` and `once` code. */
  begin(self: Memory, context: Context<Request>, survivors: readonly string[]): void {
    for (const flow of [...Object.keys(this.codes.loops), ...Object.keys(this.codes.once)])
      if (!survivors.includes(flow)) this.run(self, context, flow, begunAnew(flow), { isOwn: true });
  }

  /** Starts a flow for a request, and answers immediately if the flow finishes without waiting. */
  serve(self: Memory, flow: string, request: object, context: Delivery<Request>): void {
    const { from, call } = context;
    const values = Object.values(request).map((each) => (typeof each === "string" ? each : canonicalText(each)));
    const name = [...(call ? [from] : []), flow, ...values].join(" ").replaceAll(PART, ":");
    const key = freeName((each) => each in self.flows, name);
    const caller = call && { to: from, connection: call.connection };
    this.run(self, context, key, { flow, request, done: [], ...(caller && { caller }) }, { isOwn: true });
    const ended = self.flows[key]?.ended;
    if (ended) delete self.flows[key];
    call?.answer(ended ? copied(ended) : { follows: true });
  }

  /** Receives the answer from a flow in another process. */
  answered(self: Memory, outcome: Outcome, context: Delivery<Request>): void {
    const connection = context.call?.connection;
    for (const [key, root] of Object.entries(self.flows))
      for (const [path, wait] of waitsOf(root, key))
        if (wait.isBegun && wait.connection === connection) {
          this.receive(self, context, key, path, outcome);
          return;
        }
    const left = self.lost.findIndex(({ name }) => name === connection);
    if (left >= 0) self.lost.splice(left, 1);
  }

  /** Takes one of the pending steps. */
  resume(self: Memory, path: string, answer: Answer | undefined, context: Context<Request>): void {
    const left = self.lost.findIndex(({ name }) => path === `${LATE}${name}` || path === `${LAST}${name}`);
    if (left >= 0) {
      const { last } = self.lost[left] as Lost;
      const isWanted = path.startsWith(LATE) && (last !== undefined || "follows" in (answer ?? {}));
      if (isWanted) delete self.lost[left]?.late;
      else self.lost.splice(left, 1);
      return;
    }
    const key = Object.keys(self.flows).find((each) => path === each || path.startsWith(`${each}${PART}`)) ?? path;
    const root = self.flows[key] as Root;
    const wait = waitsOf(root, key).find(([each]) => each === path)?.[1];
    if (root.ended) delete self.flows[key];
    else if (answer === undefined) {
      // A call abandoned by the timeout may still take effect first, so the state is read in a separate step.
      this.run(self, context, key, root, { isOwn: !wait?.sleeps, path, outcome: wait?.received });
    } else if (wait !== undefined && "follows" in answer) wait.isBegun = true;
    else this.receive(self, context, key, path, answer as Outcome);
  }

  /** Recovers from a crash. Durable flows retry their pending calls, and all other code restarts. */
  restart(self: Memory, context: Context<Request>): void {
    const roots = Object.entries(copied(self.flows)).sort(([one], [other]) => (one < other ? -1 : 1));
    self.flows = {};
    for (const [, root] of roots) giveUp(self.lost, root);
    for (const [key, root] of roots) {
      const { flow, caller, ended, rests } = root;
      if (!this.durable.includes(flow)) {
        const message = { type: ANSWER, failed: "connection lost" };
        const name = freeName((each) => self.lost.some((other) => other.name === each), `end of ${key}`);
        if (caller) self.lost.push({ name, last: { ...caller, message } });
      } else if (ended || rests) self.flows[key] = root;
      else this.run(self, context, key, reopened(root), { isOwn: false, isAnew: true });
    }
    this.begin(self, context, this.durable);
  }

  /** Delivers an answer to a flow. A durable flow resumes in a later step, so a crash in between loses the answer. */
  private receive(self: Memory, context: Context<Request>, key: string, path: string, outcome: Outcome): void {
    const root = self.flows[key] as Root;
    const wait = waitsOf(root, key).find(([each]) => each === path)?.[1];
    if (wait && this.durable.includes(root.flow)) wait.received = outcome;
    else this.run(self, context, key, root, { isOwn: false, path, outcome });
  }

  /** Runs a flow until it waits again or finishes. */
  private run(self: Memory, context: Context<Request>, key: string, from: Root, going: Going): void {
    const root = copied(from);
    const { flow, request = {}, caller } = root;
    const wait = waitsOf(root, key).find(([path]) => path === going.path)?.[1];
    if (wait?.to || wait?.sleeps) delete root.isIdle;
    delete root.rests;
    delete self.flows[key];
    const { lost, flows } = self;
    const isTaken = (name: string) =>
      lost.some((each) => each.name === name) ||
      [root, ...Object.values(flows)].some((each) => connectionsOf(each).includes(name));
    const env: Env = { self, doing: this.doingOf(context), lost, isTaken, ...going };
    const { flows: served, loops, once } = this.codes;
    const code = (served[flow] ?? loops[flow] ?? once[flow]) as Code;
    const scope: Scope<object> = {
      index: context.index,
      here: (run) => new Awaitable({ kind: "here", run: run as never }),
    };
    advance(env, key, root, () => code(scope, request));
    const { ended } = root;
    // Do not warn about failures that the code throws itself, or about loops, which simply restart.
    if (!caller && !loops[flow] && ended && "failed" in ended && sameValue(root.done.at(-1), ended))
      context.warn?.(
        `${context.self.replace(/ \d+$/, "")}: ${flow} ends with the failure "${ended.failed}", which it does not catch`,
      );
    if (root.ended === undefined) flows[key] = root;
    else if (caller) flows[key] = { flow, done: [], ended: root.ended, caller };
    else if (loops[flow] && root.isIdle) flows[key] = { ...begunAnew(flow), rests: true };
    else if (loops[flow]) this.run(self, context, key, begunAnew(flow), { isOwn: going.isOwn });
  }
}
