/**
 * A Multi-Paxos server is a replica (replica.ts) and a leader (leader.ts) in one node. This file gives the node its
 * initial state, and routes each event to its handler.
 */
import { defineNode } from "synod";
import { NO_EPOCH } from "../basic-paxos/epoch.ts";
import { isWaiting, type LeaderOptions, leaderRules, onAccepted, onPromise, onRequest, takeOver } from "./leader.ts";
import type { Message } from "./messages.ts";
import { list } from "./program.ts";
import { onAccept, onLearn, onPrepare, type ReplicaOptions, replicaRules } from "./replica.ts";
import type { Recorded, Server } from "./state.ts";

export const soundRules = { ...replicaRules, ...leaderRules };

export interface ServerOptions extends ReplicaOptions, LeaderOptions {
  readonly rules: typeof soundRules;
}

/** By default, it is one of three servers that replicate a list, for clients with up to two outstanding requests. */
export function server(given: Partial<ServerOptions> = {}) {
  const { servers = 3, window = 100, outstanding = 2, program = list, rules = soundRules } = given;
  const options = { servers, window, outstanding, program, rules };
  return defineNode<Server, Message, Recorded>({
    name: "server",
    initial: () => ({
      promised: NO_EPOCH,
      votes: new Map(),
      chosen: new Map(),
      executed: 0,
      state: options.program.initial,
      sessions: new Map(),
      leadership: null,
    }),
    durable: options.rules.onDisk,
    toSelf: "at once",
    start(self, context) {
      // Server 0 is the first leader.
      if (context.index === 0) takeOver(self, context, options);
    },
    timers: { timeout: { enabled: isWaiting, run: (self, context) => takeOver(self, context, options) } },
    on: {
      prepare: (self, message, context) => onPrepare(self, message, context, options),
      promise: (self, message, context) => onPromise(self, message, context, options),
      request: (self, { number, command }, context) =>
        onRequest(self, { client: context.from, number, command }, context, options),
      accept: (self, message, context) => onAccept(self, message, context, options),
      accepted: (self, message, context) => onAccepted(self, message, context, options),
      learn: (self, message, context) => onLearn(self, message, context, options),
    },
  });
}
