/**
 * A run on ordinary mutable objects. Nothing is interned or memoised, because a large model hardly ever repeats a
 * state. The reducers run through actors/in-place.ts, and the system itself computes any step that this declines.
 */

import type { Address, Event, Message } from "../../define/event.ts";
import type { MessageFault, NodeFault } from "../../define/event-kinds.ts";
import type { Inbox, Network } from "../../define/network.ts";
import type { Evaluable } from "../../define/property.ts";
import type { Selection } from "../../define/selection.ts";
import {
  type InPlace,
  type Projection,
  type System,
  selecting,
  type Update,
  type Wiring,
  wiringOf,
} from "../../define/system.ts";
import { isRecord } from "../../define/views.ts";
import { startOf } from "../../trace/interpret.ts";
import { sameValue, type Value } from "../../values/value.ts";
import { drawnOutcome } from "../../walk/drawn-outcome.ts";
import { addressesIn } from "../../walk/interned-event.ts";
import { IN_PLACE_PRICE as PRICE } from "../../walk/prices.ts";
import type { Random } from "../../walk/random.ts";
import type { Schedule } from "../../walk/walk.ts";
import type { Counted, Meter } from "../checking/meter.ts";
import { LiveNode } from "./live-node.ts";
import { type End, Monitor } from "./monitor.ts";
import { ObservedValues } from "./observed.ts";
import { inboxOf, Packet } from "./packets.ts";
import { type Snapshot, valueOfPart } from "./snapshot.ts";

/** A timer, an action or a fault of a node. */
export interface OwnEvent {
  readonly event: Extract<Event, { kind: "timeout" | "act" | NodeFault }>;
  readonly actor: number;
  readonly group: number;
  /** The component with the budget that it spends, if any. */
  readonly budget: number | undefined;
  /** As for a packet. */
  ignoredIn: number;
}

/** Returns whether `fire` takes the event. */
function isOwn(event: Event): event is OwnEvent["event"] {
  switch (event.kind) {
    case "timeout":
    case "act":
    case "restart":
    case "destroy":
      return true;
    // Each of these has a method that takes a packet.
    case "deliver":
    case "lose":
    case "duplicate":
      return false;
    // These runs never take the rest: see `canRunInPlace`.
    case "pause":
    case "expire":
    case "resume":
    case "partition":
    case "heal":
    case "reset":
    case "action":
      return false;
  }
}

export interface RunOptions {
  /** The maximum number of steps. */
  readonly depth: number;
  /** Called after every step. Returning true abandons the run. */
  readonly isOver?: (() => boolean) | undefined;
  /** Receives the names of the actions that are taken. */
  readonly exercised?: Set<string>;
  readonly meter?: Meter;
}

/**
 * In-place runs need handlers on a built-in network, without time, connections or unsynced writes. A system may have
 * partitions, but these runs only delay messages instead.
 */
export function canRunInPlace(system: System<unknown>): boolean {
  const { groups, components, initial, inPlace } = system;
  const { inboxes = [] } = wiringOf(system) ?? {};
  const isOrdinary = (value: Value, component: number) => {
    const { definition, internal } = components[component]!;
    if (definition !== undefined) return isRecord(value);
    return internal === undefined || (internal === "cut links" && sameValue(value, []));
  };
  return (
    inboxes.length > 0 &&
    inboxes.every(({ deliveries }) => inPlace?.has(groups[deliveries]!.expand)) &&
    initial.every((values) => values.every(isOrdinary))
  );
}

export class InPlaceRun<State> {
  readonly addresses: readonly Address[];
  readonly network: Network["kind"];
  readonly ownEvents: readonly OwnEvent[];
  readonly monitor: Monitor<State>;
  random!: Random;
  /** The steps so far. If a function of the model has thrown, the last one is the step in which it did. */
  events: Event[] = [];
  /** Each step appends the packets that it sends. Whoever chooses the steps removes them. */
  sent: Packet[] = [];
  /** For each node, a positive number that grows whenever its state changes, and with each run. */
  private readonly versions: number[];
  /** The property that the run seems to violate. */
  violated: Evaluable<State> | undefined;
  isAbandoned = false;
  /** The number of steps in all runs that the system has had to compute. */
  drafts = 0;
  private initial = 0;
  private depth = 0;
  private firstVersion = 0;
  private nodes: readonly LiveNode[] = [];
  /** By component: the snapshot of a node, the packets of an inbox, or the value of anything else. */
  private cells: Value[] = [];
  private cellsBefore: readonly Value[] = [];
  private ownWork = 0;
  private counted: Counted;
  private readonly system: System<State>;
  private readonly options: RunOptions;
  private readonly inboxes: Wiring["inboxes"];
  private readonly reducers: readonly (InPlace | undefined)[];
  private readonly indices: ReadonlyMap<Address, number>;
  private readonly starts: (readonly Value[])[] = [];
  private readonly observed = new ObservedValues();

  /** The system must pass `canRunInPlace`. Its first components are the states of its nodes. */
  constructor(system: System<State>, properties: readonly Evaluable<State>[], options: RunOptions) {
    const { inboxes, ofNodes } = wiringOf(system)!;
    this.system = system;
    this.options = options;
    this.inboxes = inboxes;
    this.network = inboxes[0]!.network;
    this.addresses = addressesIn(system);
    this.indices = new Map(this.addresses.map((address, at) => [address, at]));
    this.versions = inboxes.map(() => 1);
    this.reducers = system.groups.map(({ expand }) => system.inPlace!.get(expand));
    this.monitor = new Monitor(system, properties, this.valueAt);
    this.ownEvents = ofNodes.flatMap(({ events = [] }, group) => {
      const { reads } = system.groups[group]!;
      const budget = reads.find((component) => system.components[component]!.isBudget);
      return events.flatMap(({ event }) =>
        isOwn(event) ? { event, actor: reads[0]!, group, budget, ignoredIn: 0 } : [],
      );
    });
  }

  /** An estimate of the microseconds that all runs have taken. It is the same on any machine. */
  get work(): number {
    return this.ownWork + this.monitor.work + PRICE.interning * this.observed.interned;
  }

  /** Whether the run may take another step. If not, all attempts to take one fail. */
  get isOpen(): boolean {
    return this.violated === undefined && !this.isAbandoned && this.events.length < this.depth;
  }

  get schedule(): Schedule {
    return { initial: this.initial, steps: this.events.map((event) => ({ event, choice: 0 })) };
  }

  /** Returns a component at one end of the last step, or a part of it. */
  readonly valueAt = (end: End, component: number, projection?: Projection): Value => {
    const cell = (end === "after" ? this.cells : this.cellsBefore)[component];
    if (component < this.nodes.length)
      return projection?.field === undefined
        ? (cell as Snapshot).value
        : valueOfPart((cell as Snapshot).part(projection.field));
    if (this.system.components[component]!.inboxOf === undefined) return cell;
    return inboxOf(cell as Packet[], this.network, projection?.messages);
  };

  /** Returns the packets that are in flight to a node, oldest first. */
  packetsTo(actor: number): readonly Packet[] {
    return this.cells[this.inboxes[actor]!.component] as Packet[];
  }

  /** Returns whether an event is known to do nothing in the present state of its node. */
  isIgnored({ actor, ignoredIn }: Packet | OwnEvent): boolean {
    return ignoredIn === this.versions[actor];
  }

  /** Returns whether a node has left its initial state. */
  hasChanged(actor: number): boolean {
    return this.versions[actor] !== this.firstVersion;
  }

  /** Begins a run. `depth` replaces the limit on its steps. */
  start(random: Random, depth = this.options.depth): void {
    this.depth = depth;
    this.random = random;
    this.initial = random.below(this.system.initial.length);
    this.starts[this.initial] ??= startOf(this.system, this.initial);
    const values = this.starts[this.initial]!;
    this.events = [];
    this.sent = [];
    this.counted = undefined;
    this.violated = undefined;
    this.isAbandoned = false;
    this.ownWork += PRICE.start;
    this.firstVersion = Math.max(...this.versions) + 1;
    this.versions.fill(this.firstVersion);
    this.nodes = this.inboxes.map((_, actor) => new LiveNode(values[actor]));
    this.cells = [...values];
    this.cellsBefore = this.cells;
    for (const [actor, { component }] of this.inboxes.entries()) {
      this.cells[actor] = this.nodes[actor]!.committed;
      this.cells[component] = [];
      for (const { from, message } of values[component] as Inbox) this.send(this.indices.get(from)!, actor, message);
    }
    this.monitor.noteNewRun();
    this.violated = this.monitor.findViolated();
  }

  /** Tries a timer, an action or a fault. Like the next three methods, it returns whether that was a step. */
  fire(own: OwnEvent): boolean {
    const { group, budget } = own;
    if ((budget !== undefined && this.cells[budget] === 0) || !this.react(group, own)) return false;
    this.endStep(budget);
    return true;
  }

  /** Tries to deliver a packet that is in flight. On an ordered network, it must be the oldest of its sender. */
  deliver(packet: Packet): boolean {
    if (!this.react(this.inboxes[packet.actor]!.deliveries, packet)) return false;
    this.endStep(undefined);
    return true;
  }

  /** Tries to deliver a packet again. If that is a step, a duplication is inserted before its first delivery. */
  deliverAgain(packet: Packet): boolean {
    const { events } = this;
    const budget = this.budgetAgainst(packet, "duplicate");
    // In an ordered inbox, the copy would have blocked the messages behind it.
    if (budget === undefined || this.network !== "bag" || this.isIgnored(packet)) return false;
    const first = events.findIndex((event) => isDeliveryOf(packet, event));
    if (first < 0 || !this.isOpen) return false;
    events.splice(first, 0, { ...packet.event, kind: "duplicate" });
    this.add(packet);
    if (this.react(this.inboxes[packet.actor]!.deliveries, packet)) {
      this.endStep(budget);
      return true;
    }
    this.remove(packet);
    events.splice(first, 1);
    return false;
  }

  /** Tries to lose a packet that could be delivered. */
  lose(packet: Packet): boolean {
    const budget = this.budgetAgainst(packet, "lose");
    if (budget === undefined || !this.isOpen) return false;
    this.events.push({ ...packet.event, kind: "lose" });
    this.cellsBefore = this.cells.slice();
    this.remove(packet);
    this.endStep(budget);
    return true;
  }

  /** Returns the component of the budget, if it allows the fault. */
  private budgetAgainst({ actor, event }: Packet, kind: MessageFault): number | undefined {
    const fault = this.inboxes[actor]!.faults.find((each) => each.kind === kind);
    if (fault === undefined || fault.types?.includes(event.message.type) === false) return undefined;
    const budget = this.system.groups[fault.group]!.reads[1]!;
    return this.cells[budget] === 0 ? undefined : budget;
  }

  private react(group: number, cause: Packet | OwnEvent): boolean {
    if (!this.isOpen || this.isIgnored(cause)) return false;
    this.events.push(cause.event);
    const isStep = this.reactInPlace(group, cause) ?? this.reactOnDraft(group, cause);
    if (!isStep) this.events.pop();
    cause.ignoredIn = isStep ? 0 : this.versions[cause.actor]!;
    return isStep;
  }

  /** Returns undefined if only the system can compute the step. */
  private reactInPlace(group: number, cause: Packet | OwnEvent): boolean | undefined {
    const { actor, event } = cause;
    const node = this.nodes[actor]!;
    const reducers = this.reducers[group]!;
    const crash = event.kind === "restart" ? reducers.crash : undefined;
    this.ownWork += PRICE.call + PRICE.part * node.committed.size;
    if (crash !== undefined) node.assign(crash.survivorOf(node.committed.value));
    const reacted = crash === undefined ? reducers.react(node, event) : crash.restart(node);
    if (typeof reacted !== "object" || reacted.sent.some(({ to }) => !this.indices.has(to))) {
      node.revert();
      return reacted === "disabled" ? false : undefined;
    }
    const { sent, recorded, resets, consumes } = reacted;
    const hasRequests = crash === undefined && (node.hasSynced || resets.length > 0);
    const changed = node.commit();
    const isNoop = changed.length + sent.length + recorded.length === 0 && !hasRequests;
    if (isNoop && !consumes) return false;
    if (!isNoop) this.options.exercised?.add(reacted.action);
    this.beginStep(actor, changed);
    if (cause instanceof Packet) this.remove(cause);
    for (const { to, message } of sent) this.send(actor, this.indices.get(to)!, message);
    const received = cause instanceof Packet ? cause.event : undefined;
    if (recorded.length > 0 || (reducers.areMessagesObserved && !isNoop))
      for (const [component, update] of reducers.observations({ received, recorded, sent }))
        this.observe(component, update);
    return true;
  }

  private reactOnDraft(group: number, cause: Packet | OwnEvent): boolean {
    const { actor, event } = cause;
    const { reads, expand } = this.system.groups[group]!;
    // A delivery does not depend on the rest of the inbox.
    const values = reads.map((component, at) =>
      at === 1 && cause instanceof Packet ? inboxOf([cause], this.network) : this.valueAt("after", component),
    );
    const effectsOf = (selection?: Selection) => {
      const asked = selecting((each) => each === event || each.kind === "deliver", selection);
      const effects = expand(values, asked);
      this.ownWork += PRICE.draft * Math.max(1, effects.length);
      this.drafts++;
      return effects;
    };
    const [example] = effectsOf({ wanted: "any" });
    if (example === undefined) return false;
    const effectsWith = (seed?: number) => effectsOf(seed === undefined ? undefined : { wanted: { seed } });
    const effect = example.event.chose === undefined ? example : drawnOutcome(this.random, effectsWith);
    const node = this.nodes[actor]!;
    this.events[this.events.length - 1] = effect.event;
    if (effect.action !== null) this.options.exercised?.add(effect.action);
    node.assign(effect.writes.find(([component]) => component === actor)![1]);
    this.beginStep(actor, node.commit());
    for (const [component, update] of effect.updates) {
      const receiver = this.system.components[component]!.inboxOf;
      if (receiver === undefined) this.observe(component, update);
      if (update.takes !== undefined) this.remove(cause as Packet);
      for (const { message } of update.sends ?? []) this.send(actor, this.indices.get(receiver!)!, message);
    }
    return true;
  }

  private beginStep(actor: number, changedFields: readonly string[]): void {
    this.cellsBefore = this.cells.slice();
    this.cells[actor] = this.nodes[actor]!.committed;
    if (changedFields.length > 0) this.versions[actor]!++;
    for (const field of changedFields) this.monitor.noteChange(actor, field);
  }

  private endStep(budget: number | undefined): void {
    if (budget !== undefined) (this.cells[budget] as number)--;
    this.ownWork += PRICE.step;
    this.violated = this.monitor.findViolated();
    this.isAbandoned = this.options.isOver?.() === true;
  }

  private observe(component: number, update: Update): void {
    const old = this.cells[component];
    this.ownWork += PRICE.update;
    this.cells[component] = this.observed.stored(update.apply(old), old);
    this.counted = this.options.meter?.afterUpdate(this.counted, component, update);
    if (this.cells[component] !== old) this.monitor.noteChange(component);
  }

  private send(sender: number, actor: number, message: Message): void {
    const isSame = (other: Packet) => other.sender === sender && sameValue(other.event.message, message);
    const known = this.network === "set" ? this.packetsTo(actor).find(isSame) : undefined;
    const packet = known ?? new Packet(this.addresses, sender, actor, message);
    if (known === undefined) this.add(packet);
    this.sent.push(packet);
  }

  private add(packet: Packet): void {
    const packets = this.packetsTo(packet.actor);
    packet.isInFlight = true;
    this.replaceInboxOf(packet, packets.toSpliced(packets.length, 0, packet));
  }

  private remove(packet: Packet): void {
    if (this.network === "set") return;
    const packets = this.packetsTo(packet.actor);
    packet.isInFlight = false;
    this.replaceInboxOf(packet, packets.toSpliced(packets.indexOf(packet), 1));
  }

  private replaceInboxOf({ actor, event }: Packet, packets: readonly Packet[]): void {
    const { component } = this.inboxes[actor]!;
    this.cells[component] = packets;
    this.monitor.noteChange(component, event.message.type);
  }
}

/** The event of a step that the system has computed is another object, but has the same message. */
function isDeliveryOf({ event: own }: Packet, event: Event): boolean {
  return (
    event.kind === "deliver" && event.message === own.message && event.node === own.node && event.from === own.from
  );
}
