/** The bugs with which the first sketch of `conforms` was tried, as edits of bench/bugs/raft/raft-node.ts. */
import type { PlantedBug } from "./planted-bugs.ts";

const switchedOn = (name: string, about: string): PlantedBug => ({
  name,
  about,
  from: "process.env.BUG",
  to: JSON.stringify(name),
});

export const knownBugs: readonly PlantedBug[] = [
  {
    name: "stale-vote",
    about: "a candidate counts a vote of an earlier term",
    from: '"Candidate" || m.term !== this.currentTerm',
    to: '"Candidate"',
  },
  switchedOn("unsaved-vote", "a vote is not saved"),
  switchedOn("truncate", "a late append cuts off the log"),
  switchedOn("sessions", "a snapshot lacks the sessions"),
  {
    name: "install-drops-suffix",
    about: "installing a snapshot always empties the log",
    from: "this.termOf(m.snapshot.index) === m.snapshot.term",
    to: "false",
  },
];
