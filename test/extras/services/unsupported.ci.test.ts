// Services can make choices in calls. With sequential code, they refuse disks, time and link faults at the start.
import { actorSystem, always, check, extendNode, fifo, sometimes, violation } from "synod";
import { at, defineProcess } from "synod/services";
import { expect, test } from "vitest";

const die = defineProcess({
  name: "die",
  initial: () => ({ rolls: 0 }),
  durable: ["rolls"],
  on: {
    roll(self, _: object, { choose }) {
      self.rolls++;
      return choose([1, 2]) + choose([0, 10]);
    },
  },
});

const player = defineProcess({
  name: "player",
  initial: () => ({ score: 0 }),
  once: {
    play: ({ here }) =>
      at<typeof die>("die 0")
        .roll({})
        .then((score) => here((self) => void Object.assign(self, { score }))),
  },
});

const game = { nodes: { player: [player], die: [die] }, network: fifo() };

test("the caller receives every outcome of a handler's choices, and no other", async () => {
  const system = actorSystem(game);
  type State = ReturnType<typeof system.state>;
  const scoreIn = ({ nodes }: State) => nodes.player[0]?.score ?? 0;
  const scores = [1, 2, 11, 12];
  const properties = [
    always<State>("is-an-outcome", (state) =>
      [0, ...scores].includes(scoreIn(state)) ? undefined : violation("the score is impossible"),
    ),
    ...scores.map((score) => sometimes<State>(`scores-${score}`, (state) => scoreIn(state) === score)),
  ];
  const { verdict, distinct } = await check({ name: "game", parameters: {}, system, properties });
  expect({ verdict, distinct }).toEqual({ verdict: "held", distinct: 9 });
});

const unsynced = { ...game.nodes, die: [extendNode(die, { unsynced: "prefix" })] };

test.each([
  ["unsynced writes", () => actorSystem({ ...game, nodes: unsynced, faults: { restart: 1 } })],
  ["time", () => actorSystem({ ...game, time: {} })],
  ["pauses", () => actorSystem({ ...game, time: {}, faults: { pause: { times: 1, atMost: 5 } } })],
  ["partitions", () => actorSystem({ ...game, faults: { partition: { times: 1, shape: "link" } } })],
  ["disconnections", () => actorSystem({ ...game, faults: { restart: { times: 1, disconnects: true } } })],
])("a system with a flow refuses %s", (feature, systemOf) => {
  expect(systemOf).toThrow(expect.objectContaining({ code: "SYN006", message: expect.stringContaining(feature) }));
});

test("a process refuses `unsynced` instead of ignoring it", () => {
  const disk = { name: "disk", durable: [], unsynced: "prefix" };
  expect(() => defineProcess(disk)).toThrow("the process disk has `unsynced`, which only defineNode supports");
});
