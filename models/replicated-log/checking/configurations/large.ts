/** Five servers with many faults. These spaces are too large to search, so they get only random runs. */
import type { Configuration } from "synod";
import type { parameters } from "../parameters.ts";

const large = {
  servers: 5,
  clients: 3,
  requests: 3,
  outstanding: 3,
  ownVotes: "apart",
  extension: "snapshots",
  timeouts: 6,
  restarts: 2,
  losses: 2,
  duplications: 2,
} as const;

export const largeConfigurations: readonly Configuration<typeof parameters>[] = [
  {
    name: "large",
    about: "Five servers with snapshots, nine pipelined requests, timeouts, crashes, and lost and duplicated messages.",
    set: large,
    simulateOnly: true,
  },
  {
    name: "large-progress",
    about: "Like large, with partitions. Once the faults are over, one election must get every request answered.",
    set: { ...large, partitions: 2, progress: "all up" },
    simulateOnly: true,
  },
  {
    name: "large-minority-down",
    about: "Like large-progress, but two of the five servers stay down.",
    set: { ...large, partitions: 2, progress: "minority down" },
    simulateOnly: true,
  },
];
