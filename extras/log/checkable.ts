/** Builds a model of a log with a few concurrent calls to its commands, for `synod check` and `check`. */

import {
  type Address,
  actorSystem,
  always,
  bag,
  type Checkable,
  type Fields,
  SynodError,
  sameValue,
  sometimes,
  validateFields,
  violation,
} from "synod";
import { pairsOf } from "synod/properties";
import { NOOP } from "../../models/paxos/messages.ts";
import { client } from "../../models/replicated-log/client.ts";
import { onLearn, type Program, type Server, server, soundRules } from "../../models/replicated-log/server.ts";
import { callAudited, detached } from "../internal.ts";
import { type Commands, commandText, errorIn, programOf, type ReplicatedLog, replyIn } from "./log.ts";
import { unpacked } from "./sharing.ts";

/** A command name followed by its arguments. */
export type Call<All> = {
  [Name in keyof All]: All[Name] extends (state: never, ...args: infer Args) => unknown
    ? readonly [Name, ...Args]
    : never;
}[keyof All];

/** Options for `checkable`. */
export interface CheckableOptions<All> {
  /** The calls to make. Each one is made by a separate client. */
  readonly calls: readonly Call<All>[];
  /** How many times another server may take over. Defaults to 0, because each takeover multiplies the state count. */
  readonly timeouts?: number;
  /** An invariant over the replicated state. */
  readonly holds?: (state: unknown) => boolean;
}

const OPTIONS: Fields = { required: { calls: "a list" }, optional: { timeouts: "a number", holds: "a function" } };

interface Seen {
  readonly nodes: {
    readonly server: readonly { readonly executed: number; readonly state: unknown }[];
    readonly client: readonly { readonly waiting: ReadonlyMap<number, string> }[];
  };
}

/**
 * Returns a three-server model that runs the log's commands on the core protocol, without the extensions that `serve`
 * adds. It checks that servers which executed the same commands have the same state, and that every call can be
 * answered. A nondeterministic command is reported as an error, as is one that a server would refuse for a mutation, an
 * unknown field or a value that is not plain data.
 *
 * It does not check the size limits, and does not report a command that throws.
 */
export function checkable<State, All extends Commands<State>>(
  log: ReplicatedLog<State, All>,
  options: CheckableOptions<All>,
): Checkable {
  const warnings = validateFields("the options argument of checkable", options, OPTIONS);
  const { calls, timeouts = 0, holds = () => true } = options;
  if (calls.length === 0 || !calls.every(Array.isArray))
    throw new SynodError("badDefinition", "`calls` must contain at least one call, and each must be an array", {
      hint: 'For example: calls: [["sell", "12a", "Ada"]].',
    });
  for (const [name] of calls)
    if (!Object.hasOwn(log.commands, name))
      throw new SynodError("badDefinition", `there is no command ${String(name)}`);
  const one = serverFor(strict(programOf(log)));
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
    network: bag(),
    faults: { timeout: { times: timeouts, only: [second] } },
  });
  const properties = [
    always<Seen>("equal-logs-equal-states", ({ nodes }) => {
      const differ = pairsOf(nodes.server).some(([a, b]) => a.executed === b.executed && !sameValue(a.state, b.state));
      return differ ? violation("two servers executed the same commands but have different states") : undefined;
    }),
    always<Seen>("state-is-as-wanted", ({ nodes }) => {
      const at = nodes.server.findIndex(({ state }) => !isTrue(holds(state)));
      return at < 0 ? undefined : violation(`\`holds\` is false for the state of server ${at}`);
    }),
    sometimes<Seen>("every-call-is-answered", ({ nodes }) => nodes.client.every(({ waiting }) => waiting.size === 0)),
  ];
  const idle = ["client: resend", ...(timeouts === 0 ? ["server: timeout"] : [])];
  return { name: "replicated-log", parameters: { calls: calls.length }, system, properties, idle, warnings };
}

/** Returns a server whose state is that of the commands, without the record of shared objects. */
function serverFor(program: Program): ReturnType<typeof server> {
  const bare = { ...program, initial: unpacked(program.initial).state };
  const options = { servers: 3, window: 9, outstanding: 1, program: bare, rules: soundRules };
  const plain = server(options);
  const executing = (self: Server): Program => ({
    ...bare,
    apply(before, command) {
      // The checker copies a state, which that record would not survive. So it is rebuilt from the log.
      const stored = commandsBefore(self).reduce((last, each) => program.apply(last, each).state, program.initial);
      const outcome = program.apply(stored, command);
      const { state, sharing } = unpacked(outcome.state);
      if (sharing !== undefined) return { ...outcome, state };
      // Real servers need not agree on the order of keys, so the audit repeats the command with other orders.
      return callAudited(`the command ${command}`, detached(before), (each) => program.apply(each, command));
    },
  });
  const learn: typeof plain.on.learn = (self, message, context) =>
    onLearn(self, message, context, { ...options, program: executing(self) });
  return { ...plain, on: { ...plain.on, learn } };
}

/** Returns the commands that a server executed before the current slot. Each client makes a single call. */
function commandsBefore({ chosen, executed }: Server): string[] {
  const values = Array.from({ length: executed - 1 }, (_, slot) => chosen.get(slot) ?? NOOP);
  return [...new Map(values.flatMap((value) => (value === NOOP ? [] : [[value.client, value.command]]))).values()];
}

const FAULTS = new Set<unknown>(["notAValue", "mutation", "badReturn", "impure"]);

/** Makes a program throw when it refuses a faulty command. The refusal would otherwise count as an answer. */
const strict = ({ initial, apply }: Program): Program => ({
  initial,
  apply(state, command) {
    const outcome = apply(state, command);
    if (FAULTS.has(replyIn(outcome.reply).kind)) throw errorIn(outcome.reply);
    return outcome;
  },
});

/** Throws SYN017 if `holds` returns something that is always truthy, such as a Promise or a violation. */
function isTrue(answer: unknown): boolean {
  const isViolation = typeof answer === "object" && answer !== null && "message" in answer && "details" in answer;
  const isContainer = [Promise, Function, Array, Set, Map].some((each) => answer instanceof each);
  if (!isViolation && !isContainer) return Boolean(answer);
  throw new SynodError("badReturn", "`holds` must return true or false", {
    hint: "A Promise, function, collection or violation is always truthy.",
  });
}
