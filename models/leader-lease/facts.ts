/**
 * With `facts=true`, the nodes record the facts of `replicatedStateMachine`, and only its guarantees are checked. The
 * protocol replicates one value and has no log. A write therefore appends its letter to that value, which then serves
 * as the log: the letter at position n is the request in slot n. The protocol never looks at a value.
 */
import { extendNode, type NodeDefinition } from "synod";
import { type Fact, replicatedStateMachine } from "synod/properties";
import { type Client, type client, letterOf } from "./client.ts";
import { type Message, UNWRITTEN } from "./messages.ts";
import type { Server, server } from "./server.ts";

export const guarantees = replicatedStateMachine({
  program: { initial: UNWRITTEN, apply: (state: string, letter: string) => ({ state: state + letter, reply: null }) },
  reads: true,
  // Servers copy the whole value. They neither execute slots nor discard them.
  without: ["in-order-execution", "gc-safety"],
});

type Recording<Local> = NodeDefinition<Local, Message, Fact>;

export function serverWithFacts(node: ReturnType<typeof server>): typeof node {
  const appending: Recording<Server> = {
    ...node,
    on: {
      ...node.on,
      write: (self, message, context) =>
        node.on.write?.(self, { ...message, value: self.stored.value + message.value }, context),
    },
  };
  return extendNode(appending, {
    on: {
      stored(self, _, { record }, plain) {
        const before = self.committed;
        plain();
        if (self.committed === null || self.committed === before) return;
        // A new leader also decides the writes that it has inherited, which its predecessor may not have committed.
        for (const [slot, id] of [...self.committed].entries()) record({ type: "decided", slot, id });
      },
    },
  }) as typeof node;
}

export function clientWithFacts(node: ReturnType<typeof client>): typeof node {
  const readOf = (index: number) => `read after ${letterOf(index)}`;
  return extendNode(node as unknown as Recording<Client>, {
    start(_, { index, record }, plain) {
      plain();
      record({ type: "submitted", id: letterOf(index) });
    },
    on: {
      written(_, __, { index, record }, plain) {
        plain();
        record({ type: "answered", id: letterOf(index), reply: null });
        record({ type: "submitted", id: readOf(index), readOnly: true });
      },
      value(_, { value }, { index, record }, plain) {
        plain();
        record({ type: "answered", id: readOf(index), reply: value });
      },
    },
  }) as unknown as typeof node;
}
