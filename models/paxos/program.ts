/** The default state machine, and its commands. */
import type { Program } from "synod/properties";

/** An append-only list. Each reply is the whole list, so it shows which commands were executed earlier. */
export const list: Program = {
  initial: "",
  apply(state, command) {
    const next = state === "" ? command : `${state} ${command}`;
    return { state: next, reply: next };
  },
};

/** Returns a unique command name. For example, `b2` is the second command of client 1. */
export function commandOf(client: number, number: number): string {
  return `${String.fromCharCode(97 + client)}${number}`;
}

/** Traces show a request as its command. */
export function shown(value: unknown): string | undefined {
  const isRequest = typeof value === "object" && value !== null && "client" in value && "command" in value;
  return isRequest ? String(value.command) : undefined;
}
