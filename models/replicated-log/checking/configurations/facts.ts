/** The five guarantees as `replicatedStateMachine` checks them, on the facts that the nodes record. */
import type { Configuration } from "synod";
import type { parameters } from "../parameters.ts";
import { takeover } from "./lecture.ts";

export const factsConfigurations: readonly Configuration<typeof parameters>[] = [
  {
    name: "five-guarantees",
    about: "Two requests, a retry, snapshots and a crash, checked only by replicatedStateMachine.",
    set: { facts: true, servers: 2, requests: 2, retries: 1, extension: "snapshots", restarts: 1 },
    full: true,
  },
  {
    name: "five-guarantees-takeover",
    about: "Server 1 takes over while two requests are in flight, checked only by replicatedStateMachine.",
    set: { ...takeover, facts: true, clients: 2, late: "learn and request" },
    full: true,
  },
];
