// A violated refinement shows the difference between values that are usually printed alike.
import { check, refines, transitionSystem } from "synod";
import { expect, test } from "vitest";
import { modelOf } from "../../fixtures/large-in-one-respect.ts";

type Lock = { readonly owner: unknown };

const lock = (starts: readonly unknown[], next: unknown) =>
  transitionSystem<Lock>({
    initial: starts.map((owner) => ({ owner })),
    actions: [{ name: "acquire", reads: ["owner"], next: () => ({ owner: next }) }],
  });

async function evidenceOf(system: ReturnType<typeof lock>, specification: ReturnType<typeof lock>) {
  const { properties } = await check(
    modelOf(
      system,
      refines("is-a-lock", specification, (state: Lock) => state),
    ),
  );
  return properties.find(({ status }) => status === "violated")?.counterexample?.evidence;
}

test.each<[unknown, unknown, unknown, string, string]>([
  [null, "0", 0, 'owner: null → "0"', "owner: null → 0"],
  [new Set([1]), new Set(["0", 1]), new Set([1, 0]), 'owner: Set{1} → Set{"0",1}', "owner: Set{1} → Set{0,1}"],
  [null, 1, 0, "owner: – → 1", "owner: – → 0"],
])("in a step from %o to %o instead of %o", async (start, taken, allowed, change, possible) => {
  expect(await evidenceOf(lock([start], taken), lock([start], allowed))).toMatchObject({
    message: `no step of the specification makes this change: ${change}`,
    details: { possibleSteps: [`acquire (${possible})`] },
  });
});

test.each<[unknown, unknown[], string]>([
  [undefined, [null], "has owner undefined instead of null"],
  ["1", [0, 1], 'is {"owner":"1"}'],
  [new Map([["0", 1]]), [new Map([[0, 1]])], 'has owner Map{"0":1} instead of Map{0:1}'],
])("in the initial state %o instead of one of %o", async (start, allowed, problem) => {
  expect((await evidenceOf(lock([start], 0), lock(allowed, 0)))?.message).toContain(problem);
});
