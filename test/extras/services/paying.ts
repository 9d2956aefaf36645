/** A client with hand-written sequential code that charges a card, for the tests of the faults of calls. */
import {
  type Address,
  actorSystem,
  bag,
  defineNode,
  type Faults,
  type HandlerContext,
  type Message,
  type NodeDefinition,
} from "synod";
import { defineSequential } from "../../../extras/services/sequential/define.ts";
import type { Incident, Pending } from "../../../extras/services/sequential/pending.ts";

type Messages = { readonly type: "charge"; readonly amount: number } | { readonly type: "receipt" | "back" };

export interface Client {
  /** The number of calls made so far, and whether the last one is still awaited. */
  calls: number;
  isWaiting: boolean;
  /** The numbers of the calls that the client has given up on, and that may still arrive. */
  late: number[];
  heard: string[];
}

export interface Habits {
  /** The client gives up after this many calls. */
  readonly attempts?: number;
  /** The client reports the bound `retries` instead of making a call beyond this number. */
  readonly retries?: number;
  /** Whether the client also calls again after an answer. */
  readonly repeats?: boolean;
  readonly timesOut?: boolean;
  readonly declines?: readonly Incident[];
  readonly hasNotify?: boolean;
  readonly to?: Address;
}

export function clientWith(habits: Habits = {}): NodeDefinition<Client, Messages> {
  const { attempts = 1, retries, repeats, timesOut, declines = [], hasNotify = true, to = "bank 0" } = habits;
  const request = (call: number) => ({ key: `${call}`, connection: `pay ${call}`, to, message: CHARGE });
  const pending = ({ calls, isWaiting, late }: Client): Pending[] => [
    ...(isWaiting ? [request(calls)] : []),
    ...(isWaiting && timesOut ? [{ key: "timeout", kind: "timeout", name: "gives up", flow: "pay" } as const] : []),
    ...late.map((call) => ({ ...request(call), isLate: true })),
  ];
  function callAgain(self: Client, context: HandlerContext<Message>): void {
    self.isWaiting = self.calls < attempts;
    if (self.isWaiting) self.calls++;
    if (retries !== undefined && self.calls > retries) context.reached("retries");
  }
  function hear(self: Client, key: string, news: string, context: HandlerContext<Message>): void {
    self.heard.push(news);
    if (news === "queued") return;
    if (self.late.includes(Number(key))) self.late = self.late.filter((call) => call !== Number(key));
    else if (news === "answer" && !repeats) self.isWaiting = false;
    else {
      if (news === "timeout" || news === "disconnected") self.late.push(self.calls);
      callAgain(self, context);
    }
  }
  const notify = (self: object, key: string, incident: Incident, context: HandlerContext<Message>) => {
    if (!declines.includes(incident)) hear(self as Client, key, incident, context);
  };
  return defineNode<Client, Messages>({
    name: "client",
    initial: () => ({ calls: 1, isWaiting: true, late: [], heard: [] }),
    on: {},
    sequential: defineSequential({
      pending: (self) => pending(self as Client),
      resume: (self, key, answer, context) => hear(self as Client, key, answer ? "answer" : "timeout", context),
      ...(hasNotify && { notify }),
      ...(retries !== undefined && { bounds: { retries } }),
    }),
  });
}

const CHARGE = { type: "charge", amount: 5 } as const;

export interface Bank {
  charges: number;
  cached: number;
}

export type BankNode = NodeDefinition<Bank, Messages>;

export function bankWith(changes: Partial<BankNode> = {}): BankNode {
  return defineNode<Bank, Messages>({
    name: "bank",
    initial: () => ({ charges: 0, cached: 0 }),
    durable: ["charges"],
    on: {
      charge(self) {
        self.charges++;
        self.cached++;
      },
    },
    ...changes,
  });
}

export function paying(habits: Habits = {}, faults: Faults = {}, bank = bankWith(), bounds?: Record<string, number>) {
  const nodes = { client: [clientWith(habits)], bank: [bank] };
  return actorSystem({ nodes, network: bag({ noop: "leave" }), faults, ...(bounds && { bounds }) });
}

export type Paying = ReturnType<ReturnType<typeof paying>["state"]>;
