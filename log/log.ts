/**
 * A replicated log to embed: several servers execute the same commands in one order, and each command exactly once,
 * despite crashes. The protocol is the model `replicated-log` itself, so the checked code is the code that runs.
 */
import { type Address, extendNode, SynodError, sameValue } from "synod";
import { asKept, detached, freeze, fromJson, type NetworkOptions, toJson } from "synod/host";
import type { Bug } from "../models/replicated-log/bugs.ts";
import { catchingUp } from "../models/replicated-log/catching-up.ts";
import { changingMembers, memberRules, serverWithMembers } from "../models/replicated-log/members.ts";
import { NOOP } from "../models/replicated-log/messages.ts";
import { recovery, recoveryRules, votesApart } from "../models/replicated-log/recovery.ts";
import { type Program, type Server, soundRules } from "../models/replicated-log/server.ts";
import { CLOSE, nextForSessions, OPEN, sessionRules, sessions } from "../models/replicated-log/sessions.ts";
import { snapshotRules, snapshots } from "../models/replicated-log/snapshots.ts";
import { acknowledgementRules, withAcknowledgements } from "./acknowledgements.ts";
import { leaving } from "./leaving.ts";
import { refusals } from "./refusals.ts";

/**
 * A command: a pure function that returns the next state and the reply. It must depend on its arguments alone, since
 * each server executes it.
 */
// biome-ignore lint/suspicious/noExplicitAny: each command has arguments of its own
export type Command<State> = (state: State, ...args: any[]) => { readonly state?: State; readonly reply?: unknown };

export type Commands<State> = Readonly<Record<string, Command<State>>>;

export interface ReplicatedLog<State, All extends Commands<State>> {
  readonly initial: State;
  readonly commands: All;
}

/**
 * Defines a replicated state machine: its initial state, and the commands that change it. `close` and `members` are
 * functions of every client.
 */
export function replicatedLog<
  State,
  const All extends Commands<State> & { readonly close?: never; readonly members?: never },
>(definition: ReplicatedLog<State, All>): ReplicatedLog<State, All> {
  return definition;
}

/** Options that must be the same for servers and clients. */
export interface SystemOptions extends Omit<NetworkOptions, "endpoints"> {
  /**
   * The endpoints of the servers in order, as in `127.0.0.1:7401`. Other machines need `tls`. At first all are members,
   * except the last one of an even number: it would not let the system survive more failures.
   */
  readonly servers: readonly string[];
}

/** Returns the endpoints by the names of the servers. */
export function endpointsOf(servers: readonly string[]): NetworkOptions["endpoints"] {
  if (!Array.isArray(servers) || servers.length === 0)
    throw new SynodError("badParameter", "`servers` must be a list of endpoints");
  return Object.fromEntries(servers.map((endpoint, index) => [`server ${index}`, endpoint]));
}

/** The most requests of a client under way, counted from the first one without a reply. */
export const OUTSTANDING = 100;

const SIZES = {
  /** The most open slots. */
  window: 1000,
  outstanding: OUTSTANDING,
  /** The most clients with a session. */
  sessions: 1000,
  /** The number of slots from one snapshot to the next. */
  every: 100,
};

/** Returns the node of each server: the plain protocol and its extensions. */
export function serverOf<State, All extends Commands<State>>(
  log: ReplicatedLog<State, All>,
  servers: number,
  { every, ...sizes }: typeof SIZES = SIZES,
  /** The rules that a seeded bug breaks. */
  broken: Bug["breaks"] = {},
) {
  const all = Array.from({ length: servers }, (_, index): Address => `server ${index}`);
  const first = all.slice(0, servers - 1 + (servers % 2));
  const commands = { ...log.commands, [MEMBERS]: (_: State, ...named: readonly number[]) => membersFrom(named, all) };
  const isKnown = (command: string) => unknownIn(command, log.commands) === undefined;
  const rules = {
    ...{ ...soundRules, ...recoveryRules, ...snapshotRules, ...sessionRules, ...memberRules, ...acknowledgementRules },
    /** If a server is older than the leader, it waits at an unknown command until it gets a snapshot or is upgraded. */
    canExecute(self: Server): boolean {
      const next = self.chosen.get(self.executed);
      const isOwn = next === NOOP || (next !== undefined && isKnown(next.command));
      return isOwn && nextForSessions(self, sizes.outstanding) === undefined;
    },
    ...broken,
  };
  const alpha = 2 * sizes.window + every;
  const options = { servers, ...sizes, program: programOf({ ...log, commands }), rules, alpha };
  const plain = { ...withAcknowledgements(serverWithMembers(options, first, membersIn), options), ...votesApart };
  // Innermost, so that refused requests may still be proposed again (catching-up.ts).
  const refusing = extendNode(extendNode(plain, sessions(sizes, rules)), refusals(sizes.window, isKnown));
  const replaceable = extendNode(extendNode(refusing, catchingUp), recovery(all, rules));
  const lasting = extendNode(replaceable, snapshots(every, rules));
  return extendNode(extendNode(lasting, changingMembers(options)), leaving);
}

/** The command that changes the members. */
export const MEMBERS = "members";

function membersFrom(named: readonly number[], all: readonly Address[]): { readonly reply: readonly Address[] } {
  const isKnown = named.every((each) => typeof each === "number" && Object.hasOwn(all, each));
  // If a server were named twice by mistake, there would be fewer members than intended, and fewer could fail.
  if (named.length === 0 || !isKnown || new Set(named).size < named.length)
    throw new Error(`the members must be different numbers of servers, from 0 to ${all.length - 1}, and at least one`);
  return { reply: all.filter((_, index) => named.includes(index)) };
}

const membersIn = (command: string, reply: string) =>
  nameIn(command) === MEMBERS ? (replyIn(reply).value as readonly Address[] | undefined) : undefined;

/** The most characters of a command or a reply. A promise may have the commands of all open slots in one message. */
const LONGEST = 200_000;

/** Returns the text of a command. Throws if it is too long. */
export function commandText(name: string, args: readonly unknown[]): string {
  const text = toJson([name, ...args]);
  if (text.length > LONGEST)
    throw new SynodError("tooLarge", `the command ${name} has ${text.length} characters, but the limit is ${LONGEST}`);
  return text;
}

/** Returns the name of a command that a server does not have, since it is older than the client. */
export function unknownIn(command: string, commands: object): string | undefined {
  const name = nameIn(command);
  const isKnown = command === OPEN || command === CLOSE || name === MEMBERS || Object.hasOwn(commands, name);
  return isKnown ? undefined : name;
}

/** Returns the name of a command, which is the first in a list of texts. */
export function nameIn(command: string): string {
  try {
    return JSON.parse(/^\[("(?:[^"\\]|\\.)*")/.exec(command)?.[1] ?? '""');
  } catch {
    // A client may send any text. No command has an empty name.
    return "";
  }
}

/** Returns the value or the error in the text of a reply. */
export const replyIn = (text: string) => fromJson(text) as { readonly value?: unknown; readonly error?: string };

export function programOf<State, All extends Commands<State>>({
  initial,
  commands,
}: ReplicatedLog<State, All>): Program {
  return {
    initial,
    apply(last, text) {
      // A command gets plain data: parts of a draft could not be kept in the next state.
      const before = detached(last);
      // A chosen command must be executed, since all later ones wait for it. An error is the same on all servers.
      try {
        const [name, ...args] = fromJson(text) as [string, ...unknown[]];
        const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
        if (command === undefined) throw new Error(`there is no command ${name}`);
        const result = command(before as State, ...args);
        // Without a type check, a promise or a state alone would pass for a command without effect.
        if (result?.constructor !== Object || !("state" in result || "reply" in result || sameValue(result, {})))
          throw new Error(`${name} must return { state, reply }, or one of them`);
        const { state = before, reply } = result;
        const value = toJson({ value: reply });
        if (value.length > LONGEST) throw new Error(`the reply to ${name} is too long`);
        // Fields that JSON leaves out must be missing at once, not only after a restart.
        return { state: state === before ? before : asKept(freeze(state, true)), reply: value };
      } catch (thrown) {
        return { state: before, reply: toJson({ error: thrown instanceof Error ? thrown.message : String(thrown) }) };
      }
    },
  };
}
