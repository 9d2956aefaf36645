/**
 * A replicated log, which extends the Multi-Paxos of ../paxos/. Read that first, and then guarantees.ts and the seeded
 * bugs in bugs.ts. Synod's repository has a scenario for every topic of the lecture "Optimizing and Implementing Paxos"
 * in test/models/replicated-log/lecture.ci.test.ts.
 * This file defines the model, and the rest is in three directories:
 *
 * - extensions/ adds to the protocol, for example snapshots, recovery and membership changes. Its assembly.ts lists
 *   every extension and combines them into a server.
 * - served/ adds what a real server needs, for example stable leadership, forwarding and a disk that must be synced.
 * - checking/ has the parameters, the configurations, the views and the remaining properties.
 */
import { defineModel, over } from "synod";
import { configurations } from "./checking/configurations/index.ts";
import { emptyIn } from "./checking/empty.ts";
import { factChecksIn } from "./checking/facts.ts";
import { idleIn } from "./checking/idle.ts";
import { livenessIn } from "./checking/liveness.ts";
import { parameters } from "./checking/parameters.ts";
import { progressIn } from "./checking/progress.ts";
import { landmarksIn, propertiesIn } from "./checking/properties.ts";
import { refinesStateMachine } from "./checking/refinement.ts";
import { stabilityIn } from "./checking/stability.ts";
import { systemOf } from "./checking/system.ts";
import { type LogState, type LogView, viewOf } from "./checking/view.ts";

export { type Epoch, epochOf, NO_EPOCH } from "../basic-paxos/epoch.ts";
export { type Message, NOOP, type Request, type Slot, type Value, type Vote } from "../paxos/messages.ts";
export { type StateMachine, stateMachine } from "./checking/state-machine.ts";
export { type Answered, type Client, type ClientOptions, client } from "./client.ts";
export { type Program, type Server, type ServerOptions, server, soundRules, type Voted } from "./server.ts";
export { type LogView as ReplicatedLogView, refinesStateMachine };

export const replicatedLog = defineModel({
  name: "replicated-log",
  about: "Multi-Paxos: prepare once, then one round of voting per log slot",
  source: "lecture: Optimizing and Implementing Paxos",
  parameters,
  configurations,
  build(options) {
    const view = viewOf(options);
    const mayBeEmpty = emptyIn(options);
    const own = () =>
      [
        ...over<LogState, LogView>(view, propertiesIn(options)),
        ...over<LogState, LogView>(view, options.refinement ? [refinesStateMachine(options)] : []),
        ...livenessIn(options),
        ...progressIn(options),
        ...stabilityIn(options),
      ].map((property) => ({ ...property, mayBeEmpty }));
    return {
      system: systemOf(options),
      view,
      // The state has the observer of the guarantees only with `facts`.
      properties: options.facts ? (factChecksIn(options).properties as never) : own(),
      landmarks: [
        ...over<LogState, LogView>(view, landmarksIn(options)),
        // A stage may end at one of the model's own witnesses.
        ...(options.facts ? own().filter(({ kind }) => kind === "sometimes") : []),
      ],
      idle: idleIn(options),
      acceptWarnings: { "deferred-message": "a message that arrives too early is resent until it has an effect" },
    };
  },
});

export default replicatedLog;
