/**
 * Counts the message delays of a fault-free run (ordered-schedule.ts). Each message takes one delay, and steps take
 * no time. Messages that arrive together are delivered in the order they were sent, and a message that a node cannot
 * handle yet waits.
 *
 * A timer takes longer than any message, by an unknown amount. Time is therefore measured as a number of timeouts plus
 * the delays since the last timeout. Durations only decide which timers can fire next.
 */

import { SynodError } from "../../errors.ts";
import type { InFlight } from "../../modelling/actors/actors.ts";
import { type Address, type Event, isSameEvent, type Message, stripOutcome } from "../../modelling/define/event.ts";
import type { NodeFault } from "../../modelling/define/event-kinds.ts";
import type { System } from "../../modelling/define/system.ts";
import { type EnabledTransition, getInitialValues, listEnabledSteps } from "../../modelling/trace/interpret.ts";
import { type MessageCopy, MessageTracker } from "../../modelling/trace/message-tracker.ts";
import type { Value } from "../../modelling/values/value.ts";

/** An enabled step and, for a delivery, the message that it takes out of flight. */
export type CostStep = EnabledTransition & { readonly delivers?: MessageCopy };

/** Returns a test for the steps of an event, whatever their outcome, such as the choices that the handler makes. */
const isOutcomeOf = (wanted: Event) => (step: EnabledTransition) => isSameEvent(stripOutcome(step.event), wanted);

/** The state of a run, with the arrival time of each message in flight. */
export class DelayCounter<State> {
  /** The current state, with one value for each component of the system. */
  values: readonly Value[];
  /** The number of delays since the run began. */
  now = 0;
  /** The time at which the last timer fired. */
  lastTimeout = 0;
  /**
   * The messages sent by the latest step. Before the first step, these are the messages in flight in the initial state.
   */
  sent: readonly MessageCopy[];
  private readonly system: System<State>;
  private readonly isLocal: (sent: InFlight<Message>) => boolean;
  private readonly flights: MessageTracker;
  private readonly arrivals = new Map<MessageCopy, number>();

  /** `isLocal` returns true for messages that are delivered without delay. */
  constructor(system: System<State>, isLocal: (sent: InFlight<Message>) => boolean) {
    const getSenderIndex = ({ from }: MessageCopy) => system.components.findIndex(({ name }) => name === from);
    this.system = system;
    this.isLocal = isLocal;
    this.values = getInitialValues(system, 0);
    this.flights = new MessageTracker(system.components, this.values);
    this.sent = this.flights.all.toSorted((a, b) => getSenderIndex(a) - getSenderIndex(b));
    this.scheduleArrivals();
  }

  take({ event, after, delivers }: CostStep): void {
    if (delivers !== undefined) {
      this.now = Math.max(this.now, this.arrivals.get(delivers) ?? 0);
      this.arrivals.delete(delivers);
    }
    if (event.kind === "timeout") this.lastTimeout = this.now;
    this.values = after;
    this.sent = this.flights.advance(event, after).sent;
    this.scheduleArrivals();
  }

  /** Injects a fault, which loses no writes. Throws SYN006 if the fault is not enabled. */
  injectFault(fault: NodeFault, node: Address): void {
    const faultStep = this.listSteps(fault).find(isOutcomeOf({ kind: fault, node }));
    if (faultStep === undefined)
      throw new SynodError("badDefinition", `${fault} of ${node} is not enabled in the state where counting starts`, {
        hint: "`faults` must allow it, and the node must have state to lose.",
      });
    this.take(faultStep);
  }

  *listDeliveriesByArrival(): Generator<CostStep> {
    const enabled = this.listSteps("deliver");
    for (const [copy] of [...this.arrivals].sort(([, a], [, b]) => a - b)) {
      const event: Event = { kind: "deliver", node: copy.to, from: copy.from, message: copy.message };
      const delivery = enabled.find(isOutcomeOf(event));
      if (delivery !== undefined) yield { ...delivery, delivers: copy };
    }
  }

  listSteps(kind: Event["kind"]): EnabledTransition[] {
    const isWanted = (event: Event) => event.kind === kind;
    return listEnabledSteps(this.system, this.values, isWanted).filter(({ event }) => isWanted(event));
  }

  private scheduleArrivals(): void {
    for (const each of this.sent) this.arrivals.set(each, this.now + (this.isLocal(each) ? 0 : 1));
  }
}
