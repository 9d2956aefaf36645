/** `recovers`: the invariant that the synchronous run from a state reaches a goal. */
import { callersOf } from "../../base/site.ts";
import { currentTally, noteCutOff } from "../../define/continuations.ts";
import { noteCreated } from "../../define/created.ts";
import { missingIn } from "../../define/evaluate.ts";
import type { Address } from "../../define/event.ts";
import { type About, type Evidence, evidenceMade, type Finding, setEvidenceMade } from "../../define/evidence.ts";
import { validateFields } from "../../define/fields.ts";
import { requireForm } from "../../define/form.ts";
import { isSystem } from "../../define/model.ts";
import type { Always, Recovery } from "../../define/property.ts";
import type { Component, System } from "../../define/system.ts";
import { SynodError } from "../../errors.ts";
import { requireFinished } from "../../values/purity/call.ts";
import { requireKind, whatIs } from "../../values/value.ts";
import { BURST } from "./bursts.ts";
import { Cluster } from "./cluster.ts";
import { type Continuation, continuing, type Setup, type Start } from "./continuation.ts";
import { type Moment, momentsBetween } from "./moment.ts";
import { explain, isExhausted } from "./stuck.ts";
import { SynchronousRun, WITHIN } from "./synchronous-run.ts";

/** Options for `recovers`. */
export interface AboutRecovery<View> extends About {
  /** The deadline, as a multiple of the longest timeout that is started. The default is 20, and the limit 10,000. */
  readonly within?: number;
  /** A system with the same nodes and observers, but larger bounds, in which the run takes place. */
  readonly system?: System<unknown>;
  /**
   * The nodes that stay down, or a function that picks them in the state in which the faults stop. Their earlier
   * messages still arrive. The goal sees them in their initial states, and gets their addresses as its second argument.
   */
  readonly down?: readonly Address[] | ((view: View) => readonly Address[]);
  /** Explains a state that lacks the goal, such as which node is waiting and for what. */
  readonly missing?: (view: View, down: readonly Address[]) => Finding;
}

const MOST_PERIODS = 10_000;

/**
 * Requires that from any state, once the faults stop, the goal is reached. It need not stay true.
 *
 * This tries one schedule from a state. Links heal, unless the partition has `heals: false`, and the timeout budget is
 * lifted. Messages arrive at once, but those that a `set` network already holds count as lost. All timers start afresh
 * and keep to `after` and `resetTimer`, even without `time`. One without `after` takes half to all of the longest
 * timeout. Only fair timers and actions run, and choices are drawn at random. A search does this from every state, and
 * random runs from a sample.
 *
 * The property is undecided if that run reaches a bound, takes over 100,000 steps, or piles up over 3,000 messages to
 * one node. It is vacuous if the goal is true in every state. It needs an `actorSystem`.
 *
 * @example
 * recovers("answered", ({ nodes }) => nodes.client.every(({ pending }) => pending.length === 0));
 */
export function recovers<View>(
  name: string,
  goal: (view: View, down: readonly Address[]) => boolean,
  options: AboutRecovery<View> = {},
): Always<View> {
  requireForm("recovers(name, (state) => boolean)", [name, goal], ["a string", "a function"]);
  const warnings = validateOptions(name, options);
  const { about = "", source = "", mayBeEmpty } = options;
  const down = options.down || [];
  const settings = { name, within: options.within ?? WITHIN, system: options.system || undefined };
  const recovery: Recovery<View> = {
    goal,
    down: typeof down === "function" ? down : () => down,
    missing: options.missing ?? (() => undefined),
    checkOf: (ofState) => checkOf(settings, ofState),
  };
  const described = {
    name,
    about,
    source,
    warnings,
    ...(mayBeEmpty && { mayBeEmpty }),
    definedAt: callersOf(recovers),
  };
  return noteCreated({ kind: "always", ...described, recovery, check: recovery.checkOf(recovery) });
}

function validateOptions<View>(name: string, options: AboutRecovery<View>): string[] {
  const what = `the options argument of property ${name}`;
  const warnings = validateFields(what, options, {
    optional: { within: "a number", system: "an object", down: "a value", missing: "a function", mayBeEmpty: "a list" },
    harmless: ["about", "source"],
  });
  const { system, down } = options;
  const within = options.within ?? WITHIN;
  if (!Number.isInteger(within) || within < 1 || within > MOST_PERIODS)
    throw new SynodError("badDefinition", `${what}: within is ${within}, not an integer from 1 to 10,000`, {
      hint: "It is a multiple of the longest timeout, and not a duration.",
    });
  if (system && !(isSystem(system) && system.synchronous))
    throw new SynodError("badDefinition", `${what}: system is not the result of actorSystem`);
  if (down !== undefined && typeof down !== "function") requireKind(`${what}: down`, down, "a list");
  return warnings;
}

interface Settings {
  readonly name: string;
  readonly within: number;
  readonly system: System<unknown> | undefined;
}

/** What a run has come to after its timers have started. */
interface Outcome {
  readonly isReached: boolean;
  readonly cutOff: string | undefined;
  readonly steps: number;
}

const UNEXPLAINED: Evidence = { message: "the fault-free run from here does not reach the goal", details: {} };

function checkOf<State>(settings: Settings, recovery: Recovery<State>): (state: State) => Finding {
  const continueFrom = continuing<State, Outcome>((source) => setupFor(settings, source));
  return (state) => {
    const down = recovery.down(state);
    requireKind(`property ${settings.name}: the result of down`, down, "a list");
    // A goal may compare a violation with undefined, which does not lose it.
    const made = evidenceMade();
    // The checked state tracks its reads, which lets states share this answer, and exposes a misspelt field.
    const isMet = down.length === 0 && asBoolean(settings.name, recovery.goal(state, down));
    const finding = isMet
      ? undefined
      : continueFrom(state, down, (each) => findingFrom(each, settings, recovery, down));
    setEvidenceMade(made);
    return finding;
  };
}

function findingFrom<State>(
  continuation: Continuation<State, Outcome>,
  { name, within }: Settings,
  { goal, missing }: Recovery<State>,
  down: readonly Address[],
): Finding {
  const isGoal = (moment: Moment) => asBoolean(name, goal(continuation.stateAt(moment), down));
  // Most goals stay true, so a run looks for them only between bursts until it has failed.
  const hasPassedGoal = ({ first, moment }: SynchronousRun<State>) => momentsBetween(first, moment).some(isGoal);
  if (isGoal(continuation.start)) return undefined;
  // Many states lead to the same one once their messages have arrived, so the timers start only there.
  const settling = new SynchronousRun(continuation, continuation.start);
  settling.settle(10 * BURST);
  const settled = settling.moment;
  const runOn = (run = new SynchronousRun(continuation, settled)): Outcome => {
    const isReached = run.reaches(isGoal, within) || hasPassedGoal(run);
    // Quick heartbeats can use up the steps long before the deadline, which a proof does not need.
    const isDecided = isReached || (run.isAtLimit && isExhausted({ continuation, run, isGoal }));
    return { isReached, cutOff: isDecided ? undefined : run.cutOff, steps: run.moment.depth - settled.depth };
  };
  const { isReached, cutOff, steps } =
    settling.cutOff === undefined
      ? continuation.outcomeFrom(settled, runOn)
      : { isReached: false, cutOff: settling.cutOff, steps: 0 };
  const tally = currentTally();
  tally.hasWaited = true;
  tally.steps += settled.depth + steps;
  if (isReached || hasPassedGoal(settling)) return undefined;
  noteCutOff(cutOff);
  if (cutOff !== undefined || !tally.needsEvidence) return UNEXPLAINED;

  const run = new SynchronousRun(continuation, settled);
  runOn(run);
  const { problem, isStuckForGood, sections } = explain({ continuation, run, isGoal, within, down });
  const reason = missingIn({ name, missing: (state: State) => missing(state, down) }, continuation.stateAt(run.moment));
  return {
    message: reason === undefined ? problem : `${problem}: ${reason.message}`,
    details: { ...reason?.details, isStuckForGood, continuation: sections },
  };
}

/** A message, a violation or an empty array would count as true. A missing field is merely false. */
function asBoolean(name: string, answer: unknown): boolean {
  if (!answer || answer === true) return answer === true;
  requireFinished(`the goal of ${name}`, answer);
  throw new SynodError("badReturn", `the goal of ${name} returns ${whatIs(answer)}, not true or false`, {
    hint: "To explain why the goal is not reached, use the option `missing`.",
  });
}

function setupFor<State>({ name, system: larger }: Settings, source: System<unknown>): Setup<State> {
  const links = source.components.some(({ isPermanent }) => isPermanent) ? "stay cut" : "heal";
  const system = (larger ?? source).synchronous!(links) as System<State>;
  if (visibleNames(system) !== visibleNames(source))
    throw new SynodError("badDefinition", `the \`system\` of ${name} has other nodes or observers than the model`, {
      hint: "It may differ only in its bounds and in what its handlers do.",
    });
  const startOf = (component: Component): Start => {
    const own = source.components.findIndex((each) => each.name === component.name);
    if (component.isBudget) return "initial";
    return source.components[own]!.isSet ? "empty" : own;
  };
  return { cluster: new Cluster(system, "are lost"), starts: system.components.map(startOf) };
}

function visibleNames({ components }: System<unknown>): string {
  const visible = components.filter(({ isBudget, internal }) => !isBudget && internal === undefined);
  return JSON.stringify(visible.map(({ name }) => name).sort());
}
