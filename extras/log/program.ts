/** Executes commands, and refuses those whose arguments, reply or next state could not be stored and read back. */
import { types } from "node:util";
import { SynodError, sameValue } from "synod";
import { asKept, detached, freeze, fromJson, toJson } from "synod/host";
import type { Membered } from "../../models/replicated-log/members.ts";
import type { Program, Server } from "../../models/replicated-log/server.ts";
import { CLOSE, OPEN } from "../../models/replicated-log/sessions.ts";
import { DEEPEST, type Measured, measured, type Size } from "./values.ts";

/** What a program needs of a `ReplicatedLog`. */
interface Machine {
  readonly initial: unknown;
  readonly commands: Readonly<Record<string, (state: never, ...args: never[]) => unknown>>;
}

type Sessions = Server["sessions"];
type Outcome = ReturnType<Program["apply"]>;

/** A program that also limits the cached replies, if it is given the sessions. */
interface CheckingProgram extends Program {
  apply(state: unknown, command: string, sessions?: Sessions): Outcome;
}

/** The maximum length of a command or reply. A single promise may carry the commands of all slots in flight. */
const LONGEST = 200_000;
/** The maximum size of the state, and of all cached replies. */
const LARGEST = 50_000_000;
/** A reply up to this length is always cached, because 1,000 sessions with 100 such replies are within the limit. */
const SHORT_REPLY = 500;
/** Longer messages and codes of errors are truncated. */
const LONGEST_MESSAGE = 1000;
const LONGEST_CODE = 100;

/** A character takes at most three bytes, so this only ends the walk early. The length of the text decides. */
const REPLY_LIMIT: Size = { bytes: 3 * LONGEST, depth: DEEPEST };
/** The list of arguments is one more level. */
const ARGUMENTS_LIMIT: Size = { bytes: 3 * LONGEST, depth: DEEPEST + 1 };
/** In JSON, a Map takes three levels and a tagged primitive takes one. */
const ENCODED_LIMIT: Size = { bytes: Infinity, depth: 3 * DEEPEST + 2 };
const NO_LIMIT: Size = { bytes: Infinity, depth: Infinity };

/** Serializes a command. Throws SYN012 if an argument is not plain data, and SYN015 if the result is too long. */
export function commandText(name: string, args: readonly unknown[]): string {
  const { value } = measured(args, { what: `the command ${name}`, limit: ARGUMENTS_LIMIT });
  const text = toJson([name, ...(value as readonly unknown[])]);
  requireShort(`the command ${name}`, text.length);
  return text;
}

function requireShort(what: string, length: number): void {
  if (length > LONGEST)
    throw new SynodError("tooLarge", `${what} has ${length} characters, but the limit is ${LONGEST}`);
}

interface Reply {
  readonly value?: unknown;
  readonly error?: string;
  /** Present if the log refused the command. */
  readonly kind?: SynodError["kind"];
  /** The `code` of the error that the command threw. */
  readonly code?: string;
}

/** Parses a reply into its value or error. */
export const replyIn = (text: string) => fromJson(text) as Reply;

/** Returns the error with which a call is rejected, given the text of a reply that has an error. */
export function errorIn(reply: string): Error {
  const { error = "", kind, code } = replyIn(reply);
  if (kind !== undefined) return new SynodError(kind, error, { hint: "The command did not change the state." });
  return Object.assign(new Error(error), code === undefined ? {} : { code });
}

/** Returns a program that validates every command. Throws SYN012 or SYN015 if the initial state cannot be stored. */
export function programOf({ initial, commands }: Machine): CheckingProgram {
  measured(initial, { what: "the initial state", limit: { bytes: LARGEST, depth: DEEPEST } });
  return {
    // The first command freezes the state in place, which must not affect the caller's object.
    initial: detached(initial),
    apply(last, text, sessions) {
      let state = isDraft(last) ? detached(last) : last;
      // A chosen command must be executed, because all later ones wait for it. Every server gets the same error.
      try {
        const before = adopted(state);
        state = before.value;
        const outcome = execute(commands, before, text);
        if (sessions !== undefined) requireRoomFor(outcome.reply, sessions);
        return outcome;
      } catch (thrown) {
        const kind = thrown instanceof SynodError ? thrown.kind : undefined;
        return { state, reply: toJson({ error: messageOf(thrown), kind }) };
      }
    },
  };
}

/** Unless a node runs in place, its state is a draft, whose parts cannot be stored in the next state. */
function isDraft(state: unknown): boolean {
  if (!(state instanceof Map || state instanceof Set)) return types.isProxy(state);
  return state.constructor !== Map && state.constructor !== Set;
}

/** Measures and freezes the current state. This visits all of it only after it has been loaded. */
function adopted(state: unknown): Measured {
  const rules = { what: "the state", limit: NO_LIMIT, freezes: true };
  try {
    return measured(state, rules);
  } catch {
    // An unmarked command has stored something like a Date. Servers that have restarted since hold what JSON made of
    // it, so the others convert it too. Inside a Set, the state is encoded exactly as it is inside a snapshot.
    const [reloaded] = fromJson(toJson(new Set([state]))) as Set<unknown>;
    return measured(reloaded, rules);
  }
}

/** Throws if the command is refused. An error from the command itself becomes the reply. */
function execute(commands: Machine["commands"], before: Measured, text: string): Outcome {
  const call = callIn(text);
  let result: Result;
  try {
    result = resultOf(commands, before.value, call);
  } catch (thrown) {
    const code = thrown instanceof Error && "code" in thrown ? thrown.code : undefined;
    const shortCode = typeof code === "string" ? code.slice(0, LONGEST_CODE) : undefined;
    return { state: before.value, reply: toJson({ error: messageOf(thrown), code: shortCode }) };
  }
  const [name] = call;
  const what = `the reply to ${name}`;
  const reply = toJson({ value: measured(result.reply, { what, limit: REPLY_LIMIT }).value });
  requireShort(what, reply.length);
  const { state = before.value } = result;
  if (state === before.value) return { state, reply };
  // A state from an earlier release may exceed the limits. It must stay usable, but may not grow.
  const limit = { bytes: Math.max(LARGEST, before.bytes), depth: Math.max(DEEPEST, before.depth) };
  const after = measured(state, { what: `the state after ${name}`, limit, freezes: true, earlier: before });
  return { state: after.value, reply };
}

type Call = readonly [name: string, ...args: unknown[]];

/** Parses a command and checks it again, because older clients do not check its depth. */
function callIn(text: string): Call {
  const what = "the command";
  requireShort(what, isMarked(text) ? text.length - MARK.length : text.length);
  // Each level takes two brackets, so most commands are too short to be too deep.
  if (text.length <= 2 * DEEPEST) return fromJson(text) as Call;
  // `JSON.parse` accepts any depth, but decoding tagged values is recursive.
  if (text.includes('"#')) measured(JSON.parse(text), { what, limit: ENCODED_LIMIT });
  return measured(fromJson(text), { what, limit: ARGUMENTS_LIMIT }).value as Call;
}

interface Result {
  readonly state?: unknown;
  readonly reply?: unknown;
}

function resultOf(commands: Machine["commands"], state: unknown, [name, ...args]: Call): Result {
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (command === undefined) throw new Error(`there is no command ${name}`);
  const result = command(state as never, ...(args as never[])) as Result | undefined;
  // An unhandled rejection would end every server that executes the command, again after each restart.
  if (result instanceof Promise) result.catch(() => undefined);
  // Without this check, a Promise or a bare state would be mistaken for a command that has no effect.
  if (result?.constructor !== Object || !("state" in result || "reply" in result || sameValue(result, {})))
    throw new Error(`${name} must return { state, reply }, or one of them`);
  return result;
}

function messageOf(thrown: unknown): string {
  try {
    const message = String(thrown instanceof Error ? thrown.message : thrown);
    return message.length > LONGEST_MESSAGE ? `${message.slice(0, LONGEST_MESSAGE - 1)}…` : message;
  } catch {
    return "the command threw a value that cannot be converted to a string";
  }
}

function requireRoomFor(reply: string, sessions: Sessions): void {
  if (reply.length > SHORT_REPLY && lengthOfReplies(sessions) + reply.length > LARGEST)
    throw new SynodError("tooLarge", `the cached replies of all clients would exceed ${LARGEST} characters`);
}

function lengthOfReplies(sessions: Sessions): number {
  let length = 0;
  for (const { replies } of sessions.values()) for (const reply of replies.values()) length += reply.length;
  return length;
}

/** Returns the metrics for the limits on data, given the state of a server that runs in place. */
export function measureData({ state, sessions }: Pick<Server, "state" | "sessions">) {
  const { bytes, depth } = adopted((state as Membered).state);
  return { stateBytes: bytes, stateDepth: depth, replyBytes: lengthOfReplies(sessions) };
}

// ---- Upgrades

/**
 * A command that an earlier release acknowledged may be executed again after an upgrade, and must give the same result.
 * The log entry therefore says which rules apply: a server that validates commands appends this mark when it receives
 * one. Earlier releases ignore it, because it is whitespace in JSON.
 */
const MARK = " ";

const isMarked = (command: string) => command.endsWith(MARK);

export const marked = (command: string): string =>
  command === OPEN || command === CLOSE || isMarked(command) ? command : command + MARK;

/** Returns a program that validates marked commands only. */
export function programByMark(machine: Machine): CheckingProgram {
  const checking = programOf(machine);
  const unchecked = uncheckedProgramOf(machine);
  return {
    initial: checking.initial,
    apply: (state, text, sessions) =>
      isMarked(text) ? checking.apply(state, text, sessions) : unchecked.apply(state, text),
  };
}

/** Returns the program of journal formats 1 and 2. Its replies must never change, because replay compares digests. */
export function uncheckedProgramOf({ initial, commands }: Machine): Program {
  return {
    initial,
    apply(last, text) {
      const before = detached(last);
      try {
        const [name, ...args] = fromJson(text) as Call;
        const { state = before, reply } = resultOf(commands, before, [name, ...args]);
        const value = toJson({ value: reply });
        if (value.length > LONGEST) throw new Error(`the reply to ${name} is too long`);
        return { state: state === before ? before : asKept(freeze(state, true)), reply: value };
      } catch (thrown) {
        return { state: before, reply: toJson({ error: thrown instanceof Error ? thrown.message : String(thrown) }) };
      }
    },
  };
}
