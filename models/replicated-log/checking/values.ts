/** The commands that the model's clients send, and the names under which properties and traces see slot values. */
import type { SeenRequest } from "synod/properties";
import { NOOP, type Request } from "../../paxos/messages.ts";
import { commandOf } from "../../paxos/program.ts";

export { commandOf, list, shown } from "../../paxos/program.ts";

/** A command that only newer servers would know. */
export const UNKNOWN = "new";

/**
 * Returns a name that identifies a value. That is its command, unless a session has renumbered the request: `close#b4`
 * is request 4 of client 1, and `close#b4/3` also acknowledges the replies up to number 3.
 */
export function nameOf(value: (Request & { readonly acknowledged?: number }) | typeof NOOP): string {
  if (value === NOOP) return NOOP;
  const { client, number, command, acknowledged } = value;
  const id = commandOf(Number(client.slice("client ".length)), number);
  if (acknowledged !== undefined) return `${command}#${id}/${acknowledged}`;
  return command === id ? command : `${command}#${id}`;
}

export interface NamedRequest extends SeenRequest {
  readonly acknowledged: number;
}

/** The inverse of `nameOf`. */
export function requestIn(name: string): NamedRequest | null {
  if (name === NOOP) return null;
  const [op = "", id = op, acknowledged = "0"] = name.split(/[#/]/);
  const client = `client ${id.charCodeAt(0) - 97}`;
  return { id, client, seq: Number(id.slice(1)), op, acknowledged: Number(acknowledged) };
}
