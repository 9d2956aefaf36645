/** The guarantees are checked on these facts alone. Each wrapper runs a handler, `plain`, and records what it did. */
import { extendNode, type NodeDefinition, sameValue } from "synod";
import type { Fact, SlotContent } from "synod/properties";
import type { Answered, Client } from "../replicated-log/client.ts";
import type { Said, Snapshotting } from "../replicated-log/extensions/snapshots.ts";
import { type Message, NOOP, type Value } from "../replicated-log/messages.ts";
import type { Server } from "../replicated-log/state.ts";

type ServerNode = NodeDefinition<Server & Snapshotting, Said>;
type Recorder = { record(fact: Fact): void };

/** Commands are unique, so they identify the requests. For a batch, return the array of its commands. */
const contentOf = (value: Value): SlotContent => (value === NOOP ? null : value.command);

function recordChanges(self: Server & Snapshotting, { record }: Recorder, plain: () => void): void {
  const kept = [...self.votes.keys(), ...self.chosen.keys()];
  const [known, executed, covered] = [new Map(self.chosen), self.executed, self.snapshot.executed];
  plain();
  for (const [slot, value] of self.chosen)
    if (!sameValue(value, known.get(slot))) record({ type: "decided", slot, id: contentOf(value) });
  const { executed: next, state } = self.snapshot;
  if (next !== covered) record({ type: next > executed ? "restored" : "snapshotted", next, state });
  const first = Math.max(executed, next);
  if (self.executed > first) record({ type: "executed", first, slot: self.executed - 1, state: self.state });
  const discarded = kept.filter((slot) => !self.votes.has(slot) && !self.chosen.has(slot));
  if (discarded.length > 0) record({ type: "discarded", before: Math.max(...discarded) + 1 });
}

export function serverWithFacts(node: ServerNode): ServerNode {
  const onMessage = (self: Server & Snapshotting, _: Said, context: Recorder, plain: () => void) =>
    recordChanges(self, context, plain);
  const forAll = <T>(steps: object | undefined, wrapper: T) =>
    Object.fromEntries(Object.keys(steps ?? {}).map((name) => [name, wrapper]));
  return extendNode(node, {
    on: forAll(node.on, onMessage),
    timers: forAll(node.timers, { run: recordChanges }),
    actions: forAll(node.actions, { run: recordChanges }),
    restart(self, { record }, plain) {
      plain();
      record({ type: "restored", next: self.executed, state: self.state });
    },
  });
}

function recordRequests(self: Client, { record }: Recorder, plain: () => void): void {
  const { sent } = self;
  plain();
  for (const [number, id] of self.waiting) if (number > sent) record({ type: "submitted", id });
}

export const clientWithFacts = (
  node: NodeDefinition<Client, Message, Answered | Fact>,
): NodeDefinition<Client, Message> =>
  extendNode(node, {
    start: recordRequests,
    on: {
      reply(self, message, context) {
        // The client records an answer under the request's number, but the fact needs its id.
        const id = self.waiting.get(message.number) ?? `number ${message.number}`;
        const record = (event: Answered | Fact) =>
          context.record("number" in event ? { type: "answered", id, reply: event.reply } : event);
        recordRequests(self, context, () => node.on.reply?.(self, message, { ...context, record }));
      },
    },
  });
