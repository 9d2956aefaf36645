/**
 * Executes commands. It refuses those that read a clock or draw random numbers, and those whose arguments, reply or
 * next state could not be stored and read back.
 */
import { types } from "node:util";
import { SynodError } from "synod";
import { asKept, detached, freeze, fromJson, toJson } from "synod/host";
import type { Membered } from "../../models/replicated-log/extensions/members.ts";
import { CLOSE, OPEN } from "../../models/replicated-log/extensions/sessions.ts";
import type { Program, Server } from "../../models/replicated-log/server.ts";
import { runWithoutSources } from "../internal.ts";
import { type AnyCommands, type Call, type Result, resultIn, returnedBy, unknownFieldIn } from "./results.ts";
import { packed, type Shared, type Sharing, sharingIn, TAG, unpacked } from "./sharing.ts";
import { DEEPEST, isFlat, type Measured, measured, type Size } from "./values.ts";
import { Views } from "./views.ts";

/** What a program needs of a `ReplicatedLog`. */
interface Machine {
  readonly initial: unknown;
  readonly commands: AnyCommands;
}

type Sessions = Server["sessions"];
type Applied = ReturnType<Program["apply"]>;

/** A program that also limits the cached replies, if it is given the sessions. */
interface CheckingProgram extends Program {
  apply(state: unknown, command: string, sessions?: Sessions): Applied;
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
  // The first command freezes the state in place, which must not affect the caller's object.
  const first = packed({ state: detached(initial), sharing: sharingIn(initial, new Views()) });
  return { initial: first, apply: checking((before, sharing, text) => executePurely(commands, before, sharing, text)) };
}

type Executed = Shared & { readonly reply: string };

/** Returns an `apply` that replies with an error, and leaves the state as it was, if `run` refuses a command. */
function checking(
  run: (before: Measured, sharing: Sharing | undefined, text: string) => Executed,
): CheckingProgram["apply"] {
  return (last, text, sessions) => {
    let { state, sharing } = unpacked(isDraft(last) ? detached(last) : last);
    // A chosen command must be executed, because all later ones wait for it. Every server gets the same error.
    try {
      const before = adopted(state);
      state = before.value;
      const after = run(before, sharing, text);
      if (sessions !== undefined) requireRoomFor(after.reply, sessions);
      return { state: packed(after), reply: after.reply };
    } catch (thrown) {
      const kind = thrown instanceof SynodError ? thrown.kind : undefined;
      return { state: packed({ state, sharing }), reply: toJson({ error: messageOf(thrown), kind }) };
    }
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

/**
 * Like `execute`, but refuses a command that calls a clock or a generator. The first call throws, so the command has
 * done the same on every server until then. Whatever it does after catching that error is discarded.
 */
function executePurely(commands: AnyCommands, before: Measured, sharing: Sharing | undefined, text: string): Executed {
  let refusal: SynodError | undefined;
  const refuse = (kind: "clock" | "random"): never => {
    const [does, value] = kind === "clock" ? ["reads a clock", "the time"] : ["draws random numbers", "them"];
    refusal ??= new SynodError("impure", `${callIn(text)[0]} ${does}; pass ${value} as an argument instead`);
    throw refusal;
  };
  try {
    const executed = runWithoutSources(refuse, () => execute(commands, before, sharing, text));
    if (refusal === undefined) return executed;
  } catch (thrown) {
    if (refusal === undefined) throw thrown;
  }
  throw refusal;
}

/** Throws if the command is refused. An error from the command itself becomes the reply. */
function execute(commands: AnyCommands, before: Measured, sharing: Sharing | undefined, text: string): Executed {
  const call = callIn(text);
  const [name] = call;
  const views = new Views(isFlat);
  const given = views.ofState(before.value, sharing?.labels, before.width ?? 0);
  let refusal: SynodError | undefined;
  const result = attempt(() => {
    const returned = views.run(given, (state) => returnedBy(commands, state, state === given ? call : callIn(text)));
    refusal = unknownFieldIn(returned, name, commands[name] as object);
    return resultIn(returned, name);
  });
  if (views.isMutated) throw new SynodError("mutation", `${name} mutates the state, which is frozen; change a copy`);
  if (refusal !== undefined) throw refusal;
  if (typeof result === "string") return { state: before.value, sharing, reply: result };
  const { state = given } = result;
  const reply = replyTo(name, result, views);
  if (state === given) return { state: before.value, sharing, reply };
  // This comes first, because it refuses cycles and exponentially many paths.
  const after = stateAfter(name, state, before, views);
  const shared = sharingIn(state, views, sharing);
  const limit = { bytes: LARGEST, depth: Infinity };
  if (shared !== undefined)
    measured(shared, { what: `the record of shared objects after ${name}`, limit, freezes: true });
  return { state: after, sharing: shared, reply };
}

/** Returns the result of a command, or the reply that reports its error. */
function attempt(command: () => Result): Result | string {
  try {
    return command();
  } catch (thrown) {
    const code = thrown instanceof Error && "code" in thrown ? thrown.code : undefined;
    const shortCode = typeof code === "string" ? code.slice(0, LONGEST_CODE) : undefined;
    return toJson({ error: messageOf(thrown), code: shortCode });
  }
}

function replyTo(name: string, result: Result, views?: Views): string {
  const what = `the reply to ${name}`;
  const reply = toJson({ value: measured(result.reply, { what, limit: REPLY_LIMIT, views }).value });
  requireShort(what, reply.length);
  return reply;
}

function stateAfter(name: string, state: unknown, before: Measured, views?: Views): unknown {
  // A state from an earlier release may exceed the limits. It must stay usable, but may not grow.
  const limit = { bytes: Math.max(LARGEST, before.bytes), depth: Math.max(DEEPEST, before.depth) };
  return measured(state, { what: `the state after ${name}`, limit, freezes: true, earlier: before, views }).value;
}

/** Parses a command and checks it again, because older clients do not check its depth. */
function callIn(text: string): Call {
  const what = "the command";
  requireShort(what, text.length - markOf(text).length);
  // Each level takes two brackets, so most commands are too short to be too deep.
  if (text.length <= 2 * DEEPEST) return fromJson(text) as Call;
  // `JSON.parse` accepts any depth, but building a tagged value may be recursive.
  if (text.includes('"#')) measured(JSON.parse(text), { what, limit: ENCODED_LIMIT });
  return measured(fromJson(text), { what, limit: ARGUMENTS_LIMIT }).value as Call;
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
  const { bytes, depth } = adopted(unpacked((state as Membered).state).state);
  return { stateBytes: bytes, stateDepth: depth, replyBytes: lengthOfReplies(sessions) };
}

// ---- Upgrades

/**
 * A command that an earlier release acknowledged may be executed again after an upgrade, and must give the same result.
 * The log entry therefore says which rules apply: the server that receives a command appends a mark. Earlier releases
 * ignore it, because it is whitespace in JSON.
 */
const MARKS = {
  /** The values are validated, but the command receives the stored objects, and unknown fields are ignored. */
  validated: " ",
  /** The command receives views, but may call clocks and generators. Servers know it from protocol version 4 on. */
  viewed: "\t ",
  /** Servers know it from protocol version 5 on. Refusing a further clock or generator takes another mark. */
  current: "\t\t ",
};

const markOf = (command: string) =>
  [MARKS.current, MARKS.viewed, MARKS.validated].find((mark) => command.endsWith(mark)) ?? "";

const isAboutSession = (command: string) => command === OPEN || command === CLOSE;

/** Marks a command for validation, unless it has a mark. */
export const marked = (command: string): string =>
  isAboutSession(command) || markOf(command) !== "" ? command : command + MARKS.validated;

/** Marks a command for the rules of a protocol version. Servers with different rules could reach different states. */
export function markForVersion(command: string, version: number): string {
  if (isAboutSession(command)) return command;
  return command.trimEnd() + (version >= 5 ? MARKS.current : version === 4 ? MARKS.viewed : MARKS.validated);
}

/** Returns the earliest protocol version whose servers would not misread the commands and states in some JSON. */
export function findVersionFor(json: string): number {
  const has = (mark: string) => json.includes(JSON.stringify(mark).slice(1));
  if (has(`]${MARKS.current}`)) return 5;
  return has(MARKS.viewed) || json.includes(`"${TAG}"`) ? 4 : 1;
}

/**
 * Returns a program that executes each command under the rules of its mark. Before journal format 4, the first state
 * had no record of its shared objects.
 */
export function programByMark(machine: Machine, recordsSharing = true): CheckingProgram {
  const current = programOf(machine);
  const viewing = checking((before, sharing, text) => execute(machine.commands, before, sharing, text));
  const validating = validatingApply(machine.commands);
  const unchecked = uncheckedProgramOf(machine);
  return {
    initial: recordsSharing ? current.initial : packed({ state: unpacked(current.initial).state }),
    apply(state, text, sessions) {
      const mark = markOf(text);
      if (mark === "") return unchecked.apply(unpacked(state).state, text);
      if (mark === MARKS.current) return current.apply(state, text, sessions);
      return (mark === MARKS.viewed ? viewing : validating)(state, text, sessions);
    },
  };
}

/** Executes commands as the first release that validated them did. Its results must never change. */
const validatingApply = (commands: AnyCommands): CheckingProgram["apply"] =>
  checking((before, sharing, text) => {
    const call = callIn(text);
    const [name] = call;
    const result = attempt(() => resultIn(returnedBy(commands, before.value, call), name));
    if (typeof result === "string") return { state: before.value, sharing, reply: result };
    const { state = before.value } = result;
    const reply = replyTo(name, result);
    return state === before.value ? { state, sharing, reply } : { state: stateAfter(name, state, before), reply };
  });

/** Returns the program of journal formats 1 and 2. Its replies must never change, because replay compares digests. */
export function uncheckedProgramOf({ initial, commands }: Machine): Program {
  return {
    initial,
    apply(last, text) {
      const before = detached(last);
      try {
        const [name, ...args] = fromJson(text) as Call;
        const { state = before, reply } = resultIn(returnedBy(commands, before, [name, ...args]), name);
        const value = toJson({ value: reply });
        if (value.length > LONGEST) throw new Error(`the reply to ${name} is too long`);
        return { state: state === before ? before : asKept(freeze(state, true)), reply: value };
      } catch (thrown) {
        return { state: before, reply: toJson({ error: thrown instanceof Error ? thrown.message : String(thrown) }) };
      }
    },
  };
}
