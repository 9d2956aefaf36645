/**
 * A replicated log, implemented as a minimal Multi-Paxos. Read messages.ts, server.ts and client.ts in that order,
 * ideally alongside the lecture "Optimizing and Implementing Paxos". Then read the extensions: catching-up.ts,
 * snapshots.ts, recovery.ts, sessions.ts and members.ts. This file assembles them into a model.
 */
import { type Address, actorSystem, bag, defineModel, extendNode, type NodeExtension, over } from "synod";
import { bugs } from "./bugs.ts";
import { catchingUp } from "./catching-up.ts";
import { client } from "./client.ts";
import { configurations, losesVotes, type Options, parameters } from "./configurations.ts";
import { changingMembers, memberRules, serverWithMembers } from "./members.ts";
import type { Message } from "./messages.ts";
import { landmarksIn, propertiesIn } from "./properties.ts";
import { recovery, recoveryRules, votesApart } from "./recovery.ts";
import { type Server, server, soundRules, type Voted } from "./server.ts";
import { CLOSE, inSession, nextForSessions, sessionRules, sessions } from "./sessions.ts";
import { snapshotRules, snapshots } from "./snapshots.ts";
import { commandOf, type LogState, type LogView, list, replies, shown, viewOf, votes } from "./view.ts";

export const replicatedLog = defineModel({
  name: "replicated-log",
  about: "Multi-Paxos: prepare once, then one round of voting per log slot",
  source: "lecture: Optimizing and Implementing Paxos",
  parameters,
  configurations,
  build(options) {
    const view = viewOf(options);
    return {
      system: systemOf(options),
      properties: over<LogState, LogView>(view, propertiesIn(options)),
      landmarks: over<LogState, LogView>(view, landmarksIn(options)),
      idle: idleIn(options),
    };
  },
});

function systemOf(options: Options) {
  const { clients, requests, outstanding, timeouts, impatient, restarts, losses, duplications } = options;
  const all = Array.from({ length: options.servers }, (_, index): Address => `server ${index}`);
  const one = serverIn(options, all);
  const hasSessions = options.extension === "sessions";
  const plain = client({
    outstanding,
    commandOf(index, number) {
      if (number <= requests) return commandOf(index, number);
      return hasSessions && number === requests + 1 ? CLOSE : undefined;
    },
  });
  const asking = hasSessions ? extendNode(plain, inSession) : plain;
  const impatientNodes = { "server 1": all.slice(1, 2), "servers 0 and 1": all.slice(0, 2), learners: all };
  return actorSystem({
    nodes: { server: all.map(() => one), client: Array.from({ length: clients }, () => asking) },
    network: bag({ noop: "leave" }),
    faults: {
      timeout: impatient === "all" ? timeouts : { times: timeouts, only: impatientNodes[impatient] },
      restart: restarts === 0 ? 0 : { times: restarts, only: all },
      destroy: losesVotes(options) ? 1 : 0,
      loss: losses,
      duplication: duplications,
    },
    observers: { votes, replies },
    show: shown,
  });
}

function serverIn(options: Options, all: readonly Address[]) {
  const rules = {
    ...memberRules,
    ...soundRules,
    ...snapshotRules,
    ...recoveryRules,
    ...sessionRules,
    ...(options.extension === "members" && memberRules),
    ...(options.extension === "sessions" && {
      canExecute: (self: Server) =>
        soundRules.canExecute(self) && nextForSessions(self, options.outstanding) === undefined,
    }),
    ...(options.bug !== "none" && bugs[options.bug].breaks),
  };
  const ofServer = { ...options, program: list, rules, alpha: 2 * options.window };
  const one =
    options.extension === "members"
      ? serverWithMembers(ofServer, all, (command) => (command === "a1" ? all.slice(1, 2) : undefined))
      : server(ofServer);
  const plain = extendNode(options.ownVotes === "apart" ? { ...one, ...votesApart } : one, bounded(options));
  const asking = extendNode(plain, catchingUp);
  switch (options.extension) {
    case "none":
      return plain;
    case "catching-up":
      return asking;
    case "snapshots":
      return extendNode(asking, snapshots(1, rules));
    case "recovery":
      return extendNode(plain, recovery(all, rules));
    case "sessions":
      return extendNode(plain, sessions({ sessions: 1, outstanding: options.outstanding }, rules));
    case "members":
      return extendNode(extendNode(asking, snapshots(1, rules)), changingMembers(ofServer));
    case "all":
      return extendNode(extendNode(asking, recovery(all, rules)), snapshots(1, rules));
  }
}

/** Suppresses the behaviour that is irrelevant to a configuration. */
const bounded = ({ late, impatient }: Options): NodeExtension<Server, object, Message, Voted> => ({
  on: {
    learn: (_, __, { self, from }, plain) => (late === "nothing" || from === self) && plain(),
    request: (_, __, { index }, plain) => (late !== "learn and request" || index === 0) && plain(),
  },
  timers: { timeout: { run: (_, __, plain) => impatient !== "learners" && plain() } },
});

/** Lists the timers and handlers that are not expected to run in a configuration. */
function idleIn(options: Options): readonly string[] {
  const { servers, clients, requests, outstanding, window, timeouts, impatient, late, extension } = options;
  // A follower asks for a slot only if it can learn a later one first, and its timer can then fire.
  const isPipelined = servers > 1 && window > 1 && clients * Math.min(requests, outstanding) > 1;
  const asks = isPipelined && late === "nothing" && timeouts > 0 && impatient === "all";
  return [
    ...(timeouts === 0 || impatient === "learners" ? ["server: timeout"] : []),
    ...(timeouts === 0 || impatient !== "all" ? ["client: resend"] : []),
    ...((extension === "snapshots" || extension === "all") && !asks ? ["server: ask", "server: missing"] : []),
    ...(extension === "snapshots" || extension === "members" ? ["server: recover"] : []),
    ...(extension === "members" && timeouts < 2 ? ["server: join"] : []),
    ...(extension === "members" && impatient !== "all" ? ["server: tell"] : []),
    ...(extension === "snapshots" && timeouts === 0 ? ["server: snapshot"] : []),
  ];
}

export default replicatedLog;
