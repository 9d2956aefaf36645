// A hosted handler gets its own copy of a message, as it does in a check.
import { defineNode } from "synod";
import { expect, test } from "vitest";
import { HostedNode } from "../../../../extras/log/host/hosted-node.ts";

type Hop = { type: "ask" | "note"; hops: number };

const relay = defineNode<object, Hop>({
  name: "relay",
  initial: () => ({}),
  toSelf: "at once",
  on: {
    ask(_, message, { multicast }) {
      multicast(["relay 0", "relay 1"], { type: "note", hops: ++message.hops });
    },
    note: (_, message) => void message.hops++,
  },
});

test.each([false, true])("a change to a message reaches neither the journal nor a peer (inPlace: %s)", (inPlace) => {
  const hosted = new HostedNode(relay, "relay 0", ["relay 0", "relay 1"], inPlace);
  const message: Hop = { type: "ask", hops: 0 };
  const sent = hosted.take({ kind: "deliver", node: "relay 0", from: "relay 1", message });
  expect(sent?.map(({ text }) => JSON.parse(text).message)).toEqual([{ type: "note", hops: 1 }]);
  expect(message.hops).toBe(0);
});
