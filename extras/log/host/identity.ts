/**
 * The identity of a system tells its nodes from those of another one that reach them by mistake. It consists of the
 * system's origin, which is a digest of its initial state or of the backup it was restored from, and a random part.
 * Nodes and clients learn it only from connections that they open to their own list of endpoints, so a mistake in
 * someone else's list cannot affect them.
 *
 * The first node creates the identity of a new system, and until then the others compare only their origins. Restored
 * nodes cannot trust the first node, which may be left over from another restore of the same backup. They exchange no
 * messages until a majority of them has met and one has created the identity.
 */
import { randomBytes } from "node:crypto";
import { setTimeout } from "node:timers";
import type { Address } from "../../internal.ts";

/** How many milliseconds to wait for more nodes before believing a minority of them. */
const PATIENCE = 1000;
/** How many milliseconds a restored node waits before it creates the identity, so that two nodes do not both do so. */
const FOUNDING_DELAY = 300;

/** The prefix of the origin of a system that started from a backup. */
export const RESTORED = "restored-";

const isRestored = (origin: string | undefined) => origin?.startsWith(RESTORED) === true;

const randomName = () => randomBytes(8).toString("hex");

export const newIdentity = (origin: string | undefined): string =>
  `${origin === undefined ? "" : `${origin}_`}${randomName()}`;

/** An identity from an earlier release has only a random part or, after a restore, only an origin. */
export const originOf = (identity: string): string | undefined =>
  /^(.+)_[\da-f]{16}$/.exec(identity)?.[1] ?? (isRestored(identity) ? identity : undefined);

/** What a process presents on a connection. */
export interface Credentials {
  readonly identity: string | undefined;
  readonly origin: string | undefined;
  /**
   * A restored process that has no identity presents a random ticket. The one that creates the identity presents the
   * tickets of those that it has met, which shows them that it is not left over from another restore.
   */
  readonly tickets?: readonly string[];
}

export interface IdentityOptions {
  /** The identity and the origin, if they are known from the journal. */
  readonly value?: string | undefined;
  readonly origin?: string | undefined;
  /** The nodes that have an endpoint. */
  readonly nodes: readonly Address[];
  /** Absent for a client. */
  readonly self?: Address;
  /** Whether this node has acted without an identity. It then cannot join a system that started from a backup. */
  readonly hasHistory?: () => boolean;
  /** Called if most nodes have another identity or origin, or if this node cannot take their identity. */
  readonly onForeign: (theirs: Credentials) => void;
}

export class Identity {
  value: string | undefined;
  origin: string | undefined;
  /** Whether the process began as a restored node without an identity. */
  readonly isRestoring: boolean;
  tickets: readonly string[];
  /** Called once the identity or the origin is known. */
  readonly listeners = new Set<() => void>();
  private readonly options: IdentityOptions;
  private readonly presented = new Map<Address, Credentials>();
  private readonly connected = new Set<Address>();
  /** The nodes that count toward a majority after a restore. The last of an even number is a spare. */
  private readonly founders: readonly Address[];

  constructor(options: IdentityOptions) {
    const { value, origin, nodes } = options;
    this.options = options;
    this.value = value;
    this.origin = value === undefined ? origin : originOf(value);
    this.isRestoring = value === undefined && isRestored(origin);
    this.tickets = this.isRestoring ? [randomName()] : [];
    this.founders = nodes.length % 2 === 0 ? nodes.slice(0, -1) : nodes;
    this.considerFounding();
  }

  /** Returns why a peer belongs to another system, or undefined if it may belong to this one. */
  objectionTo({ identity, origin }: Credentials): string | undefined {
    if (identity !== undefined && this.value !== undefined)
      return identity === this.value ? undefined : `it belongs to the log ${identity}, not to the log ${this.value}`;
    if (this.options.self === undefined || this.origin === undefined || origin === this.origin) return undefined;
    // A node that was not given the backup may still join the restored system.
    if (!isRestored(this.origin))
      return origin === undefined || isRestored(origin) ? undefined : "it was created with another initial state";
    return identity !== undefined || isRestored(origin) ? "it was not restored from the same backup" : undefined;
  }

  /** Returns whether to exchange messages with a peer that raises no objection, or to wait until more is known. */
  admits({ identity, origin }: Credentials): boolean {
    if (identity !== undefined) return this.value !== undefined;
    if (this.options.self === undefined) return true;
    if (this.isRestoring && this.value === undefined) return false;
    return origin === undefined || origin === this.origin || (this.value !== undefined && this.origin === undefined);
  }

  /** Takes note of what the node at an endpoint presents. */
  observe(node: Address, theirs: Credentials): void {
    const { nodes, self, onForeign } = this.options;
    this.presented.set(node, theirs);
    this.connected.add(node);
    const name = nameIn(theirs);
    if (name === undefined) return;
    const agreeing = nodes.filter((each) => nameIn(this.presented.get(each)) === name);
    const isMajority = agreeing.length > nodes.length / 2;
    if (this.objectionTo(theirs) !== undefined) return isMajority ? onForeign(theirs) : undefined;
    if (this.value !== undefined) return;
    if (this.isRestoring) return this.observeAfterRestore(theirs, agreeing);
    // The first node is believed at once, because it creates the identity and may be the only one to know it.
    const isBelieved = isMajority || (self !== undefined && node === nodes[0]);
    if (theirs.identity !== undefined && isBelieved) this.adopt(theirs.identity);
    else setTimeout(() => this.adoptMostCommon(), PATIENCE).unref();
  }

  private observeAfterRestore({ identity, tickets = [] }: Credentials, agreeing: readonly Address[]): void {
    const hasMetThis = this.tickets.some((own) => tickets.includes(own));
    if (identity !== undefined && (hasMetThis || this.hasMostFounders(agreeing))) this.adopt(identity);
    else this.considerFounding();
  }

  /** Takes note that the connection to a node is closed. */
  lose(node: Address): void {
    if (this.connected.delete(node)) this.considerFounding();
  }

  private hasMostFounders(some: readonly Address[]): boolean {
    return this.founders.filter((each) => some.includes(each)).length > this.founders.length / 2;
  }

  private considerFounding(): void {
    if (!this.mayFound()) return;
    setTimeout(() => this.mayFound() && this.found(), FOUNDING_DELAY).unref();
  }

  private found(): void {
    const waiting = this.options.nodes.filter((each) => this.isWaiting(each));
    this.tickets = waiting.flatMap((each) => this.presented.get(each)?.tickets ?? []);
    this.adopt(newIdentity(this.origin));
  }

  /** Returns whether this is the first restored node of a majority that has no identity. */
  private mayFound(): boolean {
    const { self } = this.options;
    if (!this.isRestoring || this.value !== undefined) return false;
    const waiting = this.founders.filter((each) => each === self || this.isWaiting(each));
    const first = waiting.find((each) => each === self || this.presented.get(each)?.origin === this.origin);
    return first === self && this.hasMostFounders(waiting);
  }

  private isWaiting(node: Address): boolean {
    const theirs = this.presented.get(node);
    if (theirs?.origin === undefined || !this.connected.has(node)) return false;
    return theirs.identity === undefined && this.objectionTo(theirs) === undefined;
  }

  private adoptMostCommon(): void {
    if (this.value !== undefined) return;
    const all = [...this.presented.values()].filter((each) => this.objectionTo(each) === undefined);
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
    if (isRestored(origin) && !this.isRestoring && this.options.hasHistory?.())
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
