// A view is frozen, but its contents change with the state, so its canonical string must not be cached.
import { actorSystem, always, bag, canonicalText, check, defineNode, violation } from "synod";
import { expect, test } from "vitest";

const node = defineNode<{ leads: boolean }, never>({
  name: "node",
  initial: () => ({ leads: false }),
  actions: { lead: { run: () => ({ leads: true }) } },
  on: {},
});

test.each([
  { leads: true, verdict: "violated" },
  { leads: null, verdict: "held" },
])("an invariant on the string of the nodes is $verdict", async ({ leads, verdict }) => {
  const system = actorSystem({ nodes: { node: [node, node] }, network: bag({ noop: "leave" }) });
  const bad = canonicalText({ node: [{ leads }, { leads }] });
  const differs = always<{ nodes: object }>("differs", ({ nodes }) =>
    canonicalText(nodes) === bad ? violation("equal") : undefined,
  );
  await expect(check({ name: "pair", parameters: {}, system, properties: [differs] })).resolves.toMatchObject({
    verdict,
  });
});

test("the string of a frozen object follows its getters", () => {
  let count = 0;
  const view = Object.freeze([
    Object.freeze({
      get count() {
        return count;
      },
    }),
  ]);
  canonicalText(view);
  count++;
  expect(canonicalText(view)).toBe(canonicalText([{ count: 1 }]));
});
