/**
 * The identity of a system tells its nodes from those of another one that reach them by mistake. The first node creates
 * it. Other nodes and clients learn it only from connections that they open to their own list of endpoints, so a
 * mistake in someone else's list cannot affect them.
 */
import { setTimeout } from "node:timers";
import type { Address } from "../../../src/internal.ts";

/** How many milliseconds to wait for more nodes before believing a minority of them. */
const PATIENCE = 1000;

/** The prefix of the identity of a system that started from a backup. */
export const RESTORED = "restored-";

export interface IdentityOptions {
  /** The identity, if it is known from the journal. */
  readonly value?: string | undefined;
  /** The number of nodes that have an endpoint. */
  readonly nodes: number;
  /** The node that is believed at once, because it creates the identity and may be the only one to know it. */
  readonly founder?: Address | undefined;
  /** Whether this node has acted without an identity. It then cannot join a system that started from a backup. */
  readonly hasHistory?: () => boolean;
  /** Called if most nodes have another identity, or if this node cannot take theirs. */
  readonly onForeign: (theirs: string) => void;
}

export class Identity {
  value: string | undefined;
  /** Called once the identity is known. */
  readonly listeners = new Set<() => void>();
  private readonly options: IdentityOptions;
  private readonly presented = new Map<Address, string>();

  constructor(options: IdentityOptions) {
    this.options = options;
    this.value = options.value;
  }

  /** Takes note of the identity that the node at an endpoint presents. */
  observe(node: Address, theirs: string): void {
    const { nodes, founder, onForeign } = this.options;
    this.presented.set(node, theirs);
    const agreeing = [...this.presented.values()].filter((each) => each === theirs).length;
    if (this.value !== undefined) {
      if (theirs !== this.value && agreeing > nodes / 2) onForeign(theirs);
    } else if (node === founder || agreeing > nodes / 2) this.adopt(theirs);
    else setTimeout(() => this.adoptMostCommon(), PATIENCE).unref();
  }

  private adoptMostCommon(): void {
    const all = [...this.presented.values()];
    const most = all.find((one) => all.filter((each) => each === one).length > all.length / 2);
    if (this.value === undefined && most !== undefined) this.adopt(most);
  }

  private adopt(value: string): void {
    if (value.startsWith(RESTORED) && this.options.hasHistory?.()) return this.options.onForeign(value);
    this.value = value;
    for (const listener of [...this.listeners]) listener();
  }
}
