/**
 * The identity of a system tells its nodes from those of another one that reach them by mistake. It consists of the
 * system's origin, which is a digest of its initial state or of the backup it was restored from, and a random part.
 * Nodes and clients learn it only from connections that they open to their own list of endpoints, so a mistake in
 * someone else's list cannot affect them.
 *
 * The first node creates the identity of a new system once its start is confirmed (bootstrap.ts). A process that has no
 * identity yet compares origins and signatures (signature.ts) instead.
 */
import { randomBytes } from "node:crypto";
import { setTimeout } from "node:timers";
import type { Address } from "../../internal.ts";
import { type Disks, type Peer, UNNAMED } from "./bootstrap.ts";
import { findMismatch, type Signature } from "./signature.ts";

/** How many milliseconds to wait for more nodes before believing a minority of them. */
const PATIENCE = 1000;

/** The prefix of the origin of a system that started from a backup. */
export const RESTORED = "restored-";

export const isRestored = (origin: string | undefined): boolean => origin?.startsWith(RESTORED) === true;

export const newIdentity = (origin: string | undefined, random = randomBytes(8).toString("hex")): string =>
  `${origin === undefined ? "" : `${origin}_`}${random}`;

/** An identity from an earlier release has only a random part or, after a restore, only an origin. */
export const originOf = (identity: string): string | undefined =>
  /^(.+)_[\da-f]{16}$/.exec(identity)?.[1] ?? (isRestored(identity) ? identity : undefined);

/** What a process presents on a connection. */
export interface Credentials extends Peer {
  /** The versions of the application that the node has run. The last one is running. */
  readonly signatures?: readonly Signature[] | undefined;
}

export interface IdentityOptions {
  /** The identity and the origin, if they are known from the journal. */
  readonly value?: string | undefined;
  readonly origin?: string | undefined;
  /** The nodes that have an endpoint. */
  readonly nodes: readonly Address[];
  /** These two are absent for a client. */
  readonly self?: Address;
  readonly disks?: Disks;
  /** The versions of the application that this process and its predecessors have run. The last one is running. */
  readonly signatures?: readonly Signature[] | undefined;
  /** Whether this node has acted without an identity. It then cannot join a system that started from a backup. */
  readonly hasHistory?: () => boolean;
  /** Called if most nodes belong to another system, or if this node cannot take their identity. */
  readonly onForeign: (theirs: Credentials) => void;
  /** Called when a node has presented something, or its connection has closed. */
  readonly onNews?: () => void;
}

export class Identity {
  value: string | undefined;
  origin: string | undefined;
  disks: Disks | undefined;
  readonly signatures: readonly Signature[] | undefined;
  /** Called when this process has something new to present. */
  readonly listeners = new Set<() => void>();
  private readonly options: IdentityOptions;
  private readonly presented = new Map<Address, Credentials>();

  constructor(options: IdentityOptions) {
    const { value, origin, disks, signatures } = options;
    this.options = options;
    this.value = value;
    this.origin = value === undefined ? origin : originOf(value);
    this.signatures = signatures;
    if (disks !== undefined) this.present(disks);
  }

  /** Whether this is a node whose first start is not confirmed yet. */
  get isWaiting(): boolean {
    return this.disks?.isConfirmed === false;
  }

  /** The name of this node's disk, if it has one. */
  private get diskName(): string | undefined {
    const name = this.disks?.names[this.options.self as Address];
    return name === UNNAMED ? undefined : name;
  }

  /** Shows the other nodes a new record of disks. */
  present(disks: Disks): void {
    const { self, nodes } = this.options;
    this.disks = disks;
    // The random part is the name of the disk, so that a crash at this point cannot lead to a second identity.
    if (self === nodes[0] && disks.isConfirmed && this.diskName !== undefined)
      this.value ??= newIdentity(this.origin, this.diskName);
    for (const [node, theirs] of this.presented) this.consider(node, theirs);
    this.announce();
  }

  /** Returns why a peer belongs to another system, or undefined if it may belong to this one. */
  objectionTo(theirs: Credentials): string | undefined {
    const { identity, origin } = theirs;
    if (identity !== undefined && this.value !== undefined)
      return identity === this.value ? undefined : `it belongs to the log ${identity}, not to the log ${this.value}`;
    const mismatch = this.findMismatchWith(theirs);
    if (mismatch !== undefined) return `it belongs to ${mismatch}`;
    if (this.options.self === undefined || this.origin === undefined || origin === this.origin) return undefined;
    // A node that was not given the backup may still join the restored system.
    if (!isRestored(this.origin))
      return origin === undefined || isRestored(origin) ? undefined : "it was created with another initial state";
    return identity !== undefined || isRestored(origin) ? "it was not restored from the same backup" : undefined;
  }

  /** Names the system of a peer, if this process has no identity yet and is of another application. */
  findMismatchWith({ signatures = [] }: Credentials): string | undefined {
    const own = this.value === undefined ? this.signatures?.at(-1) : undefined;
    return own && findMismatch(own, signatures);
  }

  /** Returns whether to exchange messages with a peer that raises no objection, or to wait until more is known. */
  admits({ identity, origin }: Credentials): boolean {
    if (this.isWaiting) return false;
    if (identity !== undefined) return this.value !== undefined;
    if (this.options.self === undefined) return true;
    // The journal must have the identity before it has anything that another system could mistake for its own.
    if (this.value === undefined && this.diskName !== undefined) return false;
    return origin === undefined || origin === this.origin || (this.value !== undefined && this.origin === undefined);
  }

  /** Returns what the nodes last presented, except for those of other systems. */
  findPeers(): Map<Address, Credentials> {
    return new Map([...this.presented].filter(([, theirs]) => this.objectionTo(theirs) === undefined));
  }

  /** Takes note of what the node at an endpoint presents. */
  observe(node: Address, theirs: Credentials): void {
    this.presented.set(node, theirs);
    this.consider(node, theirs);
    this.options.onNews?.();
  }

  /** A closed connection ends the wait for its greeting. */
  noteDisconnection(): void {
    this.options.onNews?.();
  }

  private consider(node: Address, theirs: Credentials): void {
    const { nodes, self, onForeign } = this.options;
    const name = nameIn(theirs);
    if (name === undefined) return;
    const agreeing = [...this.presented.values()].filter((each) => nameIn(each) === name);
    const isMajority = (some: readonly Credentials[]) => some.length > nodes.length / 2;
    if (this.objectionTo(theirs) !== undefined)
      return isMajority(agreeing.filter((each) => this.objectionTo(each))) ? onForeign(theirs) : undefined;
    if (this.value !== undefined || !this.mayJoin(theirs)) return;
    // The first node is believed at once, because it may be the only one to know the identity.
    const isBelieved = isMajority(agreeing) || this.diskName !== undefined || (self !== undefined && node === nodes[0]);
    if (theirs.identity !== undefined && isBelieved) this.adopt(theirs.identity);
    else setTimeout(() => this.adoptMostCommon(), PATIENCE).unref();
  }

  /** A new node joins only a system that has stored the name of its disk. One of another system never calls it. */
  private mayJoin({ disks }: Credentials): boolean {
    return this.diskName === undefined || disks?.names[this.options.self as Address] === this.diskName;
  }

  private adoptMostCommon(): void {
    if (this.value !== undefined) return;
    const all = [...this.findPeers().values()].filter((each) => this.mayJoin(each));
    const identity = mostCommon(all.map((each) => each.identity));
    if (identity !== undefined) return this.adopt(identity);
    // A node that gets its state from the others must not mix the messages of two origins.
    const origin = mostCommon(all.map((each) => each.origin));
    if (this.options.self === undefined || this.origin !== undefined || origin === undefined) return;
    if (isRestored(origin)) return;
    this.origin = origin;
    this.announce();
  }

  private adopt(value: string): void {
    const origin = originOf(value);
    if (isRestored(origin) && !isRestored(this.origin) && !this.isWaiting && this.options.hasHistory?.())
      return this.options.onForeign({ identity: value, origin });
    this.value = value;
    this.origin = origin;
    this.announce();
  }

  private announce(): void {
    for (const listener of [...this.listeners]) listener();
  }
}

const nameIn = (credentials: Credentials | undefined) => credentials?.identity ?? credentials?.origin;

/** Returns the name that makes up more than half of the known ones, if any. */
function mostCommon(names: readonly (string | undefined)[]): string | undefined {
  const known = names.filter((each) => each !== undefined);
  return known.find((one) => known.filter((each) => each === one).length > known.length / 2);
}
