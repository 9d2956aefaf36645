// What makes a node easier to write: clear errors for a wrong call, groups of addresses, and readonly messages.
import * as synod from "synod";
import { expect, test } from "vitest";

const { actorSystem, always, check, defineNode, fifo, scenario, simulate, step, violation } = synod;

const fine = () => undefined;

test.each<[keyof typeof synod, ...unknown[]]>([
  ["choice", ["fast", "safe"], { default: "safe" }],
  ["choice", { default: "safe", options: ["safe"] }],
  ["integer", 3, { about: "" }],
  ["flag", false],
  ["defineModel", "name", {}],
  ["defineNode", "name", {}],
  ["extendNode", {}],
  ["actorSystem", [], fifo()],
  ["transitionSystem", [], {}],
  ["action", "name", fine],
  ["update", fine],
  ["always", fine],
  ["always", { name: "name", check: fine }],
  ["alwaysEach", "name", fine],
  ["step", "name"],
  ["stepEach", "name", [], fine],
  ["sometimes", fine, "name"],
  ["possible", "name", true],
  ["eventually", fine],
  ["alwaysEventually", fine],
  ["eventuallyAlways", fine],
  ["leadsTo", "name", { from: fine, to: fine }],
  ["endsOnlyWhen", fine],
  ["refines", {}, fine],
  ["over", [], fine],
  ["sharedBy", {}],
  ["scenario", "text"],
])("%s names itself, its line and its form if it is called wrongly", (name, ...args) => {
  expect(() => (Reflect.get(synod, name) as (...args: unknown[]) => unknown)(...args)).toThrow(
    expect.objectContaining({
      code: "SYN006",
      message: expect.stringMatching(new RegExp(`^${name} at node-definition\\.test\\.ts:\\d+ needs `)),
      hint: expect.stringContaining(`Write it as in: ${name}(`),
    }),
  );
});

interface Members {
  readonly all: readonly string[];
}

const node = defineNode<{ members: Members }, { readonly type: "join"; readonly members: Members }>({
  name: "node",
  initial: () => ({ members: { all: [] } }),
  actions: {
    invites: {
      enabled: ({ members }, index) => index === 1 && members.all.length === 0,
      run(self, { peers, multicast }) {
        self.members.all = [...peers("node")];
        multicast(peers("node").slice(1), { type: "join", members: self.members });
      },
    },
  },
  on: {
    join(self, { members }) {
      // The type checker must accept a nested readonly value.
      self.members = members;
    },
  },
});

type State = { readonly nodes: { readonly node: readonly { readonly members: Members }[] } };
const sizesIn = ({ nodes }: State) => nodes.node.map(({ members }) => members.all.length).join();

const model = {
  name: "invitation",
  parameters: {},
  system: actorSystem({ nodes: { node: [node, node, node, node] }, network: fifo() }),
  properties: [
    always<State>("not-all", (state) => (sizesIn(state) === "0,3,3,3" ? violation("all have joined") : undefined)),
    step<State>("stays", (_, after) => (sizesIn(after) === "0,3,3,3" ? violation("it changed") : undefined)),
  ],
};

test("a node sends to some of its peers", async () => {
  expect((await check(model, { until: ["not-all"] })).properties[0]?.counterexample?.steps).toHaveLength(3);
  expect((await simulate(model, { seed: 1, runs: 5 })).verdict).toBe("violated");
});

test("a scenario of a model names the properties that its end violates", () => {
  const start = "node 1 invites\nnode 1 -> node 2 join";
  expect(scenario(model, start).violated).toEqual([]);
  expect(scenario(model, `${start}\nnode 1 -> node 3 join`).violated).toEqual(["not-all", "stays"]);
});
