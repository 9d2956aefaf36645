// `withProperties` adds properties that read a model's view.
import { always, check, type Property, shrink, simulate, violation } from "synod";
import { type MultiPaxosView, multiPaxos } from "synod/models/multi-paxos";
import { expect, expectTypeOf, test } from "vitest";

const below = (slots: number) =>
  always<MultiPaxosView>(`below-${slots}`, ({ chosen }) =>
    chosen.some(({ slot = 0 }) => slot >= slots) ? violation(`slot ${slots} is chosen`) : undefined,
  );
const namesOf = ({ properties }: { properties: readonly Property<never>[] }) => properties.map(({ name }) => name);

test("an added invariant reads the view, in a search, in random runs and while shrinking", async () => {
  const model = multiPaxos.withProperties(below(0), below(9)).configured("");
  const { properties } = await check(model, { until: ["below-0", "below-9"] });
  const [wrong, right] = properties.filter(({ name }) => name.startsWith("below"));
  expect([wrong?.status, right?.status]).toEqual(["violated", "held"]);
  const [failure] = (await simulate(model, { seed: 1 })).failures;
  const shrunk = failure && (await shrink(model, failure.counterexample));
  expect(shrunk?.steps).toHaveLength(wrong?.counterexample?.steps.length ?? -1);
});

test("the original model is unchanged, and the new one has the same configurations", () => {
  const stricter = multiPaxos.withProperties([below(1)]).withProperties(({ slots }) => below(slots + 1));
  const [before, after] = [multiPaxos, stricter].map((model) => model.configured("skip-prepare"));
  const last = `below-${Number(before?.parameters.slots) + 1}`;
  expect(after && namesOf(after)).toEqual([...namesOf(multiPaxos.configured("skip-prepare")), "below-1", last]);
  expect(after?.expect).toEqual(before?.expect);
  expect(after?.sound?.().added).toEqual(["below-1", last]);
  expect(stricter.configurations).toBe(multiPaxos.configurations);
});

test("the view's type is inferred and enforced", () => {
  multiPaxos.withProperties(
    always("inferred", (view) => {
      expectTypeOf(view).toEqualTypeOf<MultiPaxosView>();
      return undefined;
    }),
  );
  // @ts-expect-error The view has no such field.
  multiPaxos.withProperties(always<{ missing: number }>("wrong", () => undefined));
});

test.each([
  [[], "needs a property"],
  [[undefined], "undefined cannot be added to multi-paxos as a property"],
  [[{ name: "mine" }], "cannot be added to multi-paxos as a property"],
  [[(view: MultiPaxosView) => view.chosen.length], "multi-paxos cannot be built"],
  [[always("agreement", () => undefined)], "multi-paxos already has a property called agreement"],
])("withProperties(%j) is refused", (additions, message) => {
  expect(() => multiPaxos.withProperties(...(additions as never[]))()).toThrow(message);
});
