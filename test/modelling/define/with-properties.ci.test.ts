// `withProperties` adds properties that read a model's view.
import { always, check, type Property, shrink, simulate, violation } from "synod";
import { paxos } from "synod/models/paxos";
import { raft } from "synod/models/raft";
import { type ReplicatedLogView, replicatedLog } from "synod/models/replicated-log";
import { voting } from "synod/models/voting";
import { logModel } from "synod/properties";
import { expect, expectTypeOf, test } from "vitest";
import { server } from "../../../starter/raft/server.ts";

const below = (slots: number) =>
  always<ReplicatedLogView>(`below-${slots}`, ({ chosen }) =>
    chosen.some(({ slot = 0 }) => slot >= slots) ? violation(`slot ${slots} is chosen`) : undefined,
  );
type Guessed = { readonly servers: readonly { readonly term: number; readonly votes: readonly string[] }[] };
const namesOf = ({ properties }: { properties: readonly Property<never>[] }) => properties.map(({ name }) => name);

test("an added invariant reads the view, in a search, in random runs and while shrinking", async () => {
  const model = replicatedLog.withProperties(below(0), below(9)).configured("");
  const { properties } = await check(model, { until: ["below-0", "below-9"] });
  const [wrong, right] = properties.filter(({ name }) => name.startsWith("below"));
  expect([wrong?.status, right?.status]).toEqual(["violated", "held"]);
  const [failure] = (await simulate(model, { seed: 1 })).failures;
  const shrunk = failure && (await shrink(model, failure.counterexample));
  expect(shrunk?.steps).toHaveLength(wrong?.counterexample?.steps.length ?? -1);
});

test("the original model is unchanged, and the new one has the same configurations", () => {
  const stricter = replicatedLog.withProperties([below(1)]).withProperties(({ clients }) => below(clients + 1));
  const [before, after] = [replicatedLog, stricter].map((model) => model.configured("reports-nothing"));
  const last = `below-${Number(before?.parameters.clients) + 1}`;
  expect(after && namesOf(after)).toEqual([...namesOf(replicatedLog.configured("reports-nothing")), "below-1", last]);
  expect(after?.expect).toEqual(before?.expect);
  expect(after?.sound && namesOf(after.sound()).slice(-2)).toEqual(["below-1", last]);
  expect(stricter.configurations).toEqual(replicatedLog.configurations);
});

test.each([
  ["servers[].term", ({ servers }: Guessed) => servers.some(({ term }) => term > 9)],
  ["servers[].votes.length", ({ servers }: Guessed) => servers.some(({ votes }) => votes.length > 9)],
])("an added property that reads %s, which does not exist, gets a warning", async (field, isBad) => {
  const guessed = always<Guessed>("guessed", (view) => (isBad(view) ? violation("bad") : undefined));
  const { warnings } = await check(raft.withProperties(guessed as never)({ servers: 2 }));
  expect(warnings).toEqual([`property guessed reads ${field}, which is undefined in every state`]);
});

test("the view's type is inferred and enforced", () => {
  replicatedLog.withProperties(
    always("inferred", (view) => {
      expectTypeOf(view).toEqualTypeOf<ReplicatedLogView>();
      return undefined;
    }),
  );
  // @ts-expect-error The view has no such field.
  replicatedLog.withProperties(always<{ missing: number }>("wrong", () => undefined));
});

test.each([
  [[], "needs a property"],
  [[undefined], "undefined cannot be added to replicated-log as a property"],
  [[{ name: "mine" }], "cannot be added to replicated-log as a property"],
  [[(view: ReplicatedLogView) => view.chosen.length], "replicated-log cannot be built"],
  [[always("agreement", () => undefined)], "replicated-log already has a property called agreement"],
])("withProperties(%j) is refused", (additions, message) => {
  expect(() => replicatedLog.withProperties(...(additions as never[]))()).toThrow(message);
});

test.each(["no-stray-reply", "all-learn", "termination"])("a user may call a property of paxos %s", async (name) => {
  const model = paxos.withProperties(always(name, () => violation("mine")));
  const { properties } = await check(model({ servers: 2, requests: 1, timeouts: 0 }));
  expect(properties.find((each) => each.name === name)?.counterexample?.evidence.message).toBe("mine");
  expect(namesOf(model.configured("burst"))).toContain(`${name} (bundled)`);
  expect(model.configured("any-log").skipped?.filter(({ property }) => property.name === name)).toHaveLength(1);
});

test("a user's property does not hide the violation of the one whose name it has", async () => {
  const model = paxos.withProperties(always("agreement", () => undefined));
  const { properties } = await check(model({ servers: 2, quorum: 1 }), { until: ["agreement (bundled)"] });
  expect(properties.find(({ name }) => name === "agreement (bundled)")?.status).toBe("violated");
});

test("a seeded bug of a logModel can expect the user's property, whose name a lemma also has", () => {
  const mine = always("matches-are-true", () => undefined);
  const log = logModel({
    name: "log",
    about: "a log",
    server: () => server,
    lemmas: {
      epoch: () => 0,
      leads: () => false,
      entries: () => [],
      committed: () => 0,
      matched: () => 0,
      logEpoch: () => 0,
    },
    configurations: [{ name: "bug", about: "a bug", from: "drawn", expect: { violates: mine.name } }],
  });
  const names = namesOf(log.withProperties(mine).configured("bug"));
  expect(names.filter((name) => name.startsWith(mine.name))).toEqual(["matches-are-true (bundled)", mine.name]);
});

test.each([
  ["a refinement's companion", () => voting.withProperties(always("refines-consensus-advances", () => undefined))()],
  [
    "the renamed property",
    () => paxos.withProperties(["agreement", "agreement (bundled)"].map((name) => always(name, () => undefined)))(),
  ],
])("the name of %s is refused", (_, build) => {
  expect(build).toThrow("already has a property called");
});
