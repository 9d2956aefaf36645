// Every configuration of the smaller models has its pinned result, with both engines.
import { check } from "synod";
import { expect, test } from "vitest";
import { models } from "../../../models/index.ts";
import { paxos } from "../../../models/paxos/index.ts";
import { pinned as basicPaxos } from "../../e2e/models/basic-paxos/spaces.ts";
import { pinned as leaderElection } from "../../e2e/models/leader-election/spaces.ts";
import { pinned as raft } from "../../e2e/models/raft/spaces.ts";
import type { Pinned } from "../../models/pinned.ts";
import { testEveryConfiguration } from "./every-configuration.ts";

const IN_OTHER_FILES = ["replicated-log", "multi-paxos"];

/** The configurations of `paxos` with three servers. */
const ONLY_ON_DIAGRAMS = ["", "gap"];

const pinned: Readonly<Record<string, readonly Pinned[]>> = {
  "basic-paxos": basicPaxos,
  "leader-election": leaderElection,
  raft,
};

for (const model of models.filter(({ modelName }) => !IN_OTHER_FILES.includes(modelName))) {
  // Diagrams take minutes on this configuration, in which every tick reads all nodes.
  const withoutDiagrams = model.modelName === "leader-election" ? ["slower-messages"] : [];
  const elsewhere = model === paxos ? ONLY_ON_DIAGRAMS : [];
  testEveryConfiguration(model, pinned[model.modelName] ?? [], { withoutDiagrams, elsewhere });
}

test.each(ONLY_ON_DIAGRAMS)("paxos/%s holds", async (name) => {
  expect((await check(paxos.configured(name), { engine: "diagrams", strict: true })).verdict).toBe("held");
});
