/** Decides what the journal records about each step of a node, and about its state in a snapshot. */
import { detached, type Value } from "../../internal.ts";
import type { Disks } from "./bootstrap.ts";
import { isLargeState } from "./compaction.ts";
import { NEWEST } from "./connection.ts";
import {
  digestOf,
  type HostedEvent,
  type HostedNode,
  isBeginning,
  JOURNAL_FORMAT,
  type Posted,
} from "./hosted-node.ts";
import type { Identity } from "./identity.ts";
import { type JournalLine, textOf } from "./journal.ts";
import type { HostOptions } from "./options.ts";
import type { Peers } from "./peers.ts";
import { bindingIn } from "./replay.ts";
import type { Wire } from "./wire.ts";

interface Parts {
  readonly options: HostOptions;
  readonly node: HostedNode;
  readonly identity: Identity | undefined;
  readonly wire: Wire;
  readonly peers: Peers;
}

/** What follows from the lines that the journal had at the start. */
interface Past {
  readonly hasHistory: boolean;
  readonly mustStoreState: boolean;
  readonly salvaged: Value | undefined;
}

export class Recorder {
  /** Whether the node may have sent a binding message. */
  hasHistory: boolean;
  /** What the journal says about disks, which the identity presents only once it has been synced. */
  disks: Disks | undefined;
  private readonly parts: Parts;
  /** Whether the first step must store the state, because the journal would otherwise depend on the initial state. */
  private readonly mustStoreState: boolean;
  /** See `salvage` in `HostOptions`. */
  private salvaged: Value | undefined;
  /** The identity, or else the origin, that this process has written to the journal. */
  private savedIdentity: string | undefined;

  constructor(parts: Parts, { hasHistory, mustStoreState, salvaged }: Past) {
    this.parts = parts;
    this.hasHistory = hasHistory;
    this.disks = parts.identity?.disks;
    this.mustStoreState = mustStoreState;
    this.salvaged = salvaged;
  }

  /** Returns the text of the line for the step that the node has just taken, which the caller must write. */
  record(event: HostedEvent, sentIn: number | undefined, letters: readonly Posted[]): string {
    const { options, node, identity } = this.parts;
    const binds = options.binding && bindingIn(letters, options.binding);
    if (binds) this.hasHistory = true;
    const known = identity?.value ?? identity?.origin;
    const news = known === this.savedIdentity ? undefined : identity;
    this.savedIdentity = known;
    const sends = digestOf(letters);
    const line = { n: node.count, event, sentIn, sends, binds, identity: news?.value, origin: news?.origin };
    return this.serialized(isBeginning(event) ? { ...line, ...this.fieldsOfBeginning(event) } : line);
  }

  /** Returns a line with a copy of the state, which later steps do not change. */
  snapshot(): JournalLine {
    const { options, node, wire, peers } = this.parts;
    const { count: n, nodes } = node;
    const { value: identity, origin } = this.parts.identity ?? {};
    const salvaged = options.salvage?.([{ n, salvaged: this.salvaged }], node.state as never);
    this.salvaged = salvaged;
    const about = { version: JOURNAL_FORMAT, nodes, renewed: [...peers.renewed], identity, origin, salvaged };
    return {
      n,
      node: options.self,
      state: detached(node.state),
      ...about,
      ...this.fieldsOfJoining(),
      needs: wire.neededVersion,
    };
  }

  /** Raises the protocol version that other nodes need if the line requires it, and marks that line. */
  private serialized(line: JournalLine): string {
    const { options, wire } = this.parts;
    const text = textOf(line);
    const needs = wire.neededVersion < NEWEST ? options.versionFor?.(text) : undefined;
    if (needs === undefined || needs <= wire.neededVersion) return text;
    wire.requireVersion(needs);
    return textOf({ ...line, needs });
  }

  private fieldsOfBeginning({ kind }: HostedEvent): Partial<JournalLine> {
    const { nodes, state } = this.parts.node;
    const fields = { version: JOURNAL_FORMAT, ...this.fieldsOfJoining() };
    if (kind === "start") return { ...fields, nodes, ...(this.mustStoreState && { state }) };
    if (kind === "replace") return { ...fields, nodes, state };
    return isLargeState(state) && !this.mustStoreState ? fields : { ...fields, state };
  }

  private fieldsOfJoining(): Partial<JournalLine> {
    return { disks: this.disks, signatures: this.parts.identity?.signatures };
  }
}
