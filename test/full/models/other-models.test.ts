// Every configuration of the smaller models has its pinned result, with both engines.
import { models } from "../../../models/index.ts";
import { pinned as basicPaxos } from "../../e2e/models/basic-paxos/spaces.ts";
import { pinned as leaderElection } from "../../e2e/models/leader-election/spaces.ts";
import { pinned as raft } from "../../e2e/models/raft/spaces.ts";
import type { Pinned } from "../../models/pinned.ts";
import { testEveryConfiguration } from "./every-configuration.ts";

const IN_OTHER_FILES = ["replicated-log", "multi-paxos"];

const pinned: Readonly<Record<string, readonly Pinned[]>> = {
  "basic-paxos": basicPaxos,
  "leader-election": leaderElection,
  raft,
};

for (const model of models.filter(({ modelName }) => !IN_OTHER_FILES.includes(modelName))) {
  // Diagrams take minutes on this configuration, in which every tick reads all nodes.
  const withoutDiagrams = model.modelName === "leader-election" ? ["slower-messages"] : [];
  testEveryConfiguration(model, pinned[model.modelName] ?? [], { withoutDiagrams });
}
