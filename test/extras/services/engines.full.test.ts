// The checker's engines and random runs, on services.
import * as fc from "fast-check";
import { simulate } from "synod";
import { expect, test } from "vitest";
import { payments } from "../../../extras/services/examples/payments.ts";
import { compareEngines, stresses } from "../../differential/diagrams.ts";
import { propertiesOf, propertyPlans, type Sights } from "../../search/engine/random-properties.ts";
import type { Memory } from "./plain-calls.ts";
import { plans, systemOf } from "./random-services.ts";

test("both engines agree on random services", async () => {
  const sights: Sights<Memory> = {
    looks: [({ servers }) => servers, ({ callers }) => callers],
    orders: 0,
    members: ({ servers }) => servers,
    newcomers: ({ callers }) => callers.filter((memory) => memory > 0),
  };
  const agree = fc.property(fc.noBias(plans), fc.noBias(propertyPlans), stresses, (plan, properties, stress) =>
    compareEngines({ system: () => systemOf(plan), properties: () => propertiesOf(properties, sights) }, stress),
  );
  await fc.assert(agree, { seed: 1, numRuns: 30 });
});

test("guided runs find a lost update", async () => {
  const { verdict } = await simulate(payments.configured("lost-update"), { seed: 1, strategy: "guided", runs: 256 });
  expect(verdict).toBe("violated");
});
