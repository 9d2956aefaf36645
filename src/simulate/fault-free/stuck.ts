/** Explains a synchronous run that has missed its goal. */
import { memoised } from "../../base/memo.ts";
import { count } from "../../base/numbers.ts";
import { type Address, type Event, roleOf } from "../../define/event.ts";
import type { Section } from "../../define/evidence.ts";
import { shownEvent, shownIfPossible } from "../../define/shown.ts";
import { isRecord } from "../../define/views.ts";
import { describeEvent, showValue } from "../../trace/describe.ts";
import type { Value } from "../../values/value.ts";
import { Mailbox } from "../walk/mailbox.ts";
import type { Continuation } from "./continuation.ts";
import { type Enabled, type Moment, momentsBetween } from "./moment.ts";
import { isFair, prospectOf } from "./prospect.ts";
import { stemOf } from "./stem.ts";
import type { SynchronousRun } from "./synchronous-run.ts";

/** The steps of this many last periods are shown. Every timer that is not reset fires within them. */
const SHOWN_PERIODS = 3;
/** Fields of up to this many characters keep their order. */
const SHORT_FIELD = 30;

export interface MissedRun<State> {
  readonly run: SynchronousRun<State>;
  readonly isGoal: (moment: Moment) => boolean;
  readonly within: number;
  readonly down: readonly Address[];
  readonly isUndecided: boolean;
}

export interface Explained {
  readonly problem: string;
  readonly isStuckForGood: boolean;
  readonly stem: Section | undefined;
  readonly sections: readonly Section[];
}

export function explain<State>(miss: MissedRun<State>): Explained {
  const { run, isGoal, down, isUndecided } = miss;
  const { continuation, moment, clocks } = run;
  const isStuckForGood = !isUndecided && prospectOf(run, isGoal) === "stuck for good";
  const textOf = ({ event }: { readonly event: Event }) =>
    describeEvent(shownEvent(event, continuation.cluster.system.show));
  const own = [...continuation.enabledIn(moment, "act"), ...continuation.enabledIn(moment, "timeout")];
  const unfair = own.filter((each) => !isFair(each)).map(({ move }) => textOf(move));
  const postponed = clocks!.postponed.filter((move) => clocks!.isRunning(move)).map(textOf);
  const notes = [
    [
      "lost",
      continuation.starts.includes("empty") ? ["all earlier messages, as `inFlight` or a set network allows"] : [],
    ],
    ["always reset in time", postponed.sort()],
    ["in flight, but ignored", run.isQuiescent ? messageTypesIn(run) : []],
    ["enabled, but not fair", unfair],
  ] as const;
  const isDead = isStuckForGood && run.isQuiescent && !own.some(isFair);
  const loopStart = isDead ? moment : (run.periodStarts.at(-SHOWN_PERIODS) ?? run.first);
  const loop = momentsBetween(loopStart, moment);
  const last = withBroadcasts(distinctSteps(loop)).map(textOf);
  const title = isDead
    ? "no fair step is enabled"
    : `without further faults, these steps ${isStuckForGood ? "repeat forever" : "come last"}:`;
  const problem = isStuckForGood ? "stuck for good, although the faults are over" : problemOf(miss);
  return {
    problem: down.length === 0 ? problem : `with ${down.join(" and ")} down, ${problem}`,
    isStuckForGood,
    stem: stemOf(momentsBetween(continuation.start, loopStart), loop, textOf),
    sections: [
      ...(isUndecided && last.length === 0 ? [] : [{ title, lines: last }]),
      ...notes.flatMap(([note, all]) => (all.length === 0 ? [] : [{ title: `${note}: ${all.join(", ")}`, lines: [] }])),
      { title: "the nodes in the end:", lines: nodeTexts(continuation, moment) },
    ],
  };
}

function problemOf<State>({ run, within, isUndecided }: MissedRun<State>): string {
  if (isUndecided) return "the fault-free run from here is cut off before it reaches the goal";
  const periods = run.cutOff === undefined ? within : Math.floor(run.completePeriods);
  const unit = run.discountsBackoff ? "the longest timeout before its backoff" : "the longest timeout";
  const remedy = run.cutOff === undefined ? "the option `within` raises this limit" : `after that, ${run.cutOff}`;
  return `no recovery within ${count(periods)} times ${unit} (${remedy})`;
}

function messageTypesIn<State>({ moment, continuation }: SynchronousRun<State>): string[] {
  const cells = moment.cells.filter((_, component) => continuation.survivors.isUp[component]);
  const types = cells.flatMap((cell) => (cell instanceof Mailbox ? cell.deliverable.map(({ sort }) => sort) : []));
  return [...new Set(types)].sort();
}

/** Returns one step for each timer, action, and type of message on a link. */
function distinctSteps(moments: readonly Moment[]): Enabled[] {
  const kindOf = ({ sort, sender, actor }: Enabled["move"]) => `${sort} ${sender} ${actor}`;
  const distinct = new Map<string, Enabled>();
  for (const { taken } of moments) memoised(distinct, kindOf(taken!.move), () => taken!);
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
