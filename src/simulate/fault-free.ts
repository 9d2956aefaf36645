/**
 * A fault-free run continues from a given state with no asynchronous events, which is the condition under which Paxos
 * terminates. Some nodes may be permanently stopped, and cut links have healed. The schedule is deterministic
 * (fault-free-schedule.ts), so each state has exactly one fault-free run.
 *
 * The run uses a separate system, whose bounds may be larger than those of the original (more epochs, for example).
 */
import { types } from "node:util";
import { type ActorState, type Observers, type Roles, valuesAt } from "../actors/actors.ts";
import { memoised } from "../base/memo.ts";
import type { Address, Event } from "../define/event.ts";
import { emitWarnings, validateFields } from "../define/fields.ts";
import { shownEvent } from "../define/shown.ts";
import { nodesByComponent, type System, zoneComponentOf } from "../define/system.ts";
import { Tuples } from "../engine/interner.ts";
import { Steps } from "../engine/single-steps.ts";
import { Space } from "../engine/space.ts";
import { SynodError } from "../errors.ts";
import { describeEvent } from "../trace/describe.ts";
import { requireFinished } from "../values/purity/call.ts";
import { FaultFreeSchedule } from "./fault-free-schedule.ts";

/** Options for `faultFreeRuns`, which determine when a fault-free run stops. */
export interface FaultFreeOptions<State, Outcome> {
  /** Called whenever only timers are enabled. Returning a value ends the run. `state` is valid only during the call. */
  readonly until: (state: State) => Outcome | undefined;
  /** The maximum number of timeouts in the run. */
  readonly timeouts: number;
}

/** Returns the outcome of the fault-free run from a state, with the nodes in `without` stopped. */
export interface FaultFreeRun<State, Outcome> {
  (from: State, without?: readonly Address[]): Outcome | undefined;
  /** Returns the steps of the run, one line each, for use as evidence. */
  steps(from: State, without?: readonly Address[]): readonly string[];
}

/** A run that takes more steps than this between two timeouts is assumed not to terminate. */
const MAX_STEPS = 10_000;

/**
 * Returns a function that computes fault-free runs of a system, starting from its own states or from those of a system
 * with the same nodes. Messages already sent by stopped nodes are still delivered, and observers are not updated. A run
 * throws SYN006 if the system never becomes quiescent. A system with `time` is refused with the same code.
 *
 * The system may have larger bounds than the one that is checked, such as more epochs. Paused nodes resume, cut links
 * heal, and `choose` takes its first option in canonical order. A run depends on the entire state, and its cache has no
 * limit, so use it only in small configurations. In a long simulation, the cache grows until `--max-memory` is reached.
 */
export function faultFreeRuns<R extends Roles, O extends Observers, Outcome>(
  system: System<ActorState<R, O>>,
  options: FaultFreeOptions<ActorState<R, O>, Outcome>,
): FaultFreeRun<ActorState<R, O>, Outcome> {
  emitWarnings(validateFields("faultFreeRuns", options, { required: { until: "a function", timeouts: "a number" } }));
  // A run would have to continue from the clocks of a state, which properties cannot read.
  if (zoneComponentOf(system) >= 0)
    throw new SynodError("badDefinition", "faultFreeRuns cannot run a system with `time`", {
      hint: "Pass a system with the same nodes and no `time`. Its runs can start from the states of the timed system.",
    });
  const { until, timeouts } = options;
  const space = new Space(system);
  const steps = new Steps(space);
  const initial = space.idsOf(system.initial[0] ?? []);
  const nodes = nodesByComponent(system);
  /** Keyed by the set of stopped nodes. */
  const survivors = new Map<string, Survivors<Outcome>>();
  /** The current state of the run, and its events if they are being recorded. */
  let ids = initial;
  let events: Event[] | undefined;
  const state = system.state((component, part) => {
    const value = space.domains[component]!.at(ids[component]!);
    return part === undefined ? value : part.of(value);
  });
  const eventOf = (step: number) => steps.eventOf(step).event;

  /** Yields the steps of one kind that are enabled in the current state. */
  function* enabledSteps(kind: Event["kind"], { groups }: Survivors<Outcome>): Generator<number, undefined> {
    for (const group of groups)
      for (const step of steps.enabledIn(group, ids)) if (eventOf(step).kind === kind) yield step;
  }

  const scheduleFor = (among: Survivors<Outcome>) =>
    new FaultFreeSchedule<number>({ enabled: (kind) => enabledSteps(kind, among), eventOf }, timeouts);

  function take(step: number): void {
    events?.push(eventOf(step));
    steps.take(step, ids);
    // Reset observers, budgets and the state of faults, which do not belong to any node.
    for (const [component, node] of nodes.entries()) if (node === undefined) ids[component] = initial[component]!;
  }

  /**
   * Takes deliveries and actions until only timers are enabled, and returns the number of the resulting state. The
   * result is memoized for every intermediate state, because runs from many states converge.
   */
  function runToQuiescence(among: Survivors<Outcome>, schedule: FaultFreeSchedule<number>): number {
    const { met, rests } = among;
    const passed: number[] = [];
    while (passed.length < MAX_STEPS) {
      const number = met.numberOf([...ids]);
      passed.push(number);
      const isKnown = rests[number] !== undefined && events === undefined;
      const step = isKnown ? undefined : schedule.nextDeliveryOrAction();
      if (step === undefined) {
        const rest = rests[number] ?? number;
        for (const each of passed) rests[each] = rest;
        ids.set(met.listOf(rest));
        return rest;
      }
      take(step);
    }
    throw new SynodError("badDefinition", `a fault-free run does not become quiescent within ${MAX_STEPS} steps`, {
      hint: "Some node keeps sending messages or taking actions forever.",
    });
  }

  function fireTimers(among: Survivors<Outcome>, schedule: FaultFreeSchedule<number>): Outcome | undefined {
    for (;;) {
      const outcome = until(state);
      if (types.isPromise(outcome)) requireFinished("`until` of faultFreeRuns", outcome);
      if (outcome !== undefined) return outcome;
      const next = schedule.nextTimeout();
      if (next === undefined) return undefined;
      take(next);
      runToQuiescence(among, schedule);
    }
  }

  /** Starts a run and returns the participating nodes. */
  function begin(from: ActorState<R, O>, without: readonly Address[] = []): Survivors<Outcome> {
    const among = memoised(survivors, without.join(), () => survivorsIn(system, nodes, without));
    ids = Int32Array.from(initial);
    const read = valuesAt(from);
    for (const component of among.components) ids[component] = space.domains[component]!.idOf(read(component));
    return among;
  }

  const run = (from: ActorState<R, O>, without?: readonly Address[]) => {
    const among = begin(from, without);
    const schedule = scheduleFor(among);
    return memoised(among.known, runToQuiescence(among, schedule), () => fireTimers(among, schedule));
  };
  return Object.assign(run, {
    // Memoized runs do not record their events, so execute the run again.
    steps(from: ActorState<R, O>, without?: readonly Address[]) {
      const among = begin(from, without);
      const taken: Event[] = [];
      events = taken;
      const schedule = scheduleFor(among);
      runToQuiescence(among, schedule);
      fireTimers(among, schedule);
      events = undefined;
      return taken.map((event) => describeEvent(shownEvent(event, system.show)));
    },
  });
}

type Survivors<Outcome> = ReturnType<typeof survivorsIn<Outcome>>;

/** Returns the data for the nodes that are still running. */
function survivorsIn<Outcome>(
  { components, groups }: System<unknown>,
  nodes: readonly (string | undefined)[],
  without: readonly Address[],
) {
  const unknown = without.find((each) => !nodes.includes(each));
  if (unknown !== undefined) throw new SynodError("badDefinition", `the stopped node ${unknown} does not exist`);
  const isUp = (component: number) => !(without as readonly unknown[]).includes(nodes[component]);
  const all = [...groups.keys()].filter((group) => groups[group]?.reads.every(isUp));
  const delivers = (group: number) => groups[group]?.reads.some((each) => components[each]?.inboxOf !== undefined);
  return {
    /** The components of these nodes. All others keep their initial values, so they cannot affect the result. */
    components: [...nodes.keys()].filter((component) => nodes[component] !== undefined && isUp(component)),
    /**
     * The step groups of these nodes. Deliveries come first, because nothing else runs while messages are in flight.
     */
    groups: all.sort((a, b) => Number(delivers(b)) - Number(delivers(a))),
    /**
     * `met` numbers the visited states, `rests` maps each to its quiescent state, and `known` maps that to the outcome.
     */
    met: new Tuples(),
    rests: [] as number[],
    known: new Map<number, Outcome | undefined>(),
  };
}
