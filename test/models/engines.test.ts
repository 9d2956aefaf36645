// Both engines must give the same answers on the shipped configurations. The default suite takes one of each model.
import { test } from "vitest";
import { models } from "../../models/index.ts";
import { expectSameAnswer } from "./same-answer.ts";

const isFull = process.env.SYNOD_FULL !== undefined;

/** Diagrams take minutes on these. One has a deep bug in a huge space, and in the other every tick reads all nodes. */
const TOO_SLOW = ["replicated-log/members-without-the-past", "leader-election/slower-messages"];
/** The explicit search cannot hold the first of these, and needs minutes and gigabytes for the others. */
const TOO_LARGE = ["served-three", "two-slots", "two-slots-retry", "two-slots-snapshots"].map(
  (name) => `replicated-log/${name}`,
);
const skipped = [...TOO_SLOW, ...TOO_LARGE];

const configurations = models.flatMap((model) =>
  model.configurations
    .filter(({ name, simulateOnly }) => !simulateOnly && !skipped.includes(`${model.modelName}/${name}`))
    .slice(0, isFull ? undefined : 1)
    .map(({ name }) => [`${model.modelName}/${name}`, () => model.configured(name)] as const),
);

test.for(configurations)("%s", ([, configured]) => expectSameAnswer(configured));
