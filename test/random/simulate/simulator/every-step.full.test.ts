// Simulated runs check every property but the lemmas after every step.
import { actorSystem, always, bag, defineNode, type Property, simulate, step, violation } from "synod";
import { expect, test } from "vitest";
import { modelOf } from "../../../support/model-of.ts";

type Token = { type: "token" } | { type: "flare" };

/** It counts to 450. Nothing marks the step to 400 as unusual, except that a flare is in flight soon after. */
const counter = defineNode<{ hops: number }, Token>({
  name: "counter",
  initial: () => ({ hops: 0 }),
  start: (_, { self, send }) => send(self, { type: "token" }),
  on: {
    token(self, _, context) {
      if (++self.hops < 450) context.send(context.self, { type: self.hops === 410 ? "flare" : "token" });
    },
    flare: (_, __, { self, send }) => send(self, { type: "token" }),
  },
});

const system = actorSystem({
  nodes: { counter: [counter] },
  network: bag({ noop: "consume" }),
  observers: {
    passages: {
      initial: 0,
      sampled: true,
      observe: (seen: number) => seen,
      observeMessage: (seen: number) => seen + 1,
    },
  },
});
type State = ReturnType<typeof system.state>;

const getHops = ({ nodes }: State) => nodes.counter[0]?.hops;
const failIf = (isBroken: boolean) => (isBroken ? violation("it is broken") : undefined);

const BRIEFLY_BROKEN: Property<State>[] = [
  always("an invariant of a node", (state) => failIf(getHops(state) === 400)),
  always("an invariant of one message type", ({ network }) => failIf(network.ofType("flare").length > 0)),
  always("an invariant of all messages", ({ network }) =>
    failIf(network.all().some(({ message }) => message.type === "flare")),
  ),
  step("a step property", (before, after) => failIf(getHops(before) === 399 && getHops(after) === 400)),
];

const simulateOnce = (property: Property<State>, seed: number) =>
  simulate(modelOf(system, property), { seed, runs: 1, strategy: "in-place" });

test.each(BRIEFLY_BROKEN)("the first run finds a violation of $name that lasts one step", async (property) => {
  for (const seed of [1, 2, 3]) {
    const { verdict, inPlace } = await simulateOnce(property, seed);
    expect([verdict, inPlace?.runs, inPlace?.repeated ?? 0]).toEqual(["violated", 1, 0]);
  }
});

test("a `sampled` observer sees every step once an invariant has read it", async () => {
  const property = always<State>("late", ({ observed }) => failIf(observed.passages === 801));
  for (const seed of [1, 2, 3]) {
    const { verdict, inPlace } = await simulateOnce(property, seed);
    expect([verdict, inPlace?.repeated ?? 0]).toEqual(["violated", 0]);
    expect(inPlace?.runs).toBeLessThanOrEqual(2);
  }
});

test("a lemma is checked on the only step of its kind", async () => {
  const lemma = step<State>("lemma", (before) => failIf(before.network.ofType("flare").length > 0));
  const withFlare = { ...lemma, role: "auxiliary" as const };
  for (const seed of [1, 2, 3]) {
    const { verdict, inPlace } = await simulateOnce(withFlare, seed);
    expect([verdict, inPlace?.runs, inPlace?.repeated ?? 0]).toEqual(["violated", 1, 0]);
  }
});
