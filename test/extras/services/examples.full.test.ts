// The examples in extras/services/examples/ must find the violations that they describe, with both engines.
import { check, type Model } from "synod";
import { expect, test } from "vitest";
import { leases } from "../../../extras/services/examples/lock.ts";
import { outbox } from "../../../extras/services/examples/outbox.ts";
import { payments } from "../../../extras/services/examples/payments.ts";
import { expectSameAnswer } from "../../models/same-answer.ts";
import { exampleFaults } from "./deliberate-faults.ts";

type Run = readonly [model: Model, configuration: string, steps?: number];

/** The length of a shortest counterexample for each example, if it has one. */
const runs: readonly Run[] = [
  [payments, "lost-job", 2],
  [payments, "no-key", 7],
  [outbox, ""],
  [outbox, "two-writes", 4],
  [leases, ""],
  [leases, "stale-holder", 9],
  [payments, ""],
  [payments, "two"],
  [payments, "forgotten-key", 10],
  [payments, "lost-update", 16],
  [payments, "credited-twice", 16],
  [payments, "out-of-order", 12],
];

test.each(runs.map((run) => [`${run[0].modelName}/${run[1]}`, ...run] as const))(
  "%s",
  { timeout: 600_000 },
  async (_, { configured }, configuration, steps) => {
    const result = await check(configured(configuration), { engine: "explicit" });
    const { asExpected, properties } = result;
    const broken = properties.find(({ counterexample }) => counterexample !== undefined)?.counterexample;
    expect({ asExpected, steps: broken?.steps.length }).toEqual({ asExpected: true, steps });
    await expectSameAnswer(() => configured(configuration), result);
  },
);

test("every configuration of the examples is searched", () => {
  for (const model of [payments, outbox, leases]) {
    const searched = runs.filter(([each]) => each === model).map(([, name]) => name);
    expect(searched.toSorted()).toEqual(model.configurations.map(({ name }) => name).toSorted());
  }
});

test("every property of the examples has a case in which it fails", () => {
  const models: readonly Model[] = [payments, outbox, leases];
  const properties = models.flatMap((model) =>
    model.configurations.flatMap(({ name }) => model.configured(name).properties),
  );
  const failing = [
    ...models.flatMap(({ configurations }) => configurations.flatMap((each) => each.expect?.violates ?? [])),
    ...exampleFaults.map(({ property }) => property),
  ];
  const names = properties.filter(({ kind }) => kind !== "sometimes").map(({ name }) => name);
  expect(names).toContain("queue-can-drain");
  expect(failing).toEqual(expect.arrayContaining(names));
});
