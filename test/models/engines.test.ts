// Both engines must give the same answers on the shipped configurations. The default suite takes one of each model.
import { type CheckResult, check, type Model } from "synod";
import { expect, test } from "vitest";
import { models } from "../../models/index.ts";
import * as lock from "../../services/examples/lock.ts";
import * as outbox from "../../services/examples/outbox.ts";
import * as payments from "../../services/examples/payments.ts";
import { isLiveness } from "../../src/define/property.ts";
import { summaryOf } from "../differential/diagrams.ts";

const isFull = process.env.SYNOD_FULL !== undefined;
const services = [lock, outbox, payments].flatMap(Object.values).filter((each): each is Model => each?.modelName);

/** Diagrams take minutes on these. One has a deep bug in a huge space, and in the other every tick reads all nodes. */
const TOO_SLOW = ["replicated-log/members-without-the-past", "leader-election/slower-messages"];
/** The explicit search cannot hold the first of these, and needs minutes and gigabytes for the others. */
const TOO_LARGE = ["served-three", "two-slots", "two-slots-retry", "two-slots-snapshots"].map(
  (name) => `replicated-log/${name}`,
);
const skipped = [...TOO_SLOW, ...TOO_LARGE];

const configurations = [...models, ...(isFull ? services : [])].flatMap((model) =>
  model.configurations
    .filter(({ name, simulateOnly }) => !simulateOnly && !skipped.includes(`${model.modelName}/${name}`))
    .slice(0, isFull ? undefined : 1)
    .map(({ name }) => [`${model.modelName}/${name}`, () => model.configured(name)] as const),
);

/** A violation ends the two searches at different points, so only its length is comparable. */
function answerOf(result: CheckResult) {
  if (result.verdict !== "violated") return summaryOf(result);
  const expected = result.properties.find(({ name }) => name === result.expected);
  return { asExpected: result.asExpected, steps: expected?.counterexample?.steps.length };
}

test.for(configurations)("%s", async ([, configured]) => {
  const withoutLiveness = () => {
    const model = configured();
    const properties = model.properties.filter((each) => !isLiveness(each));
    const { expect: _, ...sound } = model;
    return { ...(properties.some(({ name }) => name === model.expect?.violates) ? model : sound), properties };
  };
  const explicit = await check(withoutLiveness(), { engine: "explicit" });
  expect(answerOf(await check(withoutLiveness(), { engine: "diagrams" }))).toEqual(answerOf(explicit));
});
