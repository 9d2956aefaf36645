// Checks how `termination` is stated: what it catches, what it exempts, and where it applies.
import { check } from "synod";
import { expect, test } from "vitest";
import type { Options } from "../../../models/replicated-log/checking/parameters.ts";
import { replicatedLog } from "../../../models/replicated-log/index.ts";

async function verdictWith(set: Partial<Options>, engine: "explicit" | "diagrams" = "explicit") {
  const model = replicatedLog.configured("termination", set);
  const properties = model.properties.filter(({ name }) => name === "termination");
  return (await check({ ...model, properties }, { engine })).verdict;
}

test.each(["explicit", "diagrams"] as const)("the crash of the last leader is exempt (%s)", async (engine) => {
  expect(await verdictWith({ requests: 1, restarts: 1 }, engine)).toBe("held");
});

test.each(["explicit", "diagrams"] as const)(
  "a stuck leader is not exempt by a timer or a crash (%s)",
  async (engine) => {
    expect(await verdictWith({ requests: 1, restarts: 1, bug: "votes-once-per-slot" }, engine)).toBe("violated");
  },
);

test.each<Partial<Options>>([
  { losses: 1 },
  { timeouts: 2 },
  { impatient: "all" },
  { syncs: true },
  { late: "nothing" },
  { late: "learn and request", extension: "none" },
  { extension: "members" },
])("termination is not claimed with %j, where a client may have to resend", (set) => {
  expect(replicatedLog.configured("termination", set).properties.map(({ name }) => name)).not.toContain("termination");
  expect(() => replicatedLog.configured("termination", { ...set, termination: "on" })).toThrow("termination=on needs");
});
