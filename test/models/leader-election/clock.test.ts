// Tests the virtual clock: message delays are arbitrary up to a bound, and timers fire when they are due.
import { actorSystem, bag, check, defineNode, sometimes } from "synod";
import { expect, test } from "vitest";
import { withClock, within } from "../../../models/leader-election/clock.ts";

interface Watch {
  ticks: number | null;
  /** The ticks left on the timer when the event happened. */
  heard: number | null;
  rang: boolean;
}

/** A node that sends itself a message and receives it while its timer counts down from 5. */
const watch = defineNode<Watch, { type: "word" } | { type: "nothing" }>({
  name: "watch",
  initial: () => ({ ticks: 5, heard: null, rang: false }),
  start(_, { self, send }) {
    send(self, { type: "word" });
    send(self, { type: "nothing" });
  },
  timers: {
    rings: {
      enabled: ({ ticks }) => ticks === 0,
      run(self) {
        self.rang = true;
        self.ticks = null;
      },
    },
  },
  on: {
    word(self) {
      self.heard = self.ticks;
    },
  },
});

async function reached(delay: number, names: Readonly<Record<string, (watch: Watch) => boolean>>) {
  const system = withClock(actorSystem({ nodes: { watch: [watch] }, network: within(delay, bag({ noop: "leave" })) }));
  const properties = Object.entries(names).map(([name, is]) =>
    sometimes<{ readonly nodes: { readonly watch: readonly Watch[] } }>(name, ({ nodes }) => nodes.watch.some(is)),
  );
  const { witnesses } = await check({ name: "watch", parameters: {}, system, properties }, { maxStates: 1000 });
  return witnesses.filter((witness) => witness.reached).map(({ name }) => name);
}

const heardAfter =
  (ticks: number) =>
  ({ heard }: Watch) =>
    heard === 5 - ticks;

test("a message can have any delay up to the bound", async () => {
  const after = { "0": heardAfter(0), "1": heardAfter(1), "2": heardAfter(2), "3": heardAfter(3) };
  expect(await reached(2, after)).toEqual(["0", "1", "2"]);
  expect(await reached(0, after)).toEqual(["0"]);
});

test("time does not advance past a timer that is due", async () => {
  const isLate = ({ ticks }: Watch) => ticks !== null && ticks < 0;
  expect(await reached(1, { rings: ({ rang }) => rang, "is late": isLate })).toEqual(["rings"]);
});

test("a message with no effect does not stop time from advancing", async () => {
  expect(await reached(1, { "heard, and it went on": ({ heard, rang }) => heard === 5 && rang })).toHaveLength(1);
});
