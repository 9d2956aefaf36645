/** The steps that most scenarios of the replicated log share. */
import type { Options } from "../../../models/replicated-log/checking/parameters.ts";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { Run } from "./run.ts";

/** Phase 1 of the log: a server gets the promise that completes its quorum. */
export const prepare = (leader: number, follower: number) => `
  server ${leader} -> server ${follower}  prepare
  server ${follower} -> server ${leader}  promise`;

/** A server times out, and runs phase 1 in its next epoch. */
export const takeOver = (leader: number, follower: number) => `
  server ${leader} timeout
  ${prepare(leader, follower)}`;

/** Phase 2 of the log: a leader gets the vote that completes its quorum, and learns the value. */
export const choose = (slot: number, leader: number, follower: number) => `
  server ${leader} -> server ${follower}  accept slot ${slot}
  server ${follower} -> server ${leader}  accepted slot ${slot}`;

/** Starts a run of the log in which server 0 leads, with the promise of server 1. */
export function logWithLeader(options: Partial<Options> = {}) {
  const run = new Run(replicatedLog(options));
  run.play(prepare(0, 1));
  return run;
}

/** Continues until server 0 has executed a1 in slot 0, with the vote of server 1. The reply is in flight. */
export function logWithFirstSlot(options: Partial<Options> = {}) {
  const run = logWithLeader(options);
  run.play("client 0 -> server 0  request number 1", choose(0, 0, 1));
  return run;
}
