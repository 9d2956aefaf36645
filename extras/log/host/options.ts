/** The options of a host. */
import { type Address, type AnyNodeDefinition, type Message, SynodError, type Value } from "../../internal.ts";
import type { Gate } from "./gate.ts";
import type { JournalLine } from "./journal.ts";
import { Network, type NetworkOptions } from "./network.ts";
import type { Signature } from "./signature.ts";
import type { Patience } from "./timers.ts";

/** Options for `host`. */
export interface HostOptions extends NetworkOptions {
  /** The address of this node, for example `server 1`. */
  readonly self: Address;
  /** The directory that holds the node's journal. */
  readonly folder: string;
  /**
   * Whether the whole system is starting for the first time. If not, a node without a journal is assumed to have lost
   * its disk, and rejoins as the replacement of a destroyed node (`replace`).
   */
  readonly isFirstStart?: boolean;
  readonly timers?: Readonly<Record<string, Patience>>;
  /**
   * When to send messages of the given types. By default a message is sent once the journal is synced up to its event.
   * Messages that do not depend on unsynced events can be sent `at once`, or `later`, meaning together with other
   * messages or after 10 ms.
   */
  readonly leaves?: Readonly<Record<string, "at once" | "later">>;
  /** The message types accepted from nodes that have no endpoint, such as clients. Defaults to all types. */
  readonly fromOthers?: readonly string[];
  /** Decides which messages the node handles, and when. By default it handles all of them as they arrive. */
  readonly gate?: Gate;
  /**
   * Rewrites a received message before it is journaled and handled. It must leave those of other nodes as they are.
   * `version` is the latest protocol version that all nodes are known to have.
   */
  readonly prepared?: (message: Message, version: number) => Message;
  /**
   * Returns the protocol version that another node needs to understand what is in a journal line. From that line on,
   * this node sends nothing to nodes with an earlier one. It requires `hasIdentity`.
   */
  readonly versionFor?: (line: string) => number;
  /**
   * The size in bytes at which the journal is replaced by a snapshot of the state. By default that happens at 64 MB, or
   * sooner if replaying the journal would take long.
   */
  readonly compactAfter?: number;
  /** Returns a description of the state. A line is logged whenever the description changes. */
  readonly says?: (state: never) => string;
  /** Returns figures derived from the state, to be included in `metrics`. */
  readonly measure?: (state: never) => Readonly<Record<string, number>>;
  /**
   * Whether handlers mutate the state directly, which is many times faster than mutating a draft. The state must then
   * hold only one reference to each Map, Set, array and object they mutate, and handlers must not return a value.
   */
  readonly inPlace?: boolean;
  /** The node as it behaved when an earlier journal format was current, by version. It only replays such journals. */
  readonly earlierVersions?: Readonly<Record<number, AnyNodeDefinition>>;
  /**
   * The message types that commit the node to something, such as votes. With this option, changed code can replay a
   * journal if each event sends as many of them as before. By default all messages must be identical.
   */
  readonly binding?: readonly string[];
  /**
   * The message types that may be very large. They are sent in slices, one at a time, and only to other nodes. Their
   * contents must not be mutated after they are sent.
   */
  readonly large?: Readonly<Record<string, LargeMessage>>;
  /**
   * Whether the system has a random identity, by which its nodes refuse the messages and folders of other systems. The
   * nodes then also confirm each other's first start, so that `isFirstStart` on a lost disk does no harm.
   */
  readonly hasIdentity?: boolean;
  /** Describes the application to callers and new nodes. It requires `hasIdentity`. */
  readonly signature?: Signature;
  /** Returns the nodes that vote in a state. If the journal does not say who has started, they count as started. */
  readonly listMembers?: (state: never) => readonly Address[];
  /** Returns whether a state is worth a backup. That of a node which is still recovering its data is not. */
  readonly isComplete?: (state: never) => boolean;
  /** A timer that fires when the node is closed, if its step is enabled. */
  readonly atClose?: string;
  /**
   * The state with which a restored system starts, in place of `start`. The folder must be empty. `identity` names the
   * source, and must be the same on all nodes.
   */
  readonly restored?: { readonly state: Value; readonly identity: string };
  /**
   * Returns the state of a node with an empty folder. The journal stores it, so later changes to the code cannot alter
   * it. With `hasIdentity`, nodes that return different values for `startsFrom` refuse each other.
   */
  readonly firstState?: (kind: "start" | "replace") => { readonly state: Value; readonly startsFrom?: Value };
  /**
   * Returns what a restore needs from these lines in addition to the state, because a restart resets part of the state.
   * Snapshots and backups store it as `salvaged`, and such a line is passed in again.
   */
  readonly salvage?: (lines: readonly JournalLine[], state: never) => Value | undefined;
}

/** How the receiver of a large message decides whether it is worth the transfer. */
export interface LargeMessage {
  readonly summaryOf: (message: never) => Value;
  readonly isWanted: (state: never, summary: never) => boolean;
}

/** Validates the options and returns the network that they describe. Throws SYN003 or SYN004. */
export function networkIn(options: HostOptions): Network {
  const { self, folder, isFirstStart, compactAfter, timers, measure, leaves, inPlace, fromOthers, ...rest } = options;
  const { says, earlierVersions, binding, large, hasIdentity, isComplete, atClose, restored, ...others } = rest;
  const { firstState, salvage, gate, prepared, versionFor, signature, listMembers, ...ofNetwork } = others;
  const network = new Network(ofNetwork);
  if (!network.has(self))
    throw new SynodError("badParameter", `${self} has no endpoint`, {
      hint: `\`endpoints\` has ${network.addresses.join(", ") || "no nodes"}.`,
    });
  if (typeof folder !== "string" || folder === "") throw new SynodError("badParameter", "`folder` must be a path");
  if (compactAfter !== undefined && !(Number(compactAfter) >= 0))
    throw new SynodError("badParameter", `\`compactAfter\` must be a number of bytes, not ${String(compactAfter)}`);
  // A string from an environment variable would count as true even if it were "false".
  if (typeof isFirstStart === "string" && /^(?:false|no|0)$/i.test(isFirstStart))
    throw new SynodError("badParameter", `\`isFirstStart\` must be true or false, not the string "${isFirstStart}"`);
  return network;
}
