/** Turns incoming messages, timers and enabled actions into steps of a node, and passes each step to the outbox. */
import { performance } from "node:perf_hooks";
import { setImmediate } from "node:timers";
import { type AnyNodeDefinition, type Message, roleOf } from "../../internal.ts";
import type { Beginning } from "./beginning.ts";
import type { Letter } from "./caller.ts";
import type { CompactionPolicy } from "./compaction.ts";
import type { FailStop } from "./fail-stop.ts";
import { admissionOf } from "./gate.ts";
import { type HostedEvent, type HostedNode, isBeginning, type Posted } from "./hosted-node.ts";
import type { Identity } from "./identity.ts";
import type { Journal } from "./journal.ts";
import type { HostOptions } from "./options.ts";
import type { Outbox } from "./outbox.ts";
import type { Peers } from "./peers.ts";
import type { Recorder } from "./recorder.ts";
import { replayOwn } from "./recovery.ts";
import type { Timers } from "./timers.ts";
import { isUnsupported } from "./unsupported.ts";
import type { Wire } from "./wire.ts";

interface Parts {
  readonly definition: AnyNodeDefinition;
  readonly options: HostOptions;
  readonly node: HostedNode;
  readonly journal: Journal;
  readonly policy: CompactionPolicy;
  readonly recorder: Recorder;
  readonly outbox: Outbox;
  readonly wire: Wire;
  readonly peers: Peers;
  readonly timers: Timers;
  readonly failStop: FailStop;
  readonly identity: Identity | undefined;
  readonly isClosing: () => boolean;
  readonly log: (what: string) => void;
}

export class Dispatcher {
  private readonly parts: Parts;
  /** The number of the beginning. */
  private first = 0;
  private willProceed = false;
  /** The most recently logged description of the state. */
  private lastStatus = "";

  constructor(parts: Parts) {
    this.parts = parts;
  }

  /** Takes the first step of this process, or the one with which it turns into a replacement. */
  beginWith(kind: Beginning): void {
    const { options, node } = this.parts;
    if (kind !== "restart") node.firstState = options.firstState?.(kind).state;
    // Start above every step number used before the disk loss, so that trace validation cannot confuse them.
    if (kind === "replace") node.count = 1000 * Date.now();
    this.happen({ kind, node: options.self });
    this.first = node.count;
  }

  /** The number of steps since the beginning. */
  get steps(): number {
    return this.parts.node.count - this.first;
  }

  /** Takes a step and returns whether the event had any effect. */
  private happen(event: HostedEvent, sentIn?: number): boolean {
    const { node, policy, recorder, outbox, failStop } = this.parts;
    if (failStop.hasFailed) return false;
    const since = performance.now();
    let letters: readonly Posted[] | undefined;
    try {
      letters = node.take(event);
    } catch (failure) {
      if (isBeginning(event)) throw failure;
      if (isUnsupported(failure)) failStop.fail(failure);
      else this.dropStep(failure);
      return false;
    }
    if (letters === undefined) return false;
    outbox.addStep(event, recorder.record(event, sentIn, letters), letters);
    policy.work += performance.now() - since;
    return true;
  }

  /** Treats a message as lost. The node must survive it no matter how often it is retransmitted. */
  private dropStep(failure: unknown): void {
    const { options, journal, outbox, failStop } = this.parts;
    process.emitWarning(failure as Error);
    const pending = outbox.unwrittenLines();
    if (options.inPlace) failStop.attempt(() => replayOwn(this.parts, [...journal.read(), ...pending]));
  }

  receive(letter: Letter): void {
    const { definition, options, node, journal, wire, peers, timers, failStop, isClosing } = this.parts;
    const { from, message, sentIn } = letter;
    const { endpoints, fromOthers, self, gate } = options;
    if (isClosing() || failStop.hasFailed || !Object.hasOwn(definition.on, message.type)) return;
    if (!Object.hasOwn(endpoints, from)) {
      // A server from another cluster must never count toward a majority in this one.
      const hasRoleOfNodes = node.identity.addressesOf(roleOf(from)).length > 0;
      if (hasRoleOfNodes || fromOthers?.includes(message.type) === false) return;
      // Either guess at the version of the other nodes could be harmful, and the sender retransmits.
      if (options.prepared !== undefined && wire.commonVersion > wire.neededVersion && wire.awaitsGreeting) return;
    } else if (!peers.admit(from, sentIn)) return;
    const admission = journal.isFull ? "skip" : admissionOf(gate, node.state, letter);
    if (typeof admission === "object" && !journal.isStalled)
      wire.send({ from: self, to: from, message: admission.answer, sentIn: node.count });
    const hasActed = admission === "deliver" && this.deliver(letter);
    // A skipped message still shows that its sender is alive.
    timers.notice(message.type, from === self, hasActed);
    // Batch the journal writes for messages that arrive together.
    if (!this.willProceed) setImmediate(() => this.proceed());
    this.willProceed = true;
  }

  private deliver({ from, message, sentIn }: Letter): boolean {
    const { options, outbox, wire } = this.parts;
    const prepared = options.prepared?.(message, wire.commonVersion) ?? message;
    const hasActed = this.happen({ kind: "deliver", node: options.self, from, message: prepared }, sentIn);
    outbox.writeIfFull();
    return hasActed;
  }

  private deliverReleased(): void {
    const { options, node, journal } = this.parts;
    while (!journal.isFull) {
      const letter = options.gate?.release(node.state as never);
      if (letter === undefined) return;
      this.deliver(letter);
    }
  }

  /** Returns whether the node accepts the offer of a large message. */
  wants({ message }: Letter): boolean {
    const { options, node } = this.parts;
    const { large = {} } = options;
    const { type, summary } = message as Message & { readonly summary: never };
    return Object.hasOwn(large, type) && Boolean(large[type]?.isWanted(node.state as never, summary));
  }

  fire(timer: string): void {
    const { definition, options, node } = this.parts;
    if (node.isEnabled(definition.timers?.[timer])) this.happen({ kind: "timeout", node: options.self, timer });
    this.proceed();
  }

  /** Takes the enabled actions, starts and stops timers, and writes the journal. */
  proceed(): void {
    const { definition, options, node, outbox, timers, failStop, identity, isClosing, log } = this.parts;
    this.willProceed = false;
    if (isClosing() || failStop.hasFailed || identity?.isWaiting) return outbox.write();
    this.deliverReleased();
    const taken = Object.entries(definition.actions ?? {}).filter(
      ([action, step]) => node.isEnabled(step) && this.happen({ kind: "act", node: options.self, action }),
    );
    if (failStop.hasFailed) return;
    // The actions may still be enabled.
    if (taken.length > 0) setImmediate(() => !isClosing() && this.proceed());
    timers.update((name) => node.isEnabled(definition.timers?.[name]));
    const status = options.says?.(node.state as never) ?? this.lastStatus;
    const isNews = status !== this.lastStatus;
    this.lastStatus = status;
    // Sync, because an operator may act on the new status, for example by replacing the next disk.
    outbox.write(isNews);
    if (isNews) log(status);
  }
}
