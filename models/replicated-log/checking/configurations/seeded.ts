/** One configuration for each seeded bug, which expects the violation that the bug causes. */
import type { Configuration } from "synod";
import { type Bug, type BugName, bugs } from "../../bugs.ts";
import type { parameters } from "../parameters.ts";

/** The default check has quickly found bugs of agreement, execution, garbage collection, sessions and termination. */
const quickBugs: readonly BugName[] = [
  "half-is-enough",
  "noop-over-a-vote",
  "executes-over-a-gap",
  "executes-again",
  "discards-later-votes",
  "numbers-begin-again",
  "stalls-after-a-snapshot",
];

export const seededConfigurations = Object.entries<Bug>(bugs).map(
  ([name, { about, topic, violates, needs, from }]): Configuration<typeof parameters> => ({
    name,
    about: `Seeded bug (${topic}): ${about}`,
    set: { ...needs, bug: name as BugName },
    ...(from !== undefined && { stages: [{ reach: from }, {}] }),
    expect: { violates },
    full: !quickBugs.includes(name as BugName),
  }),
);
