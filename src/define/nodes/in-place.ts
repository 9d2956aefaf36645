/**
 * Runs a node's reducers on a mutable object, for random runs. The audit of plain data (purity/plain-audit.ts) reports
 * a reducer that behaves differently there than on a draft. Everything unusual is left to reaction.ts, which is the
 * definition of a step and reports the errors.
 */
import type { Address, Event, Message } from "../event.ts";
import { callUserCode } from "../purity/call.ts";
import { EXCHANGED, type Exchanging } from "../purity/returned.ts";
import type { InPlace, MutableState, Reacted } from "../system.ts";
import type { Value } from "../value.ts";
import type { Sent } from "./environment.ts";
import type { Delivery, Environment, Peers } from "./node.ts";
import type { NodeSteps, Surroundings } from "./node-steps.ts";
import { handlesAtOnce, MOST_AT_ONCE } from "./reaction.ts";

/** Abandons a reducer that has done something unusual. */
const UNUSUAL = new Error("the step must be computed on a draft");

/** Returns the fast way to compute a node's steps of some kinds. */
export function inPlace(steps: NodeSteps, kinds: readonly Event["kind"][], shared: Surroundings): InPlace {
  const { role, definition, identity } = steps.node;
  const { address, index, addressesOf } = identity;
  const own = kinds.flatMap((kind) => steps.ownSteps.filter(({ event }) => event.kind === kind));

  function reacted(state: MutableState, event: Event): Reacted | "disabled" {
    const { self, keep } = state;
    const sent: Sent[] = [];
    const toSelf: Message[] = [];
    const recorded: Value[] = [];
    let isCutOff = false;
    let isUnusual = false;
    // The flag survives a reducer that catches the exception.
    const abandon = (): never => {
      isUnusual = true;
      throw UNUSUAL;
    };
    const heard = event.kind === "deliver" ? event.message : undefined;
    const exchanged = () => [heard, ...toSelf, ...sent.map(({ message }) => message), ...recorded];
    const send = (to: Address, message: Message) => {
      if (to === address && handlesAtOnce(definition, message)) toSelf.push(keep(message));
      else sent.push({ to, message: keep(message) });
    };
    const contextFor = (from: Address): Delivery & Environment & Peers & Exchanging => ({
      [EXCHANGED]: exchanged,
      from,
      self: address,
      index,
      send,
      broadcast(role, given) {
        const message = keep(given);
        for (const to of addressesOf(role)) if (to !== address) sent.push({ to, message });
      },
      peers: (role) => addressesOf(role).filter((each) => each !== address),
      multicast(addresses, message) {
        for (const to of addresses) send(to, message);
      },
      record: (event) => void recorded.push(keep(event)),
      reached() {
        isCutOff = true;
      },
      warn() {
        isUnusual = true;
      },
      choose: abandon,
      sync: abandon,
      resetTimer: abandon,
      expired: abandon,
    });
    const run = (what: string, reducer: () => unknown) => {
      const returned = callUserCode(what, reducer);
      // Any other object may be a new state.
      if (typeof returned === "object" && returned !== null && returned !== self) throw UNUSUAL;
    };
    const deliver = (from: Address, message: Message) => {
      const what = `${address}: ${message.type} from ${from}`;
      run(what, () => definition.on[message.type]?.(self, message, contextFor(from)));
      return shared.nameOf(role, "message", message.type);
    };

    let action: string;
    if (event.kind === "deliver") action = deliver(event.from, event.message);
    else {
      const step = own.find((each) => each.event === event);
      if (step === undefined) throw UNUSUAL;
      const { enabled, run: reducer } = step.definition;
      const what = `${address}: ${step.event.kind === "act" ? step.event.action : step.event.timer}`;
      if (enabled !== undefined && !state.guard(() => callUserCode(`${what}: enabled`, () => enabled(self, index))))
        return "disabled";
      run(what, () => reducer(self, contextFor(address)));
      action = step.action;
    }
    const within: string[] = [];
    // This is a worklist: the handlers append to the array as it is iterated.
    for (const message of toSelf) {
      state.detach();
      if (within.push(deliver(address, message)) > MOST_AT_ONCE) throw UNUSUAL;
    }
    if (isUnusual) throw UNUSUAL;
    const consumes = event.kind === "deliver" && shared.network.noop === "consume";
    return isCutOff ? "disabled" : { action, within, sent, recorded, consumes };
  }

  return {
    events: [
      ...own.map(({ event }) => event),
      ...Object.values(steps.faults).filter(({ kind }) => kinds.includes(kind)),
    ],
    observations: (recorded) => steps.observations(recorded),
    react(state, event) {
      try {
        return reacted(state, event);
      } catch {
        return undefined;
      }
    },
  };
}
