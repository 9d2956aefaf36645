import {
  actorSystem,
  always,
  bag,
  defineModel,
  defineObjectNode,
  type Failure,
  integer,
  type ObjectContext,
  shrink,
  simulate,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { Random } from "../../../src/random/walk/random.ts";

type Message = { type: "add"; item: number };
type View = { items: number[]; edits: number };

class List {
  items: number[] = [];
  edits = 0;
}

interface Behaviour {
  /** The default depends only on the view. */
  readonly drop?: (items: number[]) => unknown;
  readonly isForbidden?: (view: View) => boolean;
  readonly onStep?: () => void;
}

/** Three peers, whose views do not show the order of their items. */
function createModel({ drop = (items) => items.sort().pop(), isForbidden = () => false, onStep }: Behaviour) {
  const definePeer = (most: number) =>
    defineObjectNode({
      name: "peer",
      create: (_: ObjectContext<Message>) => new List(),
      view: ({ items, edits }): View => ({ items: items.toSorted(), edits }),
      actions: {
        add: {
          enabled: ({ edits }) => edits < most,
          run(list, { choose, broadcast }) {
            onStep?.();
            const item = choose([1, 2, 3]);
            list.edits++;
            list.items.push(item);
            broadcast("peer", { type: "add", item });
          },
        },
        drop: {
          enabled: ({ edits, items }) => edits < most && items.length > 0,
          run(list) {
            list.edits++;
            drop(list.items);
          },
        },
      },
      on: { add: (list, { item }) => void list.items.push(item) },
    });
  const allowed = always<{ nodes: { peer: readonly View[] } }>("allowed", ({ nodes }) =>
    nodes.peer.some(isForbidden) ? violation("a peer has a forbidden list") : undefined,
  );
  return defineModel({
    name: "lists",
    about: "three peers with a list",
    parameters: { most: integer({ default: 4, about: "the edits of each peer" }) },
    configurations: [{ name: "drawn", about: "Drawn sizes.", runs: 16, draw: { most: [4, 5] } }],
    build: ({ most }) => ({
      system: actorSystem({
        nodes: { peer: [most, most, most].map(definePeer) },
        network: bag({ noop: "consume" }),
      }),
      properties: [allowed],
    }),
  });
}

const drawnOf = (behaviour: Behaviour) => createModel(behaviour).configured("drawn");

test("nearly all steps of objects are simulated, and some runs are checked", async () => {
  const { steps, inPlace } = await simulate(drawnOf({}), { seed: 1, runs: 16 });
  expect(Number(inPlace?.steps) / steps).toBeGreaterThan(0.9);
  expect(inPlace?.steps).toBeLessThan(steps);
});

test.each([1, 2, 3])("a view that is incomplete only in long lists is refused with seed %i", async (seed) => {
  const drop = (items: number[]) => (items.length < 4 ? items.sort() : items).pop();
  await expect(simulate(drawnOf({ drop }), { seed, runs: 60 })).rejects.toMatchObject({ code: "SYN042" });
});

// With 22, the impurity shows a second time while Synod replays the run to attach it to the error.
test.each([1, 2, 3, 22])("a step with its own generator, seeded with %i, gets SYN013 in one run", async (seed) => {
  const hidden = new Random(seed);
  const drop = (items: number[]) => items.sort().splice(hidden.below(items.length), 1);
  await expect(simulate(drawnOf({ drop }), { seed: 1, runs: 1 })).rejects.toMatchObject({ code: "SYN013" });
});

test("an incomplete view gets SYN042 even in a job of 4 runs", async () => {
  const drop = (items: number[]) => items.pop();
  await expect(simulate(drawnOf({ drop }), { seed: 1, runs: 4 })).rejects.toMatchObject({ code: "SYN042" });
});

test("the simulator sees a violation that the next step undoes", async () => {
  const isForbidden = ({ items }: View) => items.length === 1;
  const { verdict, inPlace } = await simulate(createModel({ isForbidden })(), { seed: 1, runs: 1 });
  expect(verdict).toBe("violated");
  expect(inPlace).toMatchObject({ runs: 1, steps: 1 });
});

test("shrinking takes few steps of objects, although their search could not finish", async () => {
  let steps = 0;
  const model = createModel({ isForbidden: ({ items }) => items.length > 5, onStep: () => steps++ })();
  const { failures } = await simulate(model, { seed: 1, runs: 4 });
  steps = 0;
  const shrunk = await shrink(model, failures[0]?.counterexample as Failure);
  expect(shrunk?.steps).toHaveLength(8);
  expect(steps).toBeLessThan(6000);
});
