/** Calls a command and checks the shape of its result. */
import { SynodError, sameValue } from "synod";

export type AnyCommands = Readonly<Record<string, (state: never, ...args: never[]) => unknown>>;

export type Call = readonly [name: string, ...args: unknown[]];

export interface Result {
  readonly state?: unknown;
  readonly reply?: unknown;
}

/** Returns what a command returns, whatever that is. */
export function returnedBy(commands: AnyCommands, state: unknown, [name, ...args]: Call): unknown {
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (command === undefined) throw new Error(`there is no command ${name}`);
  const returned = command(state as never, ...(args as never[]));
  // An unhandled rejection would end every server that executes the command, again after each restart.
  if (returned instanceof Promise) returned.catch(() => undefined);
  return returned;
}

const isRecord = (returned: unknown): returned is Result => (returned as Result | undefined)?.constructor === Object;

/** Throws unless a command has returned a result. A Promise or a bare state would pass for a result without effect. */
export function resultIn(returned: unknown, name: string): Result {
  if (isRecord(returned) && ("state" in returned || "reply" in returned || sameValue(returned, {}))) return returned;
  throw new Error(`${name} must return { state, reply }, or one of them`);
}

/** The commands that have been warned about. */
const warned = new WeakSet<object>();

/** Returns the refusal of a result with an unknown field and no `state`. Beside `state`, such a field is a warning. */
export function unknownFieldIn(returned: unknown, name: string, command: object): SynodError | undefined {
  if (!isRecord(returned)) return undefined;
  const [field] = Object.entries(returned).find(isUnknown) ?? [];
  if (field === undefined) return undefined;
  const found = `${name} returns the unknown field ${field.slice(0, 30)}`;
  if (!("state" in returned)) return new SynodError("badReturn", `${found}, and no state`);
  if (!warned.has(command)) process.emitWarning(`the command ${found}, which is ignored`);
  warned.add(command);
  return undefined;
}

const isUnknown = ([field, value]: [string, unknown]) => field !== "state" && field !== "reply" && value !== undefined;
