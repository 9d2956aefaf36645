// The larger built-in refinements have the state counts that TLC finds.
import { commitRefinement } from "synod/models/commit-refinement";
import { lamportPaxos } from "synod/models/lamport-paxos";
import { paxosRefinement, refinesVoting } from "synod/models/paxos-refinement";
import { voting } from "synod/models/voting";
import { describe } from "vitest";
import { type Sound, testSound } from "./sound-refinements.ts";

const large: readonly Sound[] = [
  ["voting", 6752, () => voting()],
  ["paxos-refinement", 3921, () => paxosRefinement()],
  ["commit-refinement/six", 50_816, () => commitRefinement.configured("six")],
  ["lamport-paxos with the refinement", 3921, () => lamportPaxos.withProperties(refinesVoting)()],
];

describe("a large refinement", () => {
  for (const each of large) testSound(each, 200);
});
