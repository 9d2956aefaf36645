/**
 * An embeddable replicated log. Several servers execute the same commands in the same order, each exactly once, despite
 * crashes. The server is that of the `replicated-log` model with all its features, which is checked as
 * `extension=served`.
 */
import { type Address, SynodError, sameValue } from "synod";
import { asKept, detached, freeze, fromJson, type NetworkOptions, toJson } from "synod/host";
import { ALL_FEATURES, addressesOf, assemble, servedSizes } from "../models/replicated-log/assembly.ts";
import type { Bug } from "../models/replicated-log/bugs.ts";
import type { Program } from "../models/replicated-log/server.ts";
import { CLOSE, OPEN } from "../models/replicated-log/sessions.ts";

/**
 * A pure function that returns the next state and a reply. Every server executes it, so it must depend only on its
 * arguments.
 */
// biome-ignore lint/suspicious/noExplicitAny: each command declares its own argument types
export type Command<State> = (state: State, ...args: any[]) => { readonly state?: State; readonly reply?: unknown };

/** The commands of a log, keyed by name. */
export type Commands<State> = Readonly<Record<string, Command<State>>>;

/** The definition of a replicated state machine. */
export interface ReplicatedLog<State, All extends Commands<State>> {
  readonly initial: State;
  readonly commands: All;
}

/**
 * Defines a replicated state machine from its initial state and its commands. The names `close` and `members` are
 * reserved, because every client has these methods.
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
   * The server endpoints in order, for example `127.0.0.1:7401`. Endpoints on other machines require `tls`. Initially
   * every server is a member, except that with an even number the last is left out, as it would add no fault tolerance.
   */
  readonly servers: readonly string[];
}

/** Maps each server's address to its endpoint. */
export function endpointsOf(servers: readonly string[]): NetworkOptions["endpoints"] {
  if (!Array.isArray(servers) || servers.length === 0)
    throw new SynodError("badParameter", "`servers` must be an array of endpoints");
  return Object.fromEntries(servers.map((endpoint, index) => [`server ${index}`, endpoint]));
}

/** The size of a client's request window, counted from its oldest unanswered request. */
export const OUTSTANDING = 100;

const SIZES = {
  /** The maximum number of slots in flight. */
  window: 1000,
  outstanding: OUTSTANDING,
  /** The maximum number of client sessions. */
  sessions: 1000,
  /** The number of slots between snapshots. */
  every: 100,
};

/** Returns the server node, which combines the core protocol with all extensions. */
export function serverOf<State, All extends Commands<State>>(
  log: ReplicatedLog<State, All>,
  servers: number,
  sizes: typeof SIZES = SIZES,
  /** Rules to override, for seeding a bug. */
  broken: Bug["breaks"] = {},
) {
  const all = addressesOf(servers);
  const commands = { ...log.commands, [MEMBERS]: (_: State, ...named: readonly number[]) => membersFrom(named, all) };
  const isKnown = (command: string) => unknownIn(command, log.commands) === undefined;
  const application = { program: programOf({ ...log, commands }), isKnown, membersIn };
  return assemble(servedSizes({ servers, ...sizes }), ALL_FEATURES, application, broken);
}

/** The name of the command that changes the membership. */
export const MEMBERS = "members";

function membersFrom(named: readonly number[], all: readonly Address[]): { readonly reply: readonly Address[] } {
  const isKnown = named.every((each) => typeof each === "number" && Object.hasOwn(all, each));
  // Reject duplicates, which would leave fewer members than intended and so tolerate fewer failures.
  if (named.length === 0 || !isKnown || new Set(named).size < named.length)
    throw new Error(`the members must be different numbers of servers, from 0 to ${all.length - 1}, and at least one`);
  return { reply: all.filter((_, index) => named.includes(index)) };
}

const membersIn = (command: string, reply: string) =>
  nameIn(command) === MEMBERS ? (replyIn(reply).value as readonly Address[] | undefined) : undefined;

/** The maximum length of a command or reply. A single promise may carry the commands of all slots in flight. */
const LONGEST = 200_000;

/** Serializes a command. Throws if the result is too long. */
export function commandText(name: string, args: readonly unknown[]): string {
  const text = toJson([name, ...args]);
  if (text.length > LONGEST)
    throw new SynodError("tooLarge", `the command ${name} has ${text.length} characters, but the limit is ${LONGEST}`);
  return text;
}

/** Returns the command's name if this server does not know it, which happens when the client is newer. */
export function unknownIn(command: string, commands: object): string | undefined {
  const name = nameIn(command);
  const isKnown = command === OPEN || command === CLOSE || name === MEMBERS || Object.hasOwn(commands, name);
  return isKnown ? undefined : name;
}

/** Returns the name of a serialized command, which is the first element of its JSON array. */
export function nameIn(command: string): string {
  try {
    return JSON.parse(/^\[("(?:[^"\\]|\\.)*")/.exec(command)?.[1] ?? '""');
  } catch {
    // A client may send any string. The empty name matches no command.
    return "";
  }
}

/** Parses a reply into its value or error. */
export const replyIn = (text: string) => fromJson(text) as { readonly value?: unknown; readonly error?: string };

export function programOf<State, All extends Commands<State>>({
  initial,
  commands,
}: ReplicatedLog<State, All>): Program {
  return {
    initial,
    apply(last, text) {
      // Pass plain data to the command, because parts of a draft cannot be stored in the next state.
      const before = detached(last);
      // A chosen command must be executed, because all later ones wait for it. Every server gets the same error.
      try {
        const [name, ...args] = fromJson(text) as [string, ...unknown[]];
        const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
        if (command === undefined) throw new Error(`there is no command ${name}`);
        const result = command(before as State, ...args);
        // Without this check, a Promise or a bare state would be mistaken for a command that has no effect.
        if (result?.constructor !== Object || !("state" in result || "reply" in result || sameValue(result, {})))
          throw new Error(`${name} must return { state, reply }, or one of them`);
        const { state = before, reply } = result;
        const value = toJson({ value: reply });
        if (value.length > LONGEST) throw new Error(`the reply to ${name} is too long`);
        // Drop fields that JSON would omit right away, so that the state is the same before and after a restart.
        return { state: state === before ? before : asKept(freeze(state, true)), reply: value };
      } catch (thrown) {
        return { state: before, reply: toJson({ error: thrown instanceof Error ? thrown.message : String(thrown) }) };
      }
    },
  };
}
