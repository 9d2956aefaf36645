// Both engines must give the same answer on one configuration of each model. other-models.full.test.ts has more.
import { test } from "vitest";
import { models } from "../../models/index.ts";
import { expectSameAnswer } from "./same-answer.ts";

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

test.for(models.map((model) => [model.modelName, model] as const))(
  "%s",
  ([modelName, { configurations, configured }]) => {
    const name = SMALL[modelName] ?? configurations.find(({ simulateOnly }) => !simulateOnly)?.name ?? "";
    return expectSameAnswer(() => configured(name));
  },
);
