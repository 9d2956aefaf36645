// A hosted node whose state is a discriminated union.
import type { NodeDefinition } from "synod";
import { expect, test } from "vitest";
import { HostedNode } from "../../../../extras/log/host/hosted-node.ts";

type Server = { role: "candidate"; term: number; votes: number } | { role: "leader"; term: number; next: number };

test.each([
  ["returns", ({ term }: Server): Server => ({ role: "leader", term, next: 1 })],
  ["mutates", (self: Server) => Reflect.deleteProperty(Object.assign(self, { role: "leader", next: 1 }), "votes")],
])("a node that %s another variant keeps its durable fields across a restart", (_, run) => {
  const definition: NodeDefinition<Server, never> = {
    name: "server",
    initial: () => ({ role: "candidate", term: 0, votes: 0 }),
    discriminant: "role",
    durable: ["role", "next"],
    on: {},
    actions: { win: { enabled: ({ role }) => role === "candidate", run } },
  };
  const hosted = new HostedNode(definition, "server 0", ["server 0"]);
  hosted.take({ kind: "act", node: "server 0", action: "win" });
  hosted.take({ kind: "restart", node: "server 0" });
  expect(hosted.state).toStrictEqual({ role: "leader", term: 0, next: 1 });
});
