/** A model of a log with a few concurrent calls of its commands, for `synod check` and `check`. */
import {
  type Address,
  actorSystem,
  always,
  bag,
  type Checkable,
  SynodError,
  sameValue,
  sometimes,
  violation,
} from "synod";
import { client } from "../models/replicated-log/client.ts";
import { server, soundRules } from "../models/replicated-log/server.ts";
import { type Commands, commandText, programOf, type ReplicatedLog } from "./log.ts";

/** The name of a command, with its arguments. */
export type Call<All> = {
  [Name in keyof All]: All[Name] extends (state: never, ...args: infer Args) => unknown
    ? readonly [Name, ...Args]
    : never;
}[keyof All];

export interface CheckableOptions<All> {
  /** Each call has its own client. */
  readonly calls: readonly Call<All>[];
  /** The number of times that another server may take over; 0 by default, since each multiplies the states. */
  readonly timeouts?: number;
  /** An invariant of the state of the log. */
  readonly holds?: (state: unknown) => boolean;
}

interface Seen {
  readonly nodes: {
    readonly server: readonly { readonly executed: number; readonly state: unknown }[];
    readonly client: readonly { readonly waiting: ReadonlyMap<number, string> }[];
  };
}

/**
 * Returns a model with three servers. Its properties: servers that have executed the same commands have the same state,
 * and every call can be answered. A command that is not deterministic is an error.
 */
export function checkable<State, All extends Commands<State>>(
  log: ReplicatedLog<State, All>,
  { calls, timeouts = 0, holds = () => true }: CheckableOptions<All>,
): Checkable {
  for (const [name] of calls)
    if (!Object.hasOwn(log.commands, name))
      throw new SynodError("badDefinition", `there is no command ${String(name)}`);
  const one = server({ servers: 3, window: 9, outstanding: 1, program: programOf(log), rules: soundRules });
  const asking = client({
    outstanding: 1,
    commandOf: (index, number) => {
      const [name = "", ...args] = calls[index] ?? [];
      return number === 1 ? commandText(String(name), args) : undefined;
    },
  });
  const second: Address = "server 1";
  const system = actorSystem({
    nodes: { server: [one, one, one], client: calls.map(() => asking) },
    network: bag({ noop: "leave" }),
    faults: { timeout: { times: timeouts, only: [second] } },
  });
  const properties = [
    always<Seen>("equal-logs-equal-states", ({ nodes }) => {
      const [first, ...others] = nodes.server;
      const other = others.find((each) => each.executed === first?.executed && !sameValue(each.state, first.state));
      return other && violation("two servers have executed the same commands, and have different states");
    }),
    always<Seen>("state-is-as-wanted", ({ nodes }) => {
      const at = nodes.server.findIndex(({ state }) => !holds(state));
      return at < 0 ? undefined : violation(`\`holds\` is false for the state of server ${at}`);
    }),
    sometimes<Seen>("every-call-is-answered", ({ nodes }) => nodes.client.every(({ waiting }) => waiting.size === 0)),
  ];
  const idle = ["client: resend", ...(timeouts === 0 ? ["server: timeout"] : [])];
  return { name: "replicated-log", parameters: { calls: calls.length }, system, properties, idle };
}
