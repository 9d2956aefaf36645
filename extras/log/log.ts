/**
 * An embeddable replicated log. Several servers execute the same commands in the same order, each exactly once, despite
 * crashes. The server is that of the `replicated-log` model with all its features, which is checked as
 * `extension=served`.
 */
import { type Address, SynodError } from "synod";
import type { HostOptions, NetworkOptions } from "synod/host";
import type { Bug } from "../../models/replicated-log/bugs.ts";
import {
  ALL_FEATURES,
  addressesOf,
  assemble,
  type Feature,
  type ServerNode,
  servedSizes,
} from "../../models/replicated-log/extensions/assembly.ts";
import { CLOSE, OPEN } from "../../models/replicated-log/extensions/sessions.ts";
import { tryOrUndefined, type Value } from "../internal.ts";
import { hashOf } from "./host/beginning.ts";
import type { Signature } from "./host/signature.ts";
import { marked, markForVersion, programByMark, replyIn, uncheckedProgramOf } from "./program.ts";

export { commandText, errorIn, findVersionFor, measureData, programOf, replyIn } from "./program.ts";

/**
 * A pure function that returns the next state and a reply. Every server executes it, so it must depend only on its
 * arguments. It is refused if it reads a clock or draws random numbers.
 */
// biome-ignore lint/suspicious/noExplicitAny: each command declares its own argument types
export type Command<State> = (state: State, ...args: any[]) => { readonly state?: State; readonly reply?: unknown };

/** The commands of a log, keyed by name. */
export type Commands<State> = Readonly<Record<string, Command<State>>>;

/** The definition of a replicated state machine. */
export interface ReplicatedLog<State, All extends Commands<State>> {
  /**
   * Tells this log from others with similar definitions. If a client and a server both have a name, it alone decides
   * whether they belong together. You can add a name later, but not change it.
   */
  readonly name?: string | undefined;
  readonly initial: State;
  readonly commands: All;
}

/** Those of the fields that hold a value. In a union, TypeScript adds the fields of other members as undefined. */
type Defined<Result, Field> = Field extends keyof Result ? (Result[Field] extends undefined ? never : Field) : never;

/** The unknown fields of the results that have no `state`. */
type Misnamed<Result> = Result extends { readonly state: unknown }
  ? never
  : WithoutState<Result, Defined<Result, Exclude<keyof Result, "state" | "reply">>>;

type WithoutState<Result, Field> = Field extends unknown
  ? "state" extends Defined<Result, "state">
    ? never
    : Field
  : never;

/** Makes a command a type error if it has such a field, which is probably a misnamed `state`. */
type WellNamed<All> = {
  readonly [Name in keyof All]: All[Name] extends (...args: never) => infer Result
    ? [Misnamed<Result>] extends [never]
      ? unknown
      : { readonly "returns an unknown field and no state": Misnamed<Result> }
    : unknown;
};

/**
 * Defines a replicated state machine from its initial state and its commands. The names `close` and `members` are
 * reserved, because every client has these methods.
 *
 * If a command throws, the state is unchanged, and the call fails with the same message, and the same `code` if that is
 * a string. Parts of the state that a command did not replace are not validated again.
 *
 * A command receives a read-only view of the state. If it stores one object in two places, they stay identical (`===`),
 * even after a restart. An object in the state is never identical to one outside it, such as a constant of your module,
 * nor to a copy of that constant that another command has stored.
 *
 * Each object that a command reaches gets a view, which takes time, and so does copying a large object. Keep large
 * collections in a `table` instead. A command that compares a Map or Set deeply, or calls `v8.serialize`, runs a second
 * time on a copy of the whole state. To update a Map or Set with Immer, call `setAutoFreeze(false)`, because freezing
 * gives it fields.
 *
 * Keep an unused command until every server has executed 2,000 more slots: 1,000 can be in flight, and a restart
 * repeats up to 100 since the last snapshot. A crashed server can start with commands whose replies have changed,
 * because replaying its journal only has to repeat its promises and votes.
 *
 * A result with an unknown field is refused if it has no `state`. Otherwise, the field gets a warning.
 */
export function replicatedLog<
  State,
  const All extends Commands<State> & { readonly close?: never; readonly members?: never },
>(definition: ReplicatedLog<State, All> & { readonly commands: NoInfer<WellNamed<All>> }): ReplicatedLog<State, All> {
  return definition;
}

/** Returns what a client or a new server compares with the servers. Throws SYN006 if the name is not a string. */
export function computeSignature<State>({ name, initial, commands }: ReplicatedLog<State, Commands<State>>): Signature {
  if (name !== undefined && typeof name !== "string")
    throw new SynodError("badDefinition", "the `name` of a log must be a string");
  const digests = Object.entries(commands).map(([each, command]) => [each, hashOf(String(command))]);
  // A client has no other use for the initial state, which therefore need not be valid.
  return { name, initial: tryOrUndefined(() => hashOf(initial as Value)), commands: Object.fromEntries(digests) };
}

/** Options that must be the same for servers and clients. */
export interface SystemOptions extends Omit<NetworkOptions, "endpoints"> {
  /**
   * The server endpoints in order, for example `127.0.0.1:7401`. Endpoints on other machines require `tls`. Initially
   * every server is a member, except that with an even number the last is left out, as it would add no fault tolerance.
   *
   * A server refuses to start if the length has changed, since two leaders could then share an epoch.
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

export const SIZES = {
  /** The maximum number of slots in flight. */
  window: 1000,
  outstanding: OUTSTANDING,
  /** The maximum number of client sessions. */
  sessions: 1000,
  /** The number of slots between snapshots. */
  every: 100,
};

/** The maximum total length of the commands in flight. A single client cannot reach it. */
export const MAX_LENGTH_IN_FLIGHT = 25_000_000;

/** The first journal format whose servers validate commands and have these features. */
const VALIDATING_VERSION = 3;
const LATER_FEATURES: readonly Feature[] = ["rejoining", "leadership", "forwarding"];
/** The first journal format whose servers record shared objects. */
const SHARING_VERSION = 4;

/** Switches off the rules that the servers of a journal format lacked, so that their steps replay as they happened. */
const rulesOfFormat = (version: number): Bug["breaks"] => ({
  ...(version < 2 && { mayDecide: () => true, mayTakeOver: () => true }),
  ...(version < 5 && {
    resume() {},
    lacksOnlySnapshot: () => false,
    isAcknowledged: () => false,
    unreportedVotes: () => [],
  }),
});

/** Returns the server node, which combines the core protocol with all extensions. */
export function serverOf<State, All extends Commands<State>>(
  log: ReplicatedLog<State, All>,
  servers: number,
  sizes: typeof SIZES = SIZES,
  /** Rules to override, for seeding a bug. */
  broken: Bug["breaks"] = {},
  /** A journal format, if the node is to behave as the servers that wrote it did. */
  version = Number.POSITIVE_INFINITY,
): ServerNode {
  const all = addressesOf(servers);
  const commands = { ...log.commands, [MEMBERS]: (_: State, ...named: readonly number[]) => membersFrom(named, all) };
  const isKnown = (command: string) => unknownIn(command, log.commands) === undefined;
  const validates = version >= VALIDATING_VERSION;
  const machine = { initial: log.initial, commands };
  const program = validates ? programByMark(machine, version >= SHARING_VERSION) : uncheckedProgramOf(machine);
  const features = ALL_FEATURES.filter((each) => validates || !LATER_FEATURES.includes(each));
  const allSizes = servedSizes({ servers, ...sizes, maxLength: validates ? MAX_LENGTH_IN_FLIGHT : undefined });
  const node = assemble(allSizes, features, { program, isKnown, membersIn }, { ...rulesOfFormat(version), ...broken });
  return validates ? marking(node) : node;
}

/** Marks the commands that `withRules` has not seen, which are those in the journals of format 3. */
const marking = (node: ServerNode): ServerNode => ({
  ...node,
  on: {
    ...node.on,
    // A client may send something other than a string, which must not escape validation.
    request: (self, message, context) =>
      node.on.request?.(self, { ...message, command: marked(String(message.command)) }, context),
  },
});

/**
 * Chooses the rules for a client's request before it is journaled, so that replaying the journal makes the same choice.
 * A forwarded request keeps them, because journal validation requires that it arrives as it was sent.
 */
export const withRules: NonNullable<HostOptions["prepared"]> = (message, version) => {
  if (message.type !== "request") return message;
  const { command } = message as { readonly command?: unknown };
  return { ...message, command: markForVersion(String(command), version) };
};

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
