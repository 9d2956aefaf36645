/** Explains a synchronous run that has missed its deadline, and tries to prove that more time would not help. */
import { memoised } from "../../base/memo.ts";
import { count, plural } from "../../base/numbers.ts";
import { heartbeat } from "../../base/running.ts";
import { type Address, type Event, roleOf } from "../../define/event.ts";
import type { Section } from "../../define/evidence.ts";
import { shownEvent, shownIfPossible } from "../../define/shown.ts";
import { isRecord } from "../../define/views.ts";
import { describeEvent, showValue } from "../../trace/describe.ts";
import type { Value } from "../../values/value.ts";
import { Mailbox } from "../walk/mailbox.ts";
import type { Move } from "../walk/moves.ts";
import { outcomesOf } from "../walk/step.ts";
import type { Continuation } from "./continuation.ts";
import { type Enabled, type Moment, momentsBetween, StateMap } from "./moment.ts";
import type { SynchronousRun } from "./synchronous-run.ts";

/** The limit on the states of a proof. */
const MOST_STATES = 2000;
/** The steps of this many last periods are shown. Every timer that is not reset fires within them. */
const SHOWN_PERIODS = 3;
/** Fields of up to this many characters keep their order. */
const SHORT_FIELD = 30;

export interface Miss<State> {
  readonly continuation: Continuation<State>;
  readonly run: SynchronousRun<State>;
  readonly isGoal: (moment: Moment) => boolean;
  readonly within: number;
  readonly down: readonly Address[];
}

export interface Explained {
  readonly problem: string;
  readonly isStuckForGood: boolean;
  readonly sections: readonly Section[];
}

export function explain<State>(miss: Miss<State>): Explained {
  const { continuation, run, within, down } = miss;
  const { moment, clocks } = run;
  const isStuckForGood = isExhausted(miss);
  const textOf = ({ event }: { readonly event: Event }) =>
    describeEvent(shownEvent(event, continuation.cluster.system.show));
  const own = [...continuation.enabledIn(moment, "act"), ...continuation.enabledIn(moment, "timeout")];
  const unfair = own.filter((each) => !isFair(each)).map(({ move }) => textOf(move));
  const postponed = clocks!.postponed.filter((move) => clocks!.isRunning(move)).map(textOf);
  const notes = [
    ["down", down],
    ["lost", continuation.starts.includes("empty") ? ["all earlier messages, as a set network allows"] : []],
    ["always reset in time", postponed.sort()],
    ["in flight, but ignored", run.isQuiescent ? messageTypesIn(moment) : []],
    ["enabled, but not fair", unfair],
  ] as const;
  const isDead = isStuckForGood && run.isQuiescent && !own.some(isFair);
  const last = isDead ? [] : withBroadcasts(lastSteps(run)).map(textOf);
  const title = isDead
    ? `${moment.depth === 0 ? "" : `after ${plural(moment.depth, "more step")} without faults, `}no fair step is enabled`
    : `without further faults, these steps ${isStuckForGood ? "repeat forever" : "come last"}:`;
  return {
    problem: isStuckForGood
      ? "stuck for good, although the faults are over"
      : `no recovery within ${count(within)} times the longest timeout (the option \`within\` raises this limit)`,
    isStuckForGood,
    sections: [
      { title, lines: last },
      ...notes.flatMap(([note, all]) => (all.length === 0 ? [] : [{ title: `${note}: ${all.join(", ")}`, lines: [] }])),
      { title: "the nodes in the end:", lines: nodeTexts(continuation, moment) },
    ],
  };
}

function messageTypesIn({ cells }: Moment): string[] {
  const types = cells.flatMap((cell) => (cell instanceof Mailbox ? cell.deliverable.map(({ sort }) => sort) : []));
  return [...new Set(types)].sort();
}

const isFair = ({ move }: Enabled) => move.fairness !== undefined;

/**
 * Tries every order of the deliveries, fair actions, choices and timers from the end of the run, except for the timers
 * that were always reset in time. Returns whether that has exhausted the states without reaching the goal or a bound.
 */
export function isExhausted<State>({ continuation, run, isGoal }: Omit<Miss<State>, "within" | "down">): boolean {
  const { postponed } = run.clocks!;
  // Only in the states of its second half has the run shown that those timers are reset in time.
  const shown = new StateMap<boolean>();
  for (const { cells } of momentsBetween(run.periodStarts[run.periodStarts.length >> 1]!, run.moment))
    shown.ensure(cells, () => true);
  const observers = [...continuation.observers];
  const visited = new StateMap<Moment>();
  const moments = [run.moment];
  const visit = (moment: Moment) => {
    const cells = [...moment.cells, ...observers.map((component) => continuation.observerAt(moment, component))];
    if (visited.ensure(cells, () => moment) === moment) moments.push(moment);
  };
  // This is a worklist: the loop appends to the array as it iterates.
  for (const moment of moments) {
    heartbeat();
    if (visited.size > MOST_STATES || isGoal(moment) || continuation.observers.size > observers.length) return false;
    const steps = [...continuation.enabledIn(moment, "deliver")];
    steps.push(...[...continuation.enabledIn(moment, "act")].filter(isFair));
    // If the messages never stop, timers fire among them.
    if (steps.length === 0 || !run.isQuiescent)
      for (const timer of [...continuation.enabledIn(moment, "timeout")].filter(isFair))
        if (!postponed.includes(timer.move) || !shown.ensure(moment.cells, () => false)) steps.push(timer);
    for (const { move, step } of steps)
      for (const outcome of outcomesOf(step)) {
        if (outcome.bound !== undefined) return false;
        visit(continuation.after(moment, { move, step: outcome }));
      }
  }
  return true;
}

/** Returns one step for each timer, action, and type of message on a link, that occurs at the end of a run. */
function lastSteps<State>({ periodStarts, first, moment }: SynchronousRun<State>): Enabled[] {
  const keyOf = ({ sort, sender, actor }: Move) => `${sort} ${sender} ${actor}`;
  const distinct = new Map<string, Enabled>();
  for (const { taken } of momentsBetween(periodStarts.at(-SHOWN_PERIODS) ?? first, moment))
    memoised(distinct, keyOf(taken!.move), () => taken!);
  return [...distinct.values()];
}

/** Joins the deliveries of one message into one event, which names all receivers. It is only good for display. */
function withBroadcasts(steps: readonly Enabled[]): { readonly event: Event }[] {
  const alike = new Map<unknown, Event[]>();
  for (const { move, step } of steps) {
    const isMessage = move.event.kind === "deliver" && step.traced === undefined;
    memoised(alike, isMessage ? move.envelopeAtom : move, () => []).push((step.traced ?? move).event);
  }
  return [...alike.values()].map((events) => {
    const receivers = events.flatMap((event) => ("node" in event ? [event.node] : []));
    return { event: { ...events[0], node: receivers.sort().join(", ") } as Event };
  });
}

/** Describes the nodes that are up and have a state. One that resembles an earlier one lists only its differences. */
function nodeTexts<State>({ cluster, survivors }: Continuation<State>, { cells }: Moment): string[] {
  const nodes = cluster.system.components.flatMap(({ name, definition, show }, component) =>
    definition !== undefined && survivors.isUp[component]
      ? [{ name, fields: fieldTexts(shownIfPossible(cells[component]!.value, show)) }]
      : [],
  );
  return nodes.flatMap(({ name, fields }, at) => {
    if (fields.size === 0) return [];
    const peers = nodes.slice(0, at).filter((each) => roleOf(each.name) === roleOf(name));
    const comparisons = peers.map((peer) => {
      const names = [...new Set([...fields.keys(), ...peer.fields.keys()])];
      const others = names.filter((field) => fields.get(field) !== peer.fields.get(field));
      return others.length === 0 ? `like ${peer.name}` : `like ${peer.name}, but ${listOf(others, fields)}`;
    });
    const [shortest] = [listOf([...fields.keys()], fields), ...comparisons].sort((a, b) => a.length - b.length);
    return `${name}: ${shortest}`;
  });
}

function fieldTexts(state: Value): ReadonlyMap<string, string> {
  const fields = Object.entries(isRecord(state) ? state : { state });
  return new Map(fields.map(([name, value]) => [name, showValue(value)]));
}

/** The long fields come last, because the terminal cuts off the end. */
function listOf(names: readonly string[], fields: ReadonlyMap<string, string>): string {
  const texts = names.map((name) => `${name} ${fields.get(name) ?? showValue(undefined)}`);
  const weightOf = ({ length }: string) => Math.max(length, SHORT_FIELD);
  return texts.sort((a, b) => weightOf(a) - weightOf(b)).join(", ");
}
