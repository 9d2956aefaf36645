// An inbox that is one level has a value for every subset of its messages, so faults must not prevent its splitting.
import { actorSystem, bag, check, defineNode, type Faults, type System } from "synod";
import { expect, test } from "vitest";
import { DiagramLevels } from "../../../../src/search/engine/diagrams/levels.ts";
import { discoverMessages } from "../../../../src/search/engine/diagrams/trial-runs.ts";
import { StateSpace } from "../../../../src/search/engine/state-space.ts";
import { modelOf } from "../../../support/model-of.ts";

type Write = { type: "write" };

const clientWritingAfter = (steps: number) =>
  defineNode<{ left: number }, Write>({
    name: "client",
    initial: () => ({ left: steps }),
    on: {},
    actions: {
      work: {
        enabled: ({ left }) => left > 0,
        run(self, { send }) {
          if (--self.left === 0) send("store 0", { type: "write" });
        },
      },
    },
  });

const store = defineNode<{ writes: number }, Write>({
  name: "store",
  initial: () => ({ writes: 0 }),
  durable: ["writes"],
  unsynced: "prefix",
  on: {
    write(self, _, { sync }) {
      self.writes++;
      sync();
    },
  },
});

function systemOf(steps: readonly number[], faults: Faults): System<unknown> {
  const nodes = { store: [store], client: steps.map(clientWritingAfter) };
  return actorSystem({ nodes, network: bag({ noop: "consume" }), faults });
}

function sendersWithBuckets(system: System<unknown>) {
  const seen = discoverMessages(system, () => {});
  const inbox = system.components.findIndex(({ inboxOf }) => inboxOf === "store 0");
  return new DiagramLevels(new StateSpace(system), seen).getLevels(inbox).map(({ bucket }) => bucket?.from);
}

async function expectEqualCounts(system: System<unknown>): Promise<void> {
  // A wrong step either changes the count, or makes an audit stop the search.
  const countOrError = (engine: "explicit" | "diagrams") =>
    check(modelOf(system.fresh()), { engine }).then(({ distinct }) => distinct, String);
  const explicit = await countOrError("explicit");
  expect(explicit).toBeTypeOf("number");
  expect(await countOrError("diagrams")).toBe(explicit);
}

test.each<Faults>([{ restart: 1 }, { partition: 1 }, { restart: 1, partition: 1 }])(
  "an inbox stays split with %o",
  async (faults) => {
    const system = systemOf([1, 1, 1], faults);
    expect(sendersWithBuckets(system)).toEqual(["client 0", "client 1", "client 2"]);
    await expectEqualCounts(system);
  },
);

test("a partition drops the message of a sender that the trial runs missed", async () => {
  const system = systemOf([1, 100], { partition: 1 });
  expect(sendersWithBuckets(system)).toEqual(["client 0"]);
  await expectEqualCounts(system);
});
