// A hand-written system can make false declarations, so the search verifies the ones that it relies on before it skips
// anything.

import { check, type Effect, type System, type Update } from "synod";
import { expect, test } from "vitest";

/** Checks a system whose steps each run once, in any order, and update an array that none of them reads. */
function updating(updates: readonly Update[]) {
  const system: System<object> = {
    components: [{ name: "list" }, ...updates.map((_, at) => ({ name: `step ${at}` }))],
    initial: [[[], ...updates.map(() => false)]],
    groups: updates.map((update, at) => ({
      name: `step ${at}`,
      reads: [at + 1],
      expand: ([isDone]): Effect[] =>
        isDone
          ? []
          : [
              {
                event: { kind: "action", action: `step ${at}`, args: {} },
                action: "step",
                writes: [[at + 1, true]],
                updates: [[0, update]],
              },
            ],
    })),
    actions: ["step"],
    bounds: [],
    fresh: () => system,
    state: () => ({}),
  };
  return check({ name: "updating", parameters: {}, system, properties: [] });
}

const appending = (item: string): Update => ({ key: ["append", item], apply: (old) => [...(old as string[]), item] });

test("verifies that updates with equal keys have the same effect", async () => {
  const alike = (item: string): Update => ({ ...appending(item), key: ["append"] });
  expect(await updating([alike("a"), alike("a")])).toMatchObject({ distinct: 4 });
  await expect(updating([alike("a"), alike("b")])).rejects.toMatchObject({
    code: "SYN006",
    message: "two updates of list have the same key, but different results",
  });
});
