/**
 * A node with an empty folder cannot tell its first start from the loss of its disk, whatever `isFirstStart` says. It
 * therefore gives its disk a random name, and exchanges no messages until a quorum of the others has stored that name.
 * A node keeps the first name that it learns for each other node. Any two quorums for the same node intersect, so a
 * second disk meets a node that knows the first one, and then rejoins as a replacement.
 *
 * - The *founders* are the first majority of the initial members. Each needs all the other founders. Until one is
 *   confirmed, it stores no names and holds nobody up, because the others cannot decide anything without it.
 * - Any other node needs a majority of the others, which must be confirmed themselves.
 *
 * Not just any majority may found a system. Otherwise a node that lost its disk and one that has never run would found
 * a second one.
 */
import { randomBytes } from "node:crypto";
import type { Address } from "../../internal.ts";

/** What a node knows about disks. It is on its own disk before the others see it. */
export interface Disks {
  /** The name of the first disk of each node that is known to have started, including this one. */
  readonly names: Readonly<Record<Address, string>>;
  /** Whether this node may exchange messages. */
  readonly isConfirmed: boolean;
  /** Set if the node has run under an earlier release, whose system may have no identity. */
  readonly isInherited?: true;
}

/** The name of a disk that an earlier release has used, or that has been lost. No new disk has it. */
export const UNNAMED = "unnamed";

/** The last of an even number of nodes is a spare. */
export const listFirstMembers = (nodes: readonly Address[]) => (nodes.length % 2 === 0 ? nodes.slice(0, -1) : nodes);

/** Of two nodes, the spare is a founder too, since nobody else could vouch for the member. */
const listFounders = (nodes: readonly Address[]) => nodes.slice(0, Math.max(2, Math.ceil(nodes.length / 2)));

export const nameNewDisk = (self: Address, nodes: readonly Address[]): Disks => ({
  names: { [self]: randomBytes(8).toString("hex") },
  isConfirmed: nodes.length === 1,
});

/** Returns the record of a node that has none, and must assume that these nodes have started. */
export const assumeStarted = (nodes: readonly Address[]): Disks => ({
  names: Object.fromEntries(nodes.map((each) => [each, UNNAMED])),
  isConfirmed: true,
});

/** Returns the record of a replacement. It learns of the remaining nodes, because its recovery needs them all. */
export const assumeFounded = (self: Address, nodes: readonly Address[]): Disks =>
  assumeStarted([self, ...listFounders(nodes)]);

/** What another node presents about itself (identity.ts). */
export interface Peer {
  readonly identity: string | undefined;
  readonly origin: string | undefined;
  /** Only those who call a node see this, and only if it is not of an earlier release. */
  readonly disks?: Disks | undefined;
}

/** What a node knows at some moment. */
export interface Survey {
  readonly self: Address;
  readonly nodes: readonly Address[];
  readonly disks: Disks;
  readonly origin: string | undefined;
  /** What the other nodes last presented, except for those that are known to belong to another system. */
  readonly peers: ReadonlyMap<Address, Peer>;
}

/** Returns the record of a confirmed node with the names that the others present, or undefined if none is new. */
export function addNames({ disks, peers }: Survey): Disks | undefined {
  const news = [...peers].filter(([node]) => disks.names[node] === undefined);
  if (news.length === 0) return undefined;
  const names = Object.fromEntries(news.map(([node, theirs]) => [node, theirs.disks?.names[node] ?? UNNAMED]));
  return { ...disks, names: { ...disks.names, ...names } };
}

export type Standing =
  { readonly kind: "first start" | "lost disk" } | { readonly kind: "waiting"; readonly reason: string };

/** Returns whether a node belongs to a system that may have decided something. */
const isInUse = (theirs: Peer | undefined) => theirs?.identity !== undefined || theirs?.disks?.isInherited === true;

/**
 * Returns whether all first members have answered, and no node is in use. Nothing has been decided then, so the
 * first node may go ahead even if a founder has lost its disk in the meantime.
 */
function isUnfounded({ self, nodes, origin, peers }: Survey): boolean {
  const isEmpty = (theirs: Peer) => theirs.disks && !isInUse(theirs) && (theirs.origin ?? origin) === origin;
  const needed = [...listFirstMembers(nodes), ...listFounders(nodes)];
  return needed.every((each) => each === self || peers.has(each)) && peers.values().every(isEmpty);
}

/** Decides whether a node that is not confirmed yet starts for the first time. */
export function judgeStart(survey: Survey): Standing {
  const { self, nodes, disks, origin, peers } = survey;
  if (self === nodes[0] && isUnfounded(survey)) return { kind: "first start" };
  const others = nodes.filter((each) => each !== self);
  const findNameAt = (node: Address) => {
    const theirs = peers.get(node);
    if (theirs?.disks !== undefined) return theirs.disks.names[self];
    // An earlier release stores no names.
    return theirs?.identity !== undefined && listFirstMembers(nodes).includes(self) ? UNNAMED : undefined;
  };
  const witness = others.find((each) => ![undefined, disks.names[self]].includes(findNameAt(each)));
  if (witness !== undefined) {
    // A single witness may belong to another system, which a wrong endpoint leads to.
    const { identity } = peers.get(witness) as Peer;
    const agreeing = others.filter((each) => isInUse(peers.get(each)) && peers.get(each)?.identity === identity);
    if (agreeing.length > nodes.length / 2 || agreeing.length === others.length) return { kind: "lost disk" };
    const missing = others.filter((each) => each !== witness && !agreeing.includes(each));
    const reason = `${witness} knows an earlier disk of this server, or belongs to another log`;
    return { kind: "waiting", reason: missing.length > 0 ? `${reason}; it needs ${missing.join(", ")}` : reason };
  }
  const founders = listFounders(nodes);
  const isFounder = founders.includes(self);
  const isFellow = (theirs?: Peer) => theirs?.disks?.isConfirmed === false && theirs.origin === origin;
  const asked = isFounder ? founders.filter((each) => each !== self) : others;
  const missing = asked.filter((each) => findNameAt(each) === undefined && !(isFounder && isFellow(peers.get(each))));
  if (isFounder ? missing.length === 0 : missing.length < asked.length / 2) return { kind: "first start" };
  const all = missing.join(", ");
  return { kind: "waiting", reason: `its first start needs ${isFounder ? `${all}, from the same state` : all}` };
}
