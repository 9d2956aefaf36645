// Both engines must give the same answer on one configuration of each model. test/full/models/ compares some more.
import { test } from "vitest";
import { models } from "../../../models/index.ts";
import { expectSameAnswer } from "../../models/same-answer.ts";

/** Replaces the first configuration of the models in which that is large. */
const SMALL: Readonly<Record<string, string>> = {
  "basic-paxos": "alone",
  "leader-election": "two-values",
  "leader-lease": "one-leader",
  paxos: "burst",
  raft: "three-commands",
  "register-paxos": "one-client",
  voting: "two-ballots",
  "paxos-refinement": "one-promise-is-enough",
};

const configurations = models.flatMap((model) =>
  model.configurations
    .filter(({ name, simulateOnly }) => !simulateOnly && name === (SMALL[model.modelName] ?? name))
    .slice(0, 1)
    .map(({ name }) => [`${model.modelName}/${name}`, () => model.configured(name)] as const),
);

test.for(configurations)("%s", ([, configured]) => expectSameAnswer(configured));
