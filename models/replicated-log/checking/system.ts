/** The nodes, the network and the faults of the model. */
import { type Address, actorSystem, bag, extendNode, type NodeExtension } from "synod";
import type { Message } from "../../paxos/messages.ts";
import { type Bug, bugs } from "../bugs.ts";
import { type Answered, type Client, client, clientRules } from "../client.ts";
import { type Application, addressesOf, assemble, type ServerNode } from "../extensions/assembly.ts";
import { withRetries } from "../extensions/retries.ts";
import { CLOSE, type Closed, inSession } from "../extensions/sessions.ts";
import type { Refused } from "../served/refusals.ts";
import { servedClient } from "../served/served-client.ts";
import { syncRules, withSyncs } from "../served/syncing.ts";
import type { Server, Voted } from "../server.ts";
import { clientWithFacts, factChecksIn, serverWithFacts } from "./facts.ts";
import {
  CHANGE,
  checksTermination,
  featuresOf,
  has,
  isCutOff,
  losesVotes,
  nextMembersOf,
  type Options,
  sizesOf,
} from "./parameters.ts";
import { commandOf, list, shown, UNKNOWN } from "./values.ts";
import { replies, votes } from "./view.ts";

/** The timers with which a served leader keeps or gives up its role. */
export const LEADER_TIMERS = ["heartbeat", "check quorum", "hand over"];

/** How the system of a fault-free run differs from the checked one. */
interface Variant {
  /** The timers of servers that never fire. */
  readonly stopped?: readonly string[];
  readonly server?: ServerNode;
  /** What becomes of a message that has no effect. */
  readonly noop?: "leave" | "consume";
}

export function systemOf(options: Options, variant: Variant = {}) {
  const { stopped = stoppedIn(options), server = checkedServerIn(options), noop = "leave" } = variant;
  const { clients, timeouts, impatient, restarts, losses, duplications, partitions } = options;
  const all = addressesOf(options.servers);
  const timers = Object.keys(server.timers ?? {}).filter((name) => stopped.includes(name));
  // The facts come first, so that a message which `bounded` suppresses is not recorded.
  const one = extendNode(options.facts ? serverWithFacts(server, options) : server, bounded(options, timers));
  const retrying = withRetries(options.facts ? clientWithFacts(clientIn(options)) : clientIn(options), options.retries);
  const asking = isCutOff(options) ? extendNode(retrying, deafToServer0) : retrying;
  const impatientNodes = {
    "server 0": all.slice(0, 1),
    "server 1": all.slice(1, 2),
    "servers 0 and 1": all.slice(0, 2),
    learners: all,
  };
  return actorSystem({
    nodes: { server: all.map(() => one), client: Array.from({ length: clients }, () => asking) },
    network: bag({ noop }),
    unordered: ["votes", "chosen", "voters", "sessions", "replies"],
    faults: {
      timeout: impatient === "all" ? timeouts : { times: timeouts, only: impatientNodes[impatient] },
      restart: restarts,
      destroy: losesVotes(options) ? 1 : 0,
      loss: losses,
      duplication: duplications,
      ...(partitions > 0 && { partition: partitions }),
    },
    observers: { votes, replies, ...(options.facts && factChecksIn(options).observers) },
    show: shown,
  });
}

const stoppedIn = ({ impatient }: Options) => (impatient === "learners" ? ["timeout", ...LEADER_TIMERS] : []);

const brokenIn = ({ bug }: Options): Bug["breaks"] => (bug === "none" ? {} : bugs[bug].breaks);

export function serverIn(options: Options) {
  const next = nextMembersOf(options);
  const application: Application = {
    program: list,
    isKnown: (command) => command !== UNKNOWN,
    membersIn: (command) => (command === CHANGE ? next : undefined),
  };
  const broken = brokenIn(options);
  const server = assemble(sizesOf(options), featuresOf(options), application, broken);
  return options.syncs ? withSyncs(server, addressesOf(options.servers), { ...syncRules, ...broken }) : server;
}

const checkedServerIn = (options: Options): ServerNode =>
  checksTermination(options) ? withUnfairTimers(serverIn(options)) : serverIn(options);

/** Lets timeouts stop. A fair timer that the budget cuts off would exempt every run in which its server is stuck. */
function withUnfairTimers(node: ServerNode): ServerNode {
  const timers = Object.entries(node.timers ?? {}).map(([name, timer]) => [name, { ...timer, fair: false }]);
  return { ...node, timers: Object.fromEntries(timers) };
}

function clientIn(options: Options): ReturnType<typeof client> {
  const { clients, requests, outstanding, extension, unknownCommand } = options;
  const hasSessions = has(options, "sessions");
  const rules = { ...clientRules, ...brokenIn(options) };
  if (extension === "served") {
    const served = servedClient({
      rules,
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
    rules,
    outstanding,
    commandOf(index, number) {
      if (number <= requests) return commandOf(index, number);
      return hasSessions && number === requests + 1 ? CLOSE : undefined;
    },
  });
  return hasSessions ? extendNode(plain, inSession) : plain;
}

/** Suppresses the behaviour that is irrelevant to a configuration. */
function bounded(options: Options, stopped: readonly string[]): NodeExtension<Server, object, Message, Voted> {
  const { late } = options;
  const getsRequests = (index: number) => (index === 0 ? !isCutOff(options) : late !== "learn and request");
  return {
    on: {
      learn: (_, __, { self, from }, plain) => (late === "nothing" || from === self) && plain(),
      request: (_, __, { index }, plain) => getsRequests(index) && plain(),
    },
    timers: Object.fromEntries(stopped.map((name) => [name, { enabled: () => false, run() {} }])),
  };
}

const unlessFromServer0 = (_: object, __: object, { from }: { readonly from: Address }, plain: () => void) =>
  from !== "server 0" && plain();

const deafToServer0: NodeExtension<Client, object, Message | Closed | Refused, Answered> = {
  on: { reply: unlessFromServer0, closed: unlessFromServer0, refused: unlessFromServer0 },
};
