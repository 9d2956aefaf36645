// Each test breaks one assumption of the reduced search, which must detect that the assumption is false.

import {
  always,
  bag,
  type Checkable,
  check,
  endsOnlyWhen,
  eventually,
  fifo,
  possible,
  sentBetween,
  set,
  sometimes,
  step,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { actorIn, checkBothWays, late, never, type Script, type ScriptState, staged } from "../scripts.ts";

const closed = never("door 0", "open");

/** A node that starts by sending hello and a message that has no effect. */
const guest: Script = { says: { start: ["door 0 hello", "door 0 stale"] } };

test("keeps a message that only has an effect after a later step", async () => {
  const door = { ways: { "start key": "unlocked", "unlocked hello": "open" } };
  const outcome = await checkBothWays({
    cast: { door: [door], guest: [guest], porter: [late("door 0 key")] },
    properties: [closed],
  });
  expect(outcome).toMatchObject({ verdict: "violated", steps: 5, messages: ["stale"] });
});

test("keeps a message that has an effect two steps later, when the second step was discovered first", async () => {
  const door = {
    ways: {
      "start side": "hall",
      "hall go": "wide",
      "wide hello": "open",
      "start front": "porch",
      "porch key": "hall",
    },
    says: { porch: ["host 0 knock"] },
  };
  const host = { ways: { "start knock": "up" }, says: { up: ["door 0 hello", "porter 0 now"] } };
  const porter = { ways: { "start now": "up", "up go": "down", "down go": "out" }, says: { out: ["door 0 key"] } };
  const caller = { says: { start: ["door 0 side", "door 0 front"] } };
  const outcome = await checkBothWays({
    cast: { door: [door], host: [host], porter: [porter], caller: [caller] },
    properties: [closed],
  });
  expect(outcome).toMatchObject({ verdict: "violated", steps: 8 });
});

test("checks properties again after a round with a false assumption", async () => {
  const door = { ways: { "start key": "unlocked", "unlocked hello": "open" } };
  const caller = { says: { start: ["door 0 hello", "door 0 key"] } };
  const walker = { ways: { "start go": "gone" } };
  const alone = always<ScriptState>("walker 0 never goes alone", ({ nodes }) =>
    (nodes.walker ?? []).every(({ at }, index) => (at === "gone") === (index === 0)) ? violation("it did") : undefined,
  );
  // Five symmetric nodes have so many permutations that indistinguishable ones are checked only once.
  const cast = { walker: Array(5).fill(walker), door: [door], caller: [caller] };
  expect(await checkBothWays({ cast, properties: [alone] })).toMatchObject({ verdict: "violated", steps: 1 });
});

test("finds an exception caused by a message that was initially ignored", async () => {
  const door = { ways: { "start key": "unlocked", "unlocked hello": "open" }, says: { open: ["throw jammed"] } };
  const play = { cast: { door: [door], guest: [guest], porter: [late("door 0 key")] } };
  await expect(check(staged(play), { reduce: true })).rejects.toThrow("jammed");
});

test("reaching a bound counts as an effect", async () => {
  const door = { ways: { "start hello": "start" }, says: { start: ["reach patience"] } };
  const outcome = await checkBothWays({ cast: { door: [door], guest: [guest] }, bounds: { patience: 1 } });
  expect(outcome).toMatchObject({ bounds: ["patience"], messages: ["stale"] });
});

test("recording an event counts as an effect, even without an observer", async () => {
  const door = { ways: { "start hello": "start" }, says: { start: ["record hello"] } };
  const outcome = await checkBothWays({ cast: { door: [door], guest: [guest] } });
  expect(outcome).toMatchObject({ verdict: "held", messages: ["stale"] });
});

test("removes no messages from an ordered network", async () => {
  const door = { ways: { "start hello": "open" } };
  const caller = { says: { start: ["door 0 stale", "door 0 hello"] } };
  const outcome = await checkBothWays({
    cast: { door: [door], caller: [caller] },
    network: fifo(),
    properties: [closed],
  });
  expect(outcome).toMatchObject({ verdict: "violated", steps: 2, messages: [] });
});

test("spending a fault on a dead message can make a `possible` goal unreachable", async () => {
  // The door opens only if two hellos are in flight at once, which requires a duplication.
  const door = {
    ways: { "start hello": "ajar", "ajar hello": "open", "ajar go": "start", "open go": "start" },
    says: { start: ["host 0 again"] },
  };
  const host = { ways: { "start again": "start" }, says: { start: ["door 0 hello"] } };
  const caller = { says: { start: ["door 0 stale"] } };
  const outcome = await checkBothWays({
    cast: { door: [door], host: [host], caller: [caller] },
    faults: { duplication: 1 },
    properties: [possible("opens", ({ nodes }: ScriptState) => nodes.door?.[0]?.at === "open")],
  });
  expect(outcome).toMatchObject({ verdict: "violated", messages: [] });
});

test.each([
  ["the messages of one type", ({ network }: ScriptState) => network.ofType("stale")],
  ["all messages", ({ network }: ScriptState) => network.all()],
])("a property may first read %s long after they were sent", async (_, seen) => {
  const littered = always<ScriptState>("no litter", (state) =>
    state.nodes.porter?.[0]?.at === "done" && seen(state).length > 0 ? violation("there is litter") : undefined,
  );
  const outcome = await checkBothWays({
    cast: { door: [{}], guest: [guest], porter: [late("door 0 key")] },
    properties: [littered],
  });
  expect(outcome).toMatchObject({ verdict: "violated", steps: 3 });
});

test("on a set network, resending a message changes nothing", async () => {
  const caller = {
    ways: { "start go": "again", "again go": "done" },
    says: { again: ["door 0 stale"], done: ["door 0 stale"] },
  };
  const fresh = step<ScriptState>("says it once", (before, after) =>
    after.nodes.caller?.[0]?.at === "done" && sentBetween(before.network, after.network, "stale").length > 0
      ? violation("it came again")
      : undefined,
  );
  const outcome = await checkBothWays({ cast: { door: [{}], caller: [caller] }, network: set(), properties: [fresh] });
  expect(outcome).toMatchObject({ verdict: "held" });
});

test("consuming an ignored message is a step that sends nothing", async () => {
  const sends = step<ScriptState>("sends", ({ network }, after) =>
    sentBetween(after.network, network, "stale").length > 0 ? violation("it only takes") : undefined,
  );
  const play = { cast: { door: [{}], guest: [guest] }, properties: [sends] };
  expect(await checkBothWays({ ...play, network: bag({ noop: "consume" }) })).toMatchObject({
    verdict: "violated",
    steps: 1,
  });
  expect(await checkBothWays(play)).toMatchObject({ messages: ["hello", "stale"] });
});

test("a duplicate can appear long after the original was sent", async () => {
  const fresh = step<ScriptState>("comes from somebody", (before, after) =>
    sentBetween(before.network, after.network, "stale").length > 0 ? violation("it came from nowhere") : undefined,
  );
  const outcome = await checkBothWays({
    cast: { door: [{}], guest: [guest] },
    faults: { duplication: 1 },
    properties: [fresh],
  });
  expect(outcome).toMatchObject({ verdict: "violated", steps: 1 });
});

test("a fault that could only affect dead messages does not make the check vacuous", async () => {
  const outcome = await checkBothWays({ cast: { door: [{}], guest: [guest] }, faults: { loss: 1 } });
  expect(outcome).toMatchObject({ verdict: "held", messages: ["hello", "stale"] });
});

test("removing dead messages does not change the verdict of `possible`", async () => {
  const door = [{ ways: { "start key": "unlocked", "unlocked hello": "open" } }];
  const opens = possible("opens", (state: ScriptState) => actorIn(state, "door 0")?.at === "open");
  for (const [key, verdict] of [
    ["key", "held"],
    ["none", "violated"],
  ] as const) {
    const porter = [{ ways: { "start go": "done" }, says: { done: [`door 0 ${key}`, "door 0 stale"] } }];
    const play = { cast: { door, guest: [guest], porter }, properties: [opens] };
    expect(await checkBothWays(play)).toMatchObject({
      verdict,
    });
  }
});

test("the reduced initial inboxes fit in the layout with any number of nodes", async () => {
  const crowd = Object.fromEntries(Array.from("abcdefghijklmnopqrstuvwxyz", (role) => [role, [{}]]));
  const door = [{ ways: { "start hello": "open" } }];
  const guests = { guest: [guest], host: [{ says: { start: ["door 0 stale"] } }] };
  expect(await checkBothWays({ cast: { ...crowd, door, ...guests }, properties: [closed] })).toMatchObject({
    verdict: "violated",
    steps: 1,
    messages: ["stale"],
  });
});

test.each([
  ["is a liveness property", eventually("opens", (state: ScriptState) => actorIn(state, "door 0")?.at === "open")],
  ["checks terminal states", endsOnlyWhen("opened", (state: ScriptState) => actorIn(state, "door 0")?.at === "open")],
])("falls back to the full search for a property that %s", async (why, property) => {
  const door = { ways: { "start hello": "ajar", "ajar hello": "open" } };
  const caller = { says: { start: ["door 0 hello", "door 0 stale"] } };
  const model = staged({ cast: { door: [door], caller: [caller] }, properties: [property] });
  const { verdict, notReduced, notReducedFor } = await check(model, { reduce: true });
  expect({ verdict, notReduced }).toEqual({ verdict: "violated", notReduced: `${property.name} ${why}` });
  expect(notReducedFor).toBe(property.name);
});

test("a staged search also restores a message that turns out to have an effect", async () => {
  const door = { ways: { "start key": "unlocked", "unlocked hello": "open" } };
  const play = { cast: { door: [door], guest: [guest], porter: [late("door 0 key")] }, properties: [closed] };
  const outcome = await checkBothWays(play, byWayOf("porter 0", "third"));
  expect(outcome).toMatchObject({ verdict: "violated", steps: 5 });
});

test.each(["x 0", "x 1"])("the next stage continues from a landmark that refers to %s", async (node) => {
  const walker = late("y 0 hello");
  const play = { cast: { x: [walker, walker], y: [{}] }, properties: [never(node, "done")] };
  expect(await checkBothWays(play, byWayOf(node, "second"))).toMatchObject({ verdict: "violated", steps: 3 });
});

/** Splits the search into two stages. The first ends when `node` reaches `place`. */
function byWayOf(node: string, place: string): (model: Checkable<ScriptState>) => Checkable<ScriptState> {
  const landmark = sometimes<ScriptState>("there", (state) => actorIn(state, node)?.at === place);
  return ({ system, properties, ...model }) => ({
    ...model,
    system,
    properties,
    stages: [
      { reach: landmark.name, system: system.fresh(), properties: [landmark] },
      { system: system.fresh(), properties },
    ],
  });
}
