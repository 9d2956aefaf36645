/**
 * Executes a node outside the model checker. A host uses it to take steps, and trace validation to replay them. The
 * same events always produce the same states and messages.
 */
import { crc32 } from "node:zlib";
import {
  type Address,
  type AnyNodeDefinition,
  computeInitialState,
  computeStateAfterCrash,
  createDeliveryStimulus,
  createLifecycleStimulus,
  findSpontaneousStep,
  type Message,
  type NodeIdentity,
  type NodeReaction,
  parseNodeIndex,
  reactInFull,
  roleOf,
  type Stimulus,
  toJson,
  type Value,
} from "../../internal.ts";
import type { Letter } from "./caller.ts";
import { IDENTIFIED } from "./connection.ts";
import { reactInPlace } from "./in-place.ts";
import { ANY_ANSWERS, requireHostable, requireNoRequests } from "./unsupported.ts";

/**
 * The format in which journals are written. It must also be incremented when a node shipped with this package handles
 * an event differently, because a journal is replayed by the rules that wrote it. Peers do not see this number.
 */
export const JOURNAL_FORMAT = 6;

/** A system whose nodes run as hosts. `synod follow` accepts a module that exports one. */
export interface HostedSystem {
  /** The name of the model. */
  readonly name: string;
  /**
   * Returns the definition of the node at `self`, given the addresses of all nodes. `version` is the format version of
   * the journal lines to replay, and defaults to the newest.
   */
  nodeOf(self: Address, all: readonly Address[], version?: number): AnyNodeDefinition;
  /** See `inPlace` in `HostOptions`. */
  readonly inPlace?: boolean;
  /** The keys of `large` in `HostOptions`. */
  readonly large?: readonly string[];
  /** See `binding` in `HostOptions`. */
  readonly binding?: readonly string[];
}

/** A step of a node, as recorded in the journal. */
export type HostedEvent =
  | { readonly kind: "start" | "restart" | "replace"; readonly node: Address }
  | { readonly kind: "deliver"; readonly node: Address; readonly from: Address; readonly message: Message }
  | { readonly kind: "timeout"; readonly node: Address; readonly timer: string }
  | { readonly kind: "act"; readonly node: Address; readonly action: string };

/** A serialized outgoing message. */
export interface Posted {
  readonly to: Address;
  readonly type: string;
  /** For a large message, this has only the type, because most such messages are never transferred. */
  readonly text: string;
  readonly large?: Letter;
}

/**
 * How many step numbers a restart skips. A power failure may erase steps whose messages were already sent, and their
 * numbers must not be reused.
 */
const LOST = 1e6;

/**
 * A lower bound for step numbers on a replacement disk. Numbering there starts at the current time in microseconds,
 * which exceeds all earlier step numbers.
 */
export const RENEWED = 1e15;

export class HostedNode {
  state: Value;
  /** The number of the last step. */
  count = 0;
  /** These two are replaced while lines of an earlier format version are replayed. */
  definition: AnyNodeDefinition;
  version = JOURNAL_FORMAT;
  /** The state before a start or replacement, in place of the definition's initial state. */
  firstState: Value | undefined;
  readonly identity: NodeIdentity;
  /** The addresses of all nodes with an endpoint. */
  readonly nodes: readonly Address[];
  private readonly initial: Value;
  private readonly inPlace: boolean;
  private readonly large: readonly string[];

  /** With `inPlace`, steps mutate the state directly (see in-place.ts). Throws SYN006 for an unsupported node. */
  constructor(
    definition: AnyNodeDefinition,
    self: Address,
    nodes: readonly Address[],
    inPlace = false,
    large: readonly string[] = [],
  ) {
    requireHostable(definition, self);
    const index = parseNodeIndex(self);
    this.nodes = nodes;
    const all = [...nodes].sort((a, b) => parseNodeIndex(a) - parseNodeIndex(b));
    this.definition = definition;
    this.identity = { address: self, index, addressesOf: (role) => all.filter((each) => roleOf(each) === role) };
    this.state = this.initial = computeInitialState(definition, self, index);
    this.inPlace = inPlace;
    this.large = large;
  }

  /** Switches to the definition that wrote the lines of a format version. */
  behaveAs(definition: AnyNodeDefinition, version: number): void {
    this.definition = definition;
    this.version = version;
  }

  isEnabled(step: NonNullable<AnyNodeDefinition["timers"]>[string] | undefined): boolean {
    return step !== undefined && Boolean(step.enabled === undefined || step.enabled(this.state, this.identity.index));
  }

  /** Takes a step and returns the messages it sends, or undefined if the event has no effect. */
  take(event: HostedEvent): readonly Posted[] | undefined {
    const { local, sent, reached, isNoop } = this.reactionTo(event);
    // If the handler reaches a model bound, the step is not taken.
    if ((isNoop || reached.length > 0) && !isBeginning(event)) return undefined;
    this.state = local;
    this.count += event.kind === "restart" ? LOST : 1;
    const from = this.identity.address;
    const write = writerOf(from, this.count);
    return sent.map(({ to, message }) => {
      const { type } = message;
      if (this.version < IDENTIFIED || !this.large.includes(type)) return { to, type, text: write(to, message) };
      return { to, type, text: write(to, { type }), large: { from, sentIn: this.count, message, to } };
    });
  }

  private reactionTo(event: HostedEvent): Pick<NodeReaction, "local" | "sent" | "reached" | "isNoop"> {
    const { definition, identity, state, inPlace } = this;
    const react = (before: Value, stimulus: Stimulus) => {
      if (inPlace) return { local: before, sent: reactInPlace(this, before, stimulus), reached: [], isNoop: false };
      const reaction = reactInFull(this, before, stimulus, undefined, ANY_ANSWERS);
      requireNoRequests(stimulus.what, reaction.requests);
      return reaction;
    };
    if (event.kind === "deliver") return react(state, createDeliveryStimulus(event.node, definition, event));
    if (event.kind === "timeout" || event.kind === "act") {
      const run: Stimulus["run"] = (draft, context) => findSpontaneousStep(definition, event)?.run(draft, context);
      return react(state, { what: `${event.node}: ${event.kind === "act" ? event.action : event.timer}`, run });
    }
    const initial = inPlace ? definition.initial(identity.index) : this.initial;
    const before =
      event.kind === "restart" ? computeStateAfterCrash(initial, state, definition) : (this.firstState ?? initial);
    return react(before, createLifecycleStimulus(event.node, definition, event.kind, this.initial));
  }
}

/** Returns whether step `n` was lost in a power failure, given the step numbers of the node's restarts. */
export const isLost = (n: number, restarts: readonly number[]): boolean =>
  restarts.some((restart) => n < restart && n > restart - LOST);

export const isBeginning = ({ kind }: HostedEvent): boolean =>
  kind === "start" || kind === "restart" || kind === "replace";

/** Returns a serializer for the messages of one event. A message with several recipients is serialized once. */
export function writerOf(from: Address, sentIn: number): (to: Address, message: Message) => string {
  let last: { readonly message: Message; readonly text: string } | undefined;
  return (to, message) => {
    if (last?.message !== message)
      last = { message, text: `{"from":"${from}","sentIn":${sentIn},"message":${toJson(message)},"to":` };
    return `${last.text}${JSON.stringify(to)}}`;
  };
}

export function digestOf(letters: readonly Posted[]): number {
  return letters.reduce((sum, { text }) => crc32(text, sum), 0);
}
