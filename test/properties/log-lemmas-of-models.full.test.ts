/** `logLemmas` on the bundled models of Raft, Zab and Viewstamped Replication. */
import { type Checkable, check, type Model, simulate } from "synod";
import {
  ccfMatchOnNack,
  raftVoteInTwoWrites,
  scyllaStrayRefusal,
  tigerbeetleAbdication,
  zabEpochBeforeHistory,
} from "synod/models/published";
import { raft as plainRaft, type RaftView } from "synod/models/raft";
import { logLemmas } from "synod/properties";
import { expect, test } from "vitest";

type ViewOf<Given> = Given extends Model<infer _Parameters, infer _State, infer View> ? View : never;

const COMMON = {
  epoch: ({ term }: { term: number }) => term,
  leads: ({ role }: { role: string }) => role === "leader",
  entries: ({ log }: { log: readonly unknown[] }) => log,
  committed: ({ commit }: { commit: number }) => commit,
};

const raft = plainRaft.withProperties(
  logLemmas(({ servers }: RaftView) => servers, {
    ...COMMON,
    epoch: ({ currentTerm }) => currentTerm,
    committed: ({ commitIndex }) => commitIndex,
    matched: ({ matchIndex }, peer) => matchIndex.get(`server ${peer}`),
    logEpoch: ({ log }) => log.at(-1)?.term ?? 0,
  }),
);

const ccf = ccfMatchOnNack.withProperties(
  logLemmas(({ nodes }: ViewOf<typeof ccfMatchOnNack>) => nodes.server, {
    ...COMMON,
    matched: ({ match }, peer) => match[peer],
    logEpoch: ({ log }) => log.at(-1) ?? 0,
  }),
);

const twoWrites = raftVoteInTwoWrites.withProperties(
  logLemmas(({ nodes }: ViewOf<typeof raftVoteInTwoWrites>) => nodes.server, {
    ...COMMON,
    matched: ({ progress }, peer) => progress.get(`server ${peer}`)?.match,
    logEpoch: ({ log }) => log.at(-1) ?? 0,
  }),
);

const scylla = scyllaStrayRefusal.withProperties(
  logLemmas(({ nodes }: ViewOf<typeof scyllaStrayRefusal>) => nodes.server, {
    ...COMMON,
    discarded: ({ snapshot }) => snapshot.index,
    matched: ({ peers }, peer) => peers.get(`server ${peer}`)?.match,
    logEpoch: ({ log, snapshot }) => (log.at(-1) ?? snapshot).term,
  }),
);

const zab = zabEpochBeforeHistory.withProperties(
  logLemmas(({ nodes }: ViewOf<typeof zabEpochBeforeHistory>) => nodes.server, {
    epoch: ({ acceptedEpoch }) => acceptedEpoch,
    leads: ({ role, phase }) => role === "leading" && phase !== "discovery",
    entries: ({ history }) => history,
    committed: ({ committed }) => committed,
    matched: ({ acked }, peer) => acked.get(`server ${peer}`),
    logEpoch: ({ currentEpoch }) => currentEpoch,
  }),
);

/** This one loses disks, so only the lemmas that assume no durability apply. */
const tigerbeetle = tigerbeetleAbdication.withProperties(({ replicas }) =>
  logLemmas(({ nodes }: ViewOf<typeof tigerbeetleAbdication>) => nodes.replica, {
    ...COMMON,
    epoch: ({ view }) => view,
    leads: ({ isDead, view, logView }, index) => !isDead && view === logView && view % replicas === index,
    logEpoch: ({ logView }) => logView,
    without: [
      "epochs-never-decrease",
      "leaders-have-a-majority",
      "accepted-entries-are-kept",
      "committed-entries-are-kept",
      "matches-are-true",
      "electable-nodes-hold-all-commits",
    ],
  }),
);

const onlyLemmas = <State>(model: Checkable<State>): Checkable<State> => ({
  ...model,
  properties: model.properties.filter(({ isAdded }) => isAdded),
});

test.for<[string, () => Checkable<unknown>]>([
  ["Raft with four servers", () => raft.configured("large", { servers: 4 })],
  ["Raft with pipelining", () => ccf.configured("natural", { bug: false })],
  ["Raft with crashes between writes", () => twoWrites.configured("natural", { bug: false })],
  ["Raft with snapshots", () => scylla.configured("natural", { bug: false })],
  ["Zab", () => zab.configured("natural", { bug: false })],
  ["Viewstamped Replication", () => tigerbeetle.configured("natural", { bug: false })],
])("%s satisfies the lemmas and reaches their witnesses", async ([, model]) => {
  const result = await simulate(onlyLemmas(model()), { runs: 30, depth: 150, seed: 1 });
  expect(result).toMatchObject({ verdict: "no-failure", warnings: [] });
});

test.for([
  ["vote-not-durable", "epochs-have-one-leader"],
  ["votes-for-anybody", "leaders-hold-all-commits"],
] as const)("Raft's seeded bug %s violates %s", async ([bug, lemma]) => {
  const { properties } = await check(onlyLemmas(raft.configured("", raft.configured(bug).parameters)));
  expect(properties).toContainEqual(expect.objectContaining({ name: lemma, status: "violated" }));
});
