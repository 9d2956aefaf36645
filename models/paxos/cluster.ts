/** Puts the servers and the clients on a network, with the sizes and faults of bounds.ts. */
import { type Address, bag, extendNode, type Faults } from "synod";
import type { Bounds } from "./bounds.ts";
import { catchingUp } from "./catching-up.ts";
import { client } from "./client.ts";
import { shown, workloadOf } from "./program.ts";
import { recovery, recoveryRules } from "./recovery.ts";
import { server, soundRules } from "./server.ts";
import { snapshotRules, snapshots } from "./snapshots.ts";

const copies = <Node>(length: number, node: Node) => Array.from({ length }, () => node);
const addressesOf = (servers: number) => Array.from({ length: servers }, (_, index): Address => `server ${index}`);

export const quorumsOf = ({ servers, quorum }: Bounds) =>
  quorum === 0 ? soundRules.quorumSizes(servers) : { promises: quorum, votes: quorum };

export const clusterOf = (bounds: Bounds) => ({
  nodes: { server: copies(bounds.servers, serverOf(bounds)), client: copies(bounds.clients, clientOf(bounds)) },
  network: bag({ noop: "leave" }),
  faults: faultsOf(bounds),
  show: shown,
});

function clientOf({ requests, outstanding, blanks }: Bounds) {
  const { commandOf } = workloadOf(blanks);
  const commands = (index: number, number: number) => (number <= requests ? commandOf(index, number) : undefined);
  return client({ outstanding, commandOf: commands });
}

export function serverOf(bounds: Bounds) {
  const { servers, window, outstanding, slots, destroys, interval, blanks } = bounds;
  const { program } = workloadOf(blanks);
  const rules = { ...soundRules, ...recoveryRules, quorumSizes: () => quorumsOf(bounds) };
  const core = extendNode(server({ servers, window, outstanding, program, rules }), catchingUp);
  const collection = snapshots(bounds.snapshots ? interval : Infinity, snapshotRules, core.on);
  // A node's type cannot depend on a parameter, so this one omits the field that recovery adds.
  const replaceable = extendNode(core, recovery(addressesOf(servers), rules)) as unknown as typeof core;
  const whole = extendNode(destroys > 0 ? replaceable : core, collection);
  if (slots === 0) return whole;
  // An ignored message stays in flight, so this only leaves out runs.
  return extendNode(whole, {
    on: {
      request: ({ leadership }, _, __, plain) =>
        (leadership?.phase !== "leading" || leadership.next < slots) && plain(),
      learn: (_, __, { from, self }, plain) => from === self && plain(),
    },
  });
}

function faultsOf({ servers, timeouts, rivals, retries, restarts, destroys, lossy, losses }: Bounds): Faults {
  const timeout = { times: timeouts, fair: false };
  const crashes = { restart: restarts, destroy: destroys };
  if (lossy) return { timeout, loss: losses, duplication: 2, ...crashes };
  const only = rivals ? addressesOf(servers) : ["server 1" as const];
  return { timeout: { ...timeout, only: retries ? [...only, "client 0"] : only }, ...crashes };
}
