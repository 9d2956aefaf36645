/**
 * `replicatedStateMachine`: assembles the observers and the properties of a replicated state machine. Each guarantee is
 * stated and checked in the file with its name.
 *
 * An observer folds the facts that the nodes record into a history, and each guarantee is an invariant over that. Each
 * also has a witness, without which it would hold vacuously.
 */
import type { Crash } from "synod";
import { type Property, type RecordedEvent, sometimes } from "synod";
import { type AnyFact, needsQuorum, parseFact } from "../state-machine/facts.ts";
import { buildSlotGrid } from "../state-machine/grid.ts";
import type { MachineHistory } from "../state-machine/history.ts";
import { getHistory, getRequests, type MachineObservers, type ObservedMachine } from "../state-machine/observed.ts";
import {
  GUARANTEES,
  type Guarantee,
  type MachineSettings,
  resolveSettings,
  type SafetyOptions,
} from "../state-machine/options.ts";
import { requestObserver } from "../state-machine/requests.ts";
import { type ChangingRoundTrips, defineRoundTripLemma, type RoundTrips } from "../state-machine/round-trips.ts";
import { SequentialMachine } from "../state-machine/sequential.ts";
import { defineAgreement } from "./agreement.ts";
import { clearUnrestored, markUnrestored } from "./catch-up.ts";
import { ANSWER_WITNESS, defineExactlyOnce, defineExactlyOnceAtTheEnd } from "./exactly-once.ts";
import { defineGcSafety } from "./gc-safety.ts";
import type { GuaranteeCheck, GuaranteeContext, GuaranteeWitness } from "./guarantee.ts";
import { defineInOrderExecution } from "./in-order-execution.ts";
import { defineIntegrity } from "./integrity.ts";
import { applyCrash, applyFact, createHistory } from "./rules.ts";
import { defineTermination, type Termination } from "./termination.ts";

export type { Fact, SlotContent, StorageFact } from "../state-machine/facts.ts";
export type { MachineHistory } from "../state-machine/history.ts";
export type { MachineObservers, ObservedMachine } from "../state-machine/observed.ts";
export type { Guarantee } from "../state-machine/options.ts";
export { requestList, type SequentialProgram } from "../state-machine/sequential.ts";
export type { Termination } from "./termination.ts";

/** Options for `replicatedStateMachine`. */
export interface StateMachineOptions<State = unknown, Command = never> extends SafetyOptions<State, Command> {
  /**
   * Adds the property `termination`: every submitted request is answered, unless it is only ever refused. Its goal is
   * that no request is outstanding, so the clients must not submit forever.
   */
  readonly termination?: Termination | false;
  /**
   * Adds the lemma `answers-follow-a-round-trip`: chains of messages lead from the submission of a request, through
   * `quorum` nodes of the role `of`, to its first answer. A leader counts as one of them. A read that could be stale
   * breaks it even without a rival leader or a concurrent write. Give the smallest quorum that any request needs,
   * even after members have been removed. Leases break it by design. It suits random runs and very small searches,
   * since it multiplies the states.
   */
  readonly roundTrips?: RoundTrips | false;
}

/** What `replicatedStateMachine` adds to a model. */
export interface StateMachineChecks {
  /** For `actorSystem`. */
  readonly observers: MachineObservers;
  /** The guarantees, and a witness for each. */
  readonly properties: readonly Property<ObservedMachine>[];
}

const DEFINITIONS: Readonly<Record<Guarantee, (context: GuaranteeContext) => GuaranteeCheck>> = {
  agreement: defineAgreement,
  integrity: defineIntegrity,
  "in-order-execution": defineInOrderExecution,
  "exactly-once": defineExactlyOnce,
  "gc-safety": defineGcSafety,
};

/**
 * Returns an observer and the properties that check agreement, integrity, in-order execution, exactly-once replies and
 * GC safety, and termination on request. The nodes record a `Fact` whenever a request or a slot makes progress.
 *
 * @example
 * const { observers, properties } = replicatedStateMachine({ without: ["gc-safety"] });
 * return { system: actorSystem({ nodes, network, observers }), properties };
 */
export function replicatedStateMachine<State, Command = string>(
  options?: StateMachineOptions<State, Command>,
): StateMachineChecks;
export function replicatedStateMachine<State, Command = string>(
  options: StateMachineOptions<State, Command> = {},
  ...others: readonly unknown[]
): StateMachineChecks {
  return buildStateMachineChecks(options, resolveSettings(options, others));
}

/** Builds the observers and the properties from validated settings. */
export function buildStateMachineChecks(
  options: Pick<StateMachineOptions, "termination"> & { readonly roundTrips?: RoundTrips | ChangingRoundTrips | false },
  settings: MachineSettings,
): StateMachineChecks {
  const initial = createHistory(settings);
  const warnings = new Set<string>();
  const context: GuaranteeContext = {
    settings,
    machine: new SequentialMachine(settings.program, settings.firstSlot),
    warnings,
    mayBeEmpty: Object.keys(initial).map((field) => `observed.stateMachine.${field}`),
  };
  const observe = (history: MachineHistory, event: unknown, node: string) => {
    const fact = parseFact(event, node, settings);
    if (fact === undefined && needsQuorum(event)) warnings.add(IGNORED_STORAGE_WARNING);
    if (fact?.type === "discarded" && settings.without.includes("gc-safety")) warnings.add(UNCHECKED_DISCARD_WARNING);
    return fact === undefined ? history : applyFact(clearUnrestored(history, fact, node), fact, node, context);
  };
  const checked = GUARANTEES.filter((name) => !settings.without.includes(name));
  const checks = checked.map((guarantee) => ({ guarantee, ...DEFINITIONS[guarantee](context) }));
  const hasLateReplies = settings.lateDecisions && checked.includes("exactly-once");
  const tabulate = (history: MachineHistory, events: readonly RecordedEvent<AnyFact>[]) => {
    const wrongCells = checks.map(({ guarantee, findBreach }) => ({ guarantee, ...findBreach(history) }));
    return buildSlotGrid(events, wrongCells, settings);
  };
  const { termination = false, roundTrips = false } = options;
  const lemma = roundTrips === false ? undefined : defineRoundTripLemma(roundTrips);
  const catchUp = typeof termination === "object" ? termination?.catchUp : undefined;
  const observeCrash = (before: MachineHistory, crash: Crash, node: string) => {
    const history = applyCrash(before, crash, node, settings);
    const mustCatchUp = node.replace(/ \d+$/, "") === catchUp;
    return mustCatchUp ? markUnrestored(history, crash, node, context) : history;
  };
  const observers = {
    stateMachine: {
      initial,
      observe,
      hidden: true,
      tabulate,
      measure,
      ...((settings.quorum > 0 || catchUp !== undefined) && { observeCrash }),
    },
    ...(termination && { stateMachineRequests: requestObserver }),
    ...(lemma && { stateMachineChains: lemma.observer }),
  };
  return {
    observers,
    properties: [
      ...checks.map((check) => toGuaranteeProperty(check, context)),
      ...(hasLateReplies ? [defineExactlyOnceAtTheEnd(context)] : []),
      ...(lemma ? [{ ...lemma.invariant, role: "auxiliary" as const }] : []),
      ...(termination === false ? [] : defineTermination(termination, settings, observers)),
      ...checks.flatMap(({ guarantee, witness }) =>
        witness.isOutOfReach ? [] : [defineWitness(guarantee, witness, settings)],
      ),
      ...(termination && !checked.includes("exactly-once") ? [defineTerminationWitness(settings)] : []),
      ...(lemma && !termination && !checked.includes("exactly-once") ? [lemma.witness] : []),
      ...(settings.reads ? [defineReadWitness(settings)] : []),
    ],
  };
}

/**
 * Returns what a fact adds to the statistics of a run. The event is not validated, since it may be meant for another
 * observer, or be translated by a wrapper of `observe`.
 */
function measure(fact: AnyFact | undefined) {
  if (fact?.type === "answered" && typeof fact.id === "string") return { "answered requests": fact.id };
  return fact?.type === "decided" && Number.isInteger(fact.slot) ? { "highest slot": fact.slot } : undefined;
}

const IGNORED_STORAGE_WARNING =
  "replicatedStateMachine ignores `stored` and `truncated` without the option `quorum` [ignored-storage]";
const UNCHECKED_DISCARD_WARNING =
  "a node records `discarded`, but nothing checks that a snapshot covers those slots; " +
  "remove gc-safety from `without` [unchecked-property: gc-safety]";

function toGuaranteeProperty(
  { invariant, shows, witness }: GuaranteeCheck,
  { settings, warnings }: GuaranteeContext,
): Property<ObservedMachine> {
  return {
    ...invariant,
    role: "guarantee",
    noticed: warnings,
    turnedOff: settings.without,
    ...(witness.isOutOfReach && { isOutOfReach: true }),
    shows: [...new Set(shows)],
  };
}

/** Returns advice on how to get an answer recorded. Synod's own client records one only if it is sent a reply. */
const chooseAnswerAdvice = ({ isClientSupplied }: MachineSettings, forOwnClient: string) =>
  isClientSupplied ? "send the client a `reply` with the same `id`" : forOwnClient;

function defineReadWitness(settings: MachineSettings): Property<ObservedMachine> {
  const advice = chooseAnswerAdvice(settings, "record `submitted` with readOnly: true, and then `answered`");
  const about = `Otherwise no read is checked: ${advice}.`;
  return sometimes("a-read-is-answered", (state) => getHistory(state).reads?.hasAnswered === true, { about });
}

/** Returns the witness of termination, which is needed only if that of exactly-once is left out. */
function defineTerminationWitness(settings: MachineSettings): Property<ObservedMachine> {
  const about = `Otherwise termination is vacuous: ${chooseAnswerAdvice(settings, "record `submitted` and `answered`")}.`;
  return sometimes(ANSWER_WITNESS, (state) => getRequests(state).answered.size > 0, { about });
}

function defineWitness(
  guarantee: Guarantee,
  witness: GuaranteeWitness,
  settings: MachineSettings,
): Property<ObservedMachine> {
  const { name, needs, isReached } = witness;
  const recording = `record \`${needs}\``;
  const advice = needs === "answered" ? chooseAnswerAdvice(settings, recording) : recording;
  const about = `Otherwise ${guarantee} is vacuous: ${advice}, or pass without: ["${guarantee}"].`;
  return sometimes(name, (state) => isReached(getHistory(state)), { about });
}
