/**
 * Determines whether a handler depends on which node names a Set contains. A handler that only reads the size and
 * tests, adds or deletes specific names behaves the same on every Set that agrees on that size and those names, so a
 * single execution covers them all.
 */
import { type AnyNodeDefinition, actsOn, callUserCode, type Environment, type Event, type Value } from "../internal.ts";

type Fields = Readonly<Record<string, Value>>;

/** Returns the fields of a local state that are Sets of strings. */
export function setsIn(local: Value): [field: string, set: ReadonlySet<string>][] {
  return Object.entries(local as Fields).flatMap(([field, value]) =>
    value instanceof Set && [...value].every((member) => typeof member === "string") ? [[field, value]] : [],
  );
}

/** Returns whether an event's handler uses the Sets in a local state without inspecting any `hidden` name. */
export function keepsSetsOpaque(
  node: AnyNodeDefinition,
  local: Value,
  event: Event,
  hidden: readonly string[],
): boolean {
  let isOpaque = true;
  const refuse = (): never => {
    // Set a flag as well, because the handler may catch the exception.
    isOpaque = false;
    throw new Error("the Set is not opaque");
  };
  const guarded = (members: ReadonlySet<string>) =>
    new Proxy(new Set(members), {
      get(set, name, proxy) {
        if (name === "size") return set.size;
        if (name !== "has" && name !== "add" && name !== "delete") return refuse();
        return (member: string) => {
          const result = hidden.includes(member) ? refuse() : set[name](member);
          return result === set ? proxy : result;
        };
      },
    });
  const sets = setsIn(local).map(([field, members]) => [field, guarded(members)]);
  try {
    callUserCode("a handler", () =>
      handle(node, { ...structuredClone(local as Fields), ...Object.fromEntries(sets) }, event, refuse),
    );
    return isOpaque;
  } catch {
    return false;
  }
}

/** Runs a handler on plain data and discards its effects. One run says nothing about other choices, so it has none. */
function handle(node: AnyNodeDefinition, self: object, event: Event, refuse: () => never): void {
  if (actsOn(event, "message")) return;
  if (event.kind !== "deliver" && event.kind !== "act" && event.kind !== "timeout") throw new Error("not examined");
  const ignore = () => undefined;
  const index = Number(event.node.split(" ").at(-1));
  const from = event.kind === "deliver" ? event.from : event.node;
  const effects = {
    send: ignore,
    broadcast: ignore,
    multicast: ignore,
    peers: refuse,
    record: ignore,
    reached: ignore,
    warn: ignore,
  };
  const environment: Environment = { choose: refuse, expired: refuse, sync: ignore, resetTimer: ignore };
  const context = { ...effects, ...environment, self: event.node, index, from };
  if (event.kind === "deliver")
    return void node.on[event.message.type]?.(self, structuredClone(event.message), context);
  const step = event.kind === "act" ? node.actions?.[event.action] : node.timers?.[event.timer];
  if (step?.enabled === undefined || step.enabled(self, index)) step?.run(self, context);
}
