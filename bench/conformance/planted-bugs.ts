/**
 * Twenty one-line bugs for bench/bugs/raft/raft-node.ts. They are model-labelled, and were written without seeing any
 * run.
 */
export interface PlantedBug {
  readonly name: string;
  readonly about: string;
  /** A piece of one line that occurs exactly once in raft-node.ts. */
  readonly from: string;
  readonly to: string;
}

export const plantedBugs: readonly PlantedBug[] = [
  {
    name: "no-self-vote",
    about: "a candidate does not record that it voted for itself",
    from: "this.votedFor = this.id;",
    to: "",
  },
  {
    name: "wrong-last-term",
    about: "a candidate gives its current term as the term of its last entry",
    from: "lastTerm: this.termOf(this.last)!,",
    to: "lastTerm: this.currentTerm,",
  },
  {
    name: "longer-log-wins",
    about: "a voter accepts a log at least as long as its own even if its last term is older",
    from: "m.lastTerm !== mine ? m.lastTerm > mine : m.lastIndex >= this.last",
    to: "m.lastTerm > mine || m.lastIndex >= this.last",
  },
  {
    name: "stale-vote",
    about: "a candidate counts votes from earlier terms",
    from: 'this.state !== "Candidate" || m.term !== this.currentTerm',
    to: 'this.state !== "Candidate"',
  },
  {
    name: "vote-reset-in-term",
    about: "stepping down clears the vote even when the term stays the same",
    from: "if (term === this.currentTerm) return;",
    to: "if (term < this.currentTerm) return;",
  },
  {
    name: "progress-starts-matched",
    about: "a new leader starts each match index at the index of its coming no-op",
    from: "{ next: this.last + 1, match: 0 }",
    to: "{ next: this.last + 1, match: this.last + 1 }",
  },
  {
    name: "unchecked-prev-term",
    about: "a follower checks that the previous entry exists but not its term",
    from: "this.termOf(m.prevIndex) !== m.prevTerm",
    to: "this.termOf(m.prevIndex) === undefined",
  },
  {
    name: "reject-hints-last",
    about: "a rejection gives the last index instead of the commit index",
    from: "this.ack(from, false, this.commitIndex)",
    to: "this.ack(from, false, this.last)",
  },
  {
    name: "conflict-keeps-tail",
    about: "a follower overwrites a conflicting entry but keeps the entries after it",
    from: "Infinity, entry)",
    to: "1, entry)",
  },
  {
    name: "ack-whole-log",
    about: "a follower acknowledges its whole log instead of the entries it was sent",
    from: "this.ack(from, true, index)",
    to: "this.ack(from, true, this.last)",
  },
  {
    name: "stale-ack",
    about: "a leader accepts acknowledgements from earlier terms",
    from: 'this.state !== "Leader" || m.term !== this.currentTerm',
    to: 'this.state !== "Leader"',
  },
  {
    name: "commit-whole-log",
    about: "a leader commits its whole log instead of the acknowledged part",
    from: "this.commitTo(m.index)",
    to: "this.commitTo(this.last)",
  },
  {
    name: "retry-runs-again",
    about: "a retry of the latest request of a client is executed again",
    from: "request.seq > (this.sessions",
    to: "request.seq >= (this.sessions",
  },
  {
    name: "reply-wrong-seq",
    about: "the reply to an old duplicate pairs its number with the latest result",
    from: "...this.sessions.get(request.client)! }",
    to: "...this.sessions.get(request.client)!, seq: request.seq }",
  },
  {
    name: "snapshot-wrong-term",
    about: "a snapshot takes the current term instead of the term of its last entry",
    from: "term: this.termOf(this.commitIndex)!,",
    to: "term: this.currentTerm,",
  },
  {
    name: "compact-ignores-offset",
    about: "compaction cuts the log at an absolute index",
    from: "this.log.slice(snapshot.index - this.snapshot.index)",
    to: "this.log.slice(snapshot.index)",
  },
  {
    name: "install-rolls-back",
    about: "a follower installs a snapshot that is behind its commit index",
    from: "m.snapshot.index > this.commitIndex",
    to: "m.snapshot.index > this.snapshot.index",
  },
  {
    name: "install-wrong-term",
    about: "a follower compares with the term of the leader to decide whether to keep its log",
    from: "const keeps = this.termOf(m.snapshot.index) === m.snapshot.term;",
    to: "const keeps = this.termOf(m.snapshot.index) === m.term;",
  },
  {
    name: "unsaved-install",
    about: "an installed snapshot is not written to disk",
    from: "          this.persist();",
    to: "",
  },
  {
    name: "restore-commits-log",
    about: "loading a snapshot treats the entries after it as already committed",
    from: "this.commitIndex = this.snapshot.index;",
    to: "this.commitIndex = this.last;",
  },
];
