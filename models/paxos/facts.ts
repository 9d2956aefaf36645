/** The guarantees are checked on these facts alone. Each wrapper runs a handler, `plain`, and records what it did. */
import { type Draft, extendNode, type NodeDefinition, sameValue } from "synod";
import type { Fact, SlotContent } from "synod/properties";
import type { Answered, Client } from "../replicated-log/client.ts";
import type { Said, Snapshotting } from "../replicated-log/extensions/snapshots.ts";
import { type Message, NOOP, type Value } from "../replicated-log/messages.ts";
import type { Server } from "../replicated-log/state.ts";

type Recorder = { record(fact: Fact): void };
type Wrapper<Local> = (self: Local, context: Recorder, plain: () => void, message?: Said) => void;

/** Commands are unique, so they identify the requests. For a batch, return the array of its commands. */
const contentOf = (value: Value): SlotContent => (value === NOOP ? null : value.command);

function wrapAll<Local extends object, M extends Said>(node: NodeDefinition<Local, M>, run: Wrapper<Draft<Local>>) {
  const onMessage = (self: Draft<Local>, message: Said, context: Recorder, plain: () => void) =>
    run(self, context, plain, message);
  const all = (steps: object = {}, wrapper: object = { run }): Record<never, never> =>
    Object.fromEntries(Object.keys(steps).map((name) => [name, wrapper]));
  const { on, timers, actions } = node;
  return extendNode(node, { start: run, on: all(on, onMessage), timers: all(timers), actions: all(actions) });
}

const recordChanges: Wrapper<Server & Snapshotting> = (self, { record }, plain, message) => {
  const kept = [...self.votes.keys(), ...self.chosen.keys()];
  const [known, executed, covered] = [new Map(self.chosen), self.executed, self.snapshot.executed];
  plain();
  // One step may learn a slot, execute it and discard it.
  const learned = message?.type === "learn" && self.executed > executed ? [[message.slot, message.value] as const] : [];
  for (const [slot, value] of new Map([...learned, ...self.chosen]))
    if (!sameValue(value, known.get(slot))) record({ type: "decided", slot, id: contentOf(value) });
  const installed = message?.type === "snapshot" && self.executed > executed ? message.snapshot : undefined;
  const first = installed?.executed ?? executed;
  if (installed) record({ type: "restored", next: first, state: self.executed > first ? installed.state : self.state });
  if (self.executed > first) record({ type: "executed", first, slot: self.executed - 1, state: self.state });
  const { executed: next, state } = self.snapshot;
  if (next !== covered) record({ type: "snapshotted", next, state });
  const discarded = kept.filter((slot) => !self.votes.has(slot) && !self.chosen.has(slot));
  if (discarded.length > 0) record({ type: "discarded", before: Math.max(...discarded) + 1 });
};

export const serverWithFacts = (node: NodeDefinition<Server & Snapshotting, Said>) =>
  extendNode(wrapAll(node, recordChanges), {
    restart(self, { record }, plain) {
      plain();
      record({ type: "restored", next: self.executed, state: self.state });
    },
  });

export function clientWithFacts(node: NodeDefinition<Client, Message, Answered | Fact>) {
  // The client records an answer under the request's number, but the fact needs its id.
  const reply: typeof node.on.reply = (self, message, context) => {
    const id = self.waiting.get(message.number) ?? `number ${message.number}`;
    const record = (event: Answered | Fact) =>
      context.record("number" in event ? { type: "answered", id, reply: event.reply } : event);
    return node.on.reply?.(self, message, { ...context, record });
  };
  return wrapAll<Client, Message>({ ...node, on: { ...node.on, reply } }, (self, { record }, plain) => {
    const { sent } = self;
    plain();
    for (const [number, id] of self.waiting) if (number > sent) record({ type: "submitted", id });
  });
}
