// Both engines must give the same answers on the shipped configurations. The default suite takes one of each model.
import { test } from "vitest";
import { models } from "../../../models/index.ts";
import { isFull } from "../../full.ts";
import { expectSameAnswer } from "./same-answer.ts";

/** Diagrams take minutes on these. One has a deep bug in a huge space, and in the other every tick reads all nodes. */
const TOO_SLOW = ["replicated-log/members-without-the-past", "leader-election/slower-messages"];
/** The explicit search cannot hold the first of these, and needs minutes and gigabytes for the others. */
const TOO_LARGE = ["served-three", "two-slots", "two-slots-retry", "two-slots-snapshots"].map(
  (name) => `replicated-log/${name}`,
);
const skipped = [...TOO_SLOW, ...TOO_LARGE];

/** What the default suite takes of the models whose first configuration is large. */
const SMALL: Readonly<Record<string, string>> = {
  "basic-paxos": "alone",
  "leader-election": "two-values",
  "leader-lease": "one-leader",
  raft: "three-commands",
  "register-paxos": "one-client",
  voting: "two-ballots",
  "paxos-refinement": "one-promise-is-enough",
};

const configurations = models.flatMap((model) =>
  model.configurations
    .filter(({ name, simulateOnly }) => !simulateOnly && !skipped.includes(`${model.modelName}/${name}`))
    .filter(({ name }) => isFull || name === (SMALL[model.modelName] ?? name))
    .slice(0, isFull ? undefined : 1)
    .map(({ name }) => [`${model.modelName}/${name}`, () => model.configured(name)] as const),
);

test.for(configurations)("%s", ([, configured]) => expectSameAnswer(configured));
