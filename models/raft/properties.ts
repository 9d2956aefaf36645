/**
 * Raft's safety guarantees, from Figure 3. Election Safety and State Machine Safety are `oneLeaderPerEpoch` and
 * `agreement` with terms for epochs and log indexes for slots, so the model reuses those properties. The other three
 * are specific to Raft's logs.
 */
import { type Address, always, alwaysEach, sometimes, stepEach, violation } from "synod";
import { agreement, aValueIsChosen, learnsOnlyChosen, oneLeaderPerEpoch, pairsOf } from "synod/properties";
import { type Log, lastTerm, termAt } from "./log.ts";
import type { Entry, Message } from "./messages.ts";
import type { Cluster } from "./view.ts";

type Seen = Cluster["servers"][number];

/** A term may have several entries. Other properties compare index and term only, which `logMatching` justifies. */
const isSameEntry = (one: Entry, other: Entry | undefined) => one.term === other?.term && one.command === other.command;

const leaderAppendOnly = stepEach<Cluster, Seen>(
  "leader-append-only",
  ({ servers }) => servers,
  (before, after) => {
    if (before.role !== "leader" || after.role !== "leader") return undefined;
    const lost = before.log.findIndex((entry, at) => !isSameEntry(entry, after.log[at]));
    return lost < 0 ? undefined : violation(`leader ${before.name} has changed entry ${lost + 1} of its own log`);
  },
  {
    about: "A leader never overwrites or deletes entries in its log; it only appends new entries.",
    source: "Raft, §5.3",
  },
);

const logMatching = alwaysEach<Cluster, readonly [Seen, Seen]>(
  "log-matching",
  ({ servers }) => pairsOf(servers),
  ([one, other]) => {
    const { log } = one;
    const last = log.findLastIndex(({ term }, at) => termAt(other.log, at + 1) === term);
    const at = log.findIndex((entry, index) => index <= last && !isSameEntry(entry, other.log[index]));
    if (at < 0) return undefined;
    return violation(`${one.name} and ${other.name} agree on entry ${last + 1}, but not on entry ${at + 1}`);
  },
  {
    about: "If two logs have an entry with the same index and term, they are identical up to it.",
    source: "Raft, §5.3",
  },
);

const leaderCompleteness = alwaysEach<Cluster, Seen>(
  "leader-completeness",
  ({ servers }) => servers,
  (self, view) => {
    if (self.role !== "leader") return undefined;
    const missing = view.committed.find(
      ({ index, entry, term }) => term < self.currentTerm && termAt(self.log, index) !== entry.term,
    );
    if (missing === undefined) return undefined;
    const { index, entry, term } = missing;
    return violation(
      `${self.name} leads term ${self.currentTerm} without ${entry.command}, committed in term ${term}`,
      { index },
    );
  },
  { about: "An entry committed in one term is in the logs of the leaders of all later terms.", source: "Raft, §5.4" },
);

const matchIndexIsTrue = alwaysEach<Cluster, Seen>(
  "match-index-is-true",
  ({ servers }) => servers,
  (self, { servers }) => {
    for (const follower of servers) {
      const match = self.matchIndex.get(follower.name) ?? 0;
      // In a later term another leader may have changed its log.
      if (match === 0 || follower.currentTerm > self.currentTerm) continue;
      const isHeld = self.log.every(({ term }, at) => at >= match || termAt(follower.log, at + 1) === term);
      if (follower.currentTerm < self.currentTerm || !isHeld)
        return violation(
          `${self.name} wrongly believes that the first ${match} entries of ${follower.name} match its own`,
        );
    }
    return undefined;
  },
  {
    about: "A follower's log matches the leader's up to the leader's matchIndex for that follower.",
    source: "Raft, Figure 2",
  },
);

/** Whether a server has voted for the candidate in this term. Assumed true once the server is in a later term. */
const hasVoted = (voter: Seen, candidate: Address | null, term: number) =>
  voter.currentTerm > term || (voter.currentTerm === term && voter.votedFor === candidate);

const votesAreGiven = alwaysEach<Cluster, Seen>(
  "votes-are-given",
  ({ servers }) => servers,
  ({ name, currentTerm, votes, votedFor }, { servers }) => {
    const claimed = servers.find((voter) => votes.has(voter.name) && !hasVoted(voter, name, currentTerm));
    if (claimed) return violation(`${name} counts a vote that ${claimed.name} did not cast in term ${currentTerm}`);
    // A candidate votes for itself.
    const chosen = servers.find((each) => each.name === votedFor && !hasVoted(each, votedFor, currentTerm));
    return chosen && violation(`${name} votes in term ${currentTerm} for ${chosen.name}, which is not a candidate`);
  },
  { about: "Every counted vote was granted to a candidate in that term.", source: "Raft, §5.2" },
);

/** Applies only when the membership is fixed. */
const leadsWithAMajority = alwaysEach<Cluster, Seen>(
  "leads-with-a-majority",
  ({ servers }) => servers,
  ({ name, role, currentTerm }, { servers }) => {
    if (role !== "leader") return undefined;
    const voters = servers.filter((voter) => hasVoted(voter, name, currentTerm));
    return 2 * voters.length > servers.length
      ? undefined
      : violation(`${name} leads term ${currentTerm} with ${voters.length} of ${servers.length} votes`);
  },
  { about: "Any two majorities share a server, which votes only once per term.", source: "Raft, §5.2" },
);

const logsAreBehindTerms = alwaysEach<Cluster, Seen>(
  "logs-are-behind-terms",
  ({ servers }) => servers,
  ({ name, currentTerm, log }) =>
    lastTerm(log) > currentTerm
      ? violation(`${name} is in term ${currentTerm} but has an entry from term ${lastTerm(log)}`)
      : undefined,
  { about: "A server that accepts an entry has entered its term and rejects earlier leaders.", source: "Raft, §5.1" },
);

/** Applies only when the membership is fixed. */
const committedIsHeld = always<Cluster>(
  "committed-is-held",
  ({ committed, servers }) => {
    for (const { index, entry } of committed) {
      const holders = servers.filter(({ log }) => termAt(log, index) === entry.term);
      if (2 * holders.length <= servers.length)
        return violation(
          `${entry.command} is committed, but only ${holders.length} of ${servers.length} servers have it`,
        );
    }
    return undefined;
  },
  { about: "A committed entry stays in the logs of a majority forever.", source: "Raft, §5.3" },
);

/** Applies only when servers do not crash. */
const neverGoesBack = stepEach<Cluster, Seen>(
  "never-goes-back",
  ({ servers }) => servers,
  (before, after) => {
    if (after.commitIndex < before.commitIndex) return violation(`${before.name} has lowered its commit index`);
    return before.role === "leader" && after.role !== "leader" && after.currentTerm === before.currentTerm
      ? violation(`${before.name} steps down in term ${before.currentTerm}, in which no other server can lead`)
      : undefined;
  },
  { about: "The commit index never decreases, and a leader steps down only for a later term.", source: "Raft, §5.1" },
);

const aFollowerApplies = sometimes<Cluster>(
  "a-follower-applies",
  ({ servers }) => servers.filter(({ commitIndex }) => commitIndex > 0).length > 1,
  { about: "A follower learns that an entry is committed.", source: "Raft, §5.3" },
);

const aTermCommitsSeveral = sometimes<Cluster>(
  "a-term-commits-several",
  ({ committed }) => {
    const terms = committed.filter(({ entry }) => entry.members === undefined).map(({ entry }) => entry.term);
    return new Set(terms).size < terms.length;
  },
  { about: "Several commands are committed in one term.", source: "Raft, §5.3" },
);

const aMemberIsRemoved = sometimes<Cluster>(
  "a-member-is-removed",
  ({ committed, servers }) =>
    committed.some(({ entry: { members } }) => members !== undefined && members.length < servers.length),
  { about: "A membership change is committed.", source: "dissertation, 4.1" },
);

const changesOneByOne = alwaysEach<Cluster, Seen>(
  "changes-one-by-one",
  ({ servers }) => servers,
  ({ name, log, commitIndex, role, currentTerm }) => {
    const open = log.filter(({ members }, at) => members !== undefined && at >= commitIndex);
    // After a crash, a leader may not know that the changes of earlier terms were committed.
    return role === "leader" && open.length > 1 && open.at(-1)?.term === currentTerm
      ? violation(`${name} starts a membership change before the previous one is committed`)
      : undefined;
  },
  { about: "Majorities are guaranteed to intersect only across a single change.", source: "dissertation, 4.1" },
);

const commitsWithItsMembers = stepEach<Cluster, Seen>(
  "commits-with-its-members",
  ({ servers }) => servers,
  (before, { name, role, log, commitIndex }, { after: { servers } }) => {
    if (role !== "leader" || commitIndex <= before.commitIndex) return undefined;
    const latest = log.findLast(({ members }) => members !== undefined)?.members;
    const members = servers.filter((each) => latest?.includes(each.name) ?? true);
    const holders = members.filter((each) => termAt(each.log, commitIndex) === termAt(log, commitIndex));
    return 2 * holders.length > members.length
      ? undefined
      : violation(`${name} commits entry ${commitIndex}, which ${holders.length} of ${members.length} members have`);
  },
  { about: "A leader commits only what a majority of its latest membership has stored.", source: "dissertation, 4.1" },
);

const aFollowerCatchesUp = sometimes<{ readonly sent: readonly Message[] }>(
  "a-follower-catches-up",
  ({ sent }) => sent.some((message) => message.type === "appendEntries" && message.entries.length > 1),
  { about: "A follower that is missing several entries rejects an append and is sent the rest.", source: "Raft, §5.3" },
);

/** The intermediate goals of a staged search for the scenarios that the paper warns about. */
export const landmarks = [
  sometimes<Cluster>("an-entry-is-written", ({ servers }) => servers.some(({ log }) => log.length > 0), {
    about: "A leader has an entry in its log that may never reach another server.",
    source: "Raft, Figure 8 (a)",
  }),
  sometimes<Cluster>(
    "two-logs-differ",
    ({ servers }) => pairsOf(servers).some(([one, other]) => !areAlike(one.log, other.log)),
    {
      about: "Two servers have different entries at the same index, so one of them must be overwritten.",
      source: "Raft, Figure 8 (b)",
    },
  ),
  sometimes<Cluster>(
    "an-old-entry-is-on-a-majority",
    ({ servers }) => servers.some((self) => self.role === "leader" && hasSpreadAnOldEntry(self, servers)),
    {
      about: "A majority has a leader's old entry, while a server has an entry from a later term at the same index.",
      source: "Raft, Figure 8 (c)",
    },
  ),
  sometimes<Cluster>(
    "an-old-entry-is-committed",
    ({ servers, committed }) =>
      committed.some(({ index, entry }) => servers.some(({ log }) => termAt(log, index) > entry.term)),
    {
      about: "An entry is considered committed while a server has an entry from a later term at the same index.",
      source: "Raft, Figure 8 (c)",
    },
  ),
];

/** Whether a majority has the leader's last entry, and a rival entry is newer but also from an earlier term. */
function hasSpreadAnOldEntry({ log, currentTerm }: Seen, servers: readonly Seen[]): boolean {
  const terms = servers.map((each) => termAt(each.log, log.length));
  const holders = terms.filter((term) => term === lastTerm(log)).length;
  return 2 * holders > servers.length && terms.some((term) => lastTerm(log) < term && term < currentTerm);
}

function areAlike(one: Log, other: Log): boolean {
  return one.every(({ term }, at) => at >= other.length || other[at]?.term === term);
}

const safety = [
  oneLeaderPerEpoch,
  leaderAppendOnly,
  logMatching,
  matchIndexIsTrue,
  votesAreGiven,
  logsAreBehindTerms,
  leaderCompleteness,
  agreement,
  learnsOnlyChosen,
];

interface Bounds {
  readonly servers: number;
  readonly terms: number;
  readonly timeouts: number;
  readonly commands: number;
  readonly commandsPerTerm: number;
  readonly restarts: number;
  readonly members: "fixed" | "change";
}

export function propertiesIn({ servers, terms, timeouts, commands, commandsPerTerm, restarts, members }: Bounds) {
  const areFixed = members === "fixed";
  const hasSeveral = servers > 1 && commands > 0 && commandsPerTerm > 1;
  // A follower can miss the command of an earlier leader, which is either another server or has restarted since.
  const mayMissATerm = servers > 1 && servers + restarts > 2 && Math.min(terms, timeouts, commands) > 1;
  return [
    ...safety,
    ...(areFixed ? [leadsWithAMajority, committedIsHeld] : [changesOneByOne, commitsWithItsMembers]),
    ...(restarts === 0 ? [neverGoesBack] : []),
    ...(areFixed && commands === 0 ? [] : [aValueIsChosen]),
    ...(servers > 1 && timeouts > 1 && commands > 0 ? [aFollowerApplies] : []),
    ...(mayMissATerm || hasSeveral ? [aFollowerCatchesUp] : []),
    ...(hasSeveral ? [aTermCommitsSeveral] : []),
    ...(servers > 1 && !areFixed && commands > 0 ? [aMemberIsRemoved] : []),
  ];
}
