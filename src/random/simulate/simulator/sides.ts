/**
 * Tracks which nodes can reach each other during one run of the simulator, and draws the changes that timeline.ts
 * requests. The *cluster members* (usually the servers) are divided into two sides, and the *outsiders* reach
 * everybody.
 *
 * The simulator does not know the protocol, so its *leader* is a guess: the node that last replied to a client, or that
 * was last picked to time out. The *rival* is the previous leader. In a *duel*, two candidates time out at once.
 */

import type { Random } from "../../walk/random.ts";
import { drawNodeGroup, getMajoritySize } from "../majority.ts";
import type { RunConditions } from "./conditions.ts";
import type { LiveNode } from "./live-node.ts";

/** Each of these happens once in this many leader changes. */
const ONE_IN = {
  /** The previous leader returns, or else the present one stays. Either gets other followers, but no timeout. */
  comeback: 4,
  stay: 4,
  /** The previous leader may be on the side of the next one. */
  reconciliation: 3,
  /** The leader's side is one short of a majority. */
  minority: 5,
};

export interface SimulatedLeaderChange {
  readonly leader: LiveNode;
  /** The nodes that are to time out now. */
  readonly candidates: readonly LiveNode[];
  /** In a duel, a node that hears from both. */
  readonly voter?: LiveNode | undefined;
}

export class NetworkSides {
  /** The nodes that reach everybody, which are usually the clients. */
  readonly outsiders: readonly LiveNode[];
  private readonly members: readonly LiveNode[];
  /** The numbers of the members, by role. */
  private readonly numbers: readonly (readonly number[])[];
  /** The nodes that can become the leader. */
  private readonly eligible: readonly LiveNode[];
  private readonly conditions: RunConditions;
  private readonly random: Random;
  /** The side of each node: 1, -1, or 0 for neither. Nodes on the sides 1 and -1 cannot reach each other. */
  private readonly sides: number[];
  private leader: LiveNode | undefined;
  private rival: LiveNode | undefined;

  constructor(nodes: readonly LiveNode[], conditions: RunConditions, random: Random) {
    this.conditions = conditions;
    this.random = random;
    this.members = conditions.roles.flat();
    this.numbers = conditions.roles.map((role) => role.map(({ number }) => number));
    this.outsiders = nodes.filter((node) => !this.members.includes(node));
    const active = this.members.filter(({ triggers }) => triggers.length > 0);
    this.eligible = active.length > 0 ? active : nodes;
    this.sides = nodes.map(() => 0);
  }

  areSeparated(a: LiveNode, b: LiveNode): boolean {
    return this.sides[a.number]! * this.sides[b.number]! < 0;
  }

  /** Returns whether two nodes are on the same side. An outsider is on neither. */
  areTogether(a: LiveNode, b: LiveNode): boolean {
    return this.sides[a.number]! * this.sides[b.number]! > 0;
  }

  heal(): void {
    this.sides.fill(0);
  }

  /** Divides the members at random. */
  split(): void {
    this.divide(() => this.random.chance(0.3));
  }

  isolate(node: LiveNode): void {
    if (this.members.includes(node)) this.divide((each) => each === node);
  }

  /** Cuts off as many nodes as a majority can spare. */
  cutOffMinority(): void {
    const group = drawNodeGroup(this.random, this.numbers);
    this.divide(({ number }) => group[number]!);
  }

  /** Returns whether a message looks like the reply to a client. Its sender then counts as the leader. */
  recordReply(sender: LiveNode, receiver: LiveNode): boolean {
    const isReply = this.outsiders.includes(receiver) && this.members.includes(sender);
    if (isReply) this.appoint(sender);
    return isReply;
  }

  /** Draws a leader change, which usually gives a new leader a bare majority without the previous leader. */
  changeLeader(): SimulatedLeaderChange {
    const { random, eligible, conditions } = this;
    if (eligible.length > 1 && random.chance(conditions.duel)) return this.startDuel();
    const formerLeader = this.drawFormerLeader();
    const leader = formerLeader ?? random.pick(eligible);
    this.appoint(leader);

    const shortOfMajority = Number(random.oneIn(ONE_IN.minority));
    // The leader's side always has the `centre`, and the `rival` is the first to be left out of it.
    const group = drawNodeGroup(random, this.numbers, {
      centre: leader.number,
      rival: random.oneIn(ONE_IN.reconciliation) ? undefined : this.rival?.number,
      sizeOf: ({ length }) => Math.max(1, getMajoritySize(length) - shortOfMajority),
    });
    this.divide(({ number }) => group[number]!);
    return { leader, candidates: formerLeader === undefined ? [leader] : [] };
  }

  /** Sometimes returns the previous or the present leader, which then leads without a timeout. */
  private drawFormerLeader(): LiveNode | undefined {
    if (this.random.oneIn(ONE_IN.comeback)) return this.rival;
    return this.random.oneIn(ONE_IN.stay) ? this.leader : undefined;
  }

  private appoint(leader: LiveNode): void {
    if (leader !== this.leader) this.rival = this.leader;
    this.leader = leader;
  }

  /** Picks two different candidates and a voter, and lets all nodes reach each other. */
  private startDuel(): SimulatedLeaderChange {
    const eligible = [...this.eligible];
    this.leader = this.random.remove(eligible);
    this.rival = this.random.remove(eligible);
    this.heal();
    const voter = eligible.length > 0 ? this.random.pick(eligible) : undefined;
    return { leader: this.leader, candidates: [this.leader, this.rival], voter };
  }

  private divide(isInside: (node: LiveNode) => boolean): void {
    for (const node of this.members) this.sides[node.number] = isInside(node) ? 1 : -1;
  }
}
