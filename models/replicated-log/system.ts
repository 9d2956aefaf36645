/** The nodes, the network and the faults of the model. */
import { actorSystem, bag, extendNode, type NodeExtension } from "synod";
import { type Application, addressesOf, assemble } from "./assembly.ts";
import { bugs } from "./bugs.ts";
import { client } from "./client.ts";
import type { Message } from "./messages.ts";
import { CHANGE, featuresOf, has, losesVotes, nextMembersOf, type Options, sizesOf } from "./parameters.ts";
import { servedClient } from "./served-client.ts";
import type { Server, Voted } from "./server.ts";
import { CLOSE, inSession } from "./sessions.ts";
import { commandOf, list, shown, UNKNOWN } from "./values.ts";
import { replies, votes } from "./view.ts";

export function systemOf(options: Options, hasElections = options.impatient !== "learners") {
  const { clients, timeouts, impatient, restarts, losses, duplications } = options;
  const all = addressesOf(options.servers);
  const one = extendNode(serverIn(options), bounded(options, hasElections));
  const asking = clientIn(options);
  const impatientNodes = {
    "server 0": all.slice(0, 1),
    "server 1": all.slice(1, 2),
    "servers 0 and 1": all.slice(0, 2),
    learners: all,
  };
  return actorSystem({
    nodes: { server: all.map(() => one), client: Array.from({ length: clients }, () => asking) },
    network: bag({ noop: "leave" }),
    faults: {
      timeout: impatient === "all" ? timeouts : { times: timeouts, only: impatientNodes[impatient] },
      restart: restarts,
      destroy: losesVotes(options) ? 1 : 0,
      loss: losses,
      duplication: duplications,
    },
    observers: { votes, replies },
    show: shown,
  });
}

function serverIn(options: Options) {
  const next = nextMembersOf(options);
  const application: Application = {
    program: list,
    isKnown: (command) => command !== UNKNOWN,
    membersIn: (command) => (command === CHANGE ? next : undefined),
  };
  const broken = options.bug === "none" ? {} : bugs[options.bug].breaks;
  return assemble(sizesOf(options), featuresOf(options), application, broken);
}

// synod-dismiss: this only selects the commands that the model's clients send.
function clientIn(options: Options): ReturnType<typeof client> {
  const { clients, requests, outstanding, extension, unknownCommand } = options;
  const hasSessions = has(options, "sessions");
  if (extension === "served") {
    const served = servedClient({
      outstanding,
      commandOf(index, number) {
        if (number > requests) return undefined;
        return unknownCommand && index === clients - 1 && number === requests ? UNKNOWN : commandOf(index, number);
      },
    });
    // Properties read only the fields that all clients have.
    return served as unknown as ReturnType<typeof client>;
  }
  const plain = client({
    outstanding,
    commandOf(index, number) {
      if (number <= requests) return commandOf(index, number);
      return hasSessions && number === requests + 1 ? CLOSE : undefined;
    },
  });
  return hasSessions ? extendNode(plain, inSession) : plain;
}

/** Suppresses the behaviour that is irrelevant to a configuration. */
// synod-dismiss: this only narrows the model, so a change would add runs or steps that the protocol allows.
const bounded = ({ late }: Options, hasElections: boolean): NodeExtension<Server, object, Message, Voted> => ({
  on: {
    learn: (_, __, { self, from }, plain) => (late === "nothing" || from === self) && plain(),
    request: (_, __, { index }, plain) => (late !== "learn and request" || index === 0) && plain(),
  },
  timers: { timeout: { run: (_, __, plain) => hasElections && plain() } },
});
