// The first runs of a drawn configuration try many bounds, and shrinking does not return to the larger ones.
import { actorSystem, always, bag, defineModel, defineNode, integer, shrink, simulate, violation } from "synod";
import { expect, test } from "vitest";
import { tallies } from "../../../fixtures/tallies.ts";

test.each([1, 8])("each of the first %i runs has its own draw and a batch in the simulator", async (runs) => {
  const result = await simulate(tallies.configured("drawn"), { seed: 1, runs });
  expect(result).toMatchObject({ runs, draws: { count: runs } });
  expect(result.inPlace?.runs).toBeGreaterThanOrEqual(8 * runs);
});

test("a chosen strategy gets no such batch", async () => {
  const { inPlace } = await simulate(tallies.configured("drawn"), { seed: 1, runs: 8, strategy: "uniform" });
  expect(inPlace).toBeUndefined();
});

type Local = { isDone: boolean };

/** It fails once two clients have acted, with any number of servers. `checked` gets the sizes that have had a run. */
function twoClients(checked: Set<string>) {
  const size = integer({ default: 1, min: 1, about: "a number of nodes" });
  const finish = (self: Local) => {
    self.isDone = true;
  };
  const nodesOf = (name: string, length: number) =>
    Array.from({ length }, () =>
      defineNode<Local, never>({
        name,
        initial: () => ({ isDone: false }),
        actions: { finish: { run: finish } },
        on: {},
      }),
    );
  return defineModel({
    name: "two-clients",
    about: "nodes that act once",
    parameters: { servers: size, clients: size },
    configurations: [{ name: "drawn", about: "", draw: { servers: [1, 5], clients: [1, 2] } }],
    build: ({ servers, clients }) => ({
      system: actorSystem({
        nodes: { server: nodesOf("server", servers), client: nodesOf("client", clients) },
        network: bag({ noop: "leave" }),
      }),
      properties: [
        always<{ nodes: { client: readonly Local[] } }>("alone", ({ nodes }) => {
          checked.add(`servers=${servers} clients=${clients}`);
          return nodes.client.filter(({ isDone }) => isDone).length > 1 ? violation("two have acted") : undefined;
        }),
      ],
    }),
  });
}

test("the search for a failure with fewer clients does not bring back servers", async () => {
  const checked = new Set<string>();
  const model = twoClients(checked);
  const parameters = { servers: 5, clients: 2 };
  const [failure] = (await simulate(model.configured("drawn", parameters), { seed: 1 })).failures;
  const shrunk =
    failure && (await shrink(model.configured("drawn"), { ...failure.counterexample, parameters }, { time: 600 }));
  expect(shrunk?.parameters).toEqual({ servers: 1, clients: 2 });
  expect(checked).toContain("servers=1 clients=1");
  expect(checked).not.toContain("servers=5 clients=1");
});
