/**
 * Computes the tables of `synod costs`: how many messages and message delays a fault-free run needs to reach a witness,
 * such as "a value is chosen", at several system sizes. report.ts renders them.
 */

import { findByName, listNames } from "../../base/lists.ts";
import { delayIgnoredMessages } from "../../check/ignored-messages.ts";
import { createDefinitionError, createUnknownPropertyError } from "../../errors.ts";
import type { InFlight } from "../../modelling/actors/actors.ts";
import type { CostRun, CostTable } from "../../modelling/define/costs.ts";
import { isReached } from "../../modelling/define/evaluate.ts";
import { type Address, type Message, parseNodeIndex, roleOf } from "../../modelling/define/event.ts";
import type { Checkable, Model } from "../../modelling/define/model.ts";
import { suggestName } from "../../modelling/define/names.ts";
import type { Sometimes } from "../../modelling/define/property.ts";
import { hasNodes } from "../../modelling/define/system.ts";
import { createStateView } from "../../modelling/trace/interpret.ts";
import { DelayCounter } from "./delays.ts";

/** One computed cost table, with a row for each run and a column for each size. */
export interface CostSheet {
  readonly model: string;
  /** The parameter that varies across columns, or an empty string if there is only one column. */
  readonly by: string;
  readonly sizes: readonly string[];
  readonly rows: readonly CostRow[];
  /** Whether the rows cover every witness of the model, including those that a fault-free run does not reach. */
  readonly isSurvey: boolean;
}

export interface CostRow {
  readonly name: string;
  readonly about: string;
  /** The witnesses at which counting stops. */
  readonly to: readonly string[];
  /** One entry per size, or null if the run does not exist at that size. */
  readonly costs: readonly (Cost | null)[];
}

/** Yields each cost table that a model defines. */
export function* computeCostSheets(model: Model): Generator<CostSheet> {
  for (const table of model.costs) {
    const rows = table.runs.map((run) => {
      const costs = table.sizes
        .map((size) => run.set(size))
        .map((set) => (set === undefined ? null : measureCost(model(set), run, table)));
      return { name: run.name, about: run.about, to: run.to, costs };
    });
    yield { model: model.modelName, by: table.by, sizes: table.sizes.map(String), rows, isSurvey: false };
  }
}

/** The cost of reaching each witness, or null if the run does not reach it within its limits. */
export type Cost = Readonly<Record<string, WitnessCost | null>>;

export interface WitnessCost {
  readonly timeouts: number;
  /** The message delays since the last timeout. */
  readonly delays: number;
  /** Message counts by type, in order of first appearance. */
  readonly messages: Readonly<Record<string, number>>;
}

/** The part of a run to measure: from one witness, after an optional fault (`strikes`), to some other witnesses. */
export type CostSpan = Pick<CostRun, "from" | "strikes" | "to">;
/**
 * The roles whose nodes share a machine by index (`together`), and those whose messages are not counted (`outside`).
 */
type NodePlacement = Pick<CostTable, "together" | "outside">;

/**
 * Measures a fault-free run between witnesses. Throws SYN002 for an unknown witness, and SYN006 for a system without
 * messages.
 */
export function measureCost<State>(model: Checkable<State>, span: CostSpan, placement: NodePlacement = {}): Cost {
  const { system } = model;
  if (!hasNodes(system))
    throw createDefinitionError(
      `${model.name} has no nodes, so there are no messages to count`,
      "Only an actorSystem has costs.",
    );
  const begin = span.from === undefined ? undefined : requireWitness(model, span.from);
  const ends = span.to.map((name) => requireWitness(model, name));
  const { together = [], outside = [] } = placement;
  const getMachine = (node: Address) => (together.includes(roleOf(node)) ? parseNodeIndex(node) : node);
  const isLocal = ({ from, to }: InFlight<Message>) => getMachine(from) === getMachine(to);
  const isCounted = (sent: InFlight<Message>) =>
    !isLocal(sent) && ![sent.from, sent.to].some((node) => outside.includes(roleOf(node)));
  const run = new DelayCounter(delayIgnoredMessages(system), isLocal);

  const isReachedNow = (witness: Sometimes<State>) => isReached(witness, createStateView(system, run.values));

  const cost: Record<string, WitnessCost | null> = Object.fromEntries(span.to.map((name) => [name, null]));
  // Run up to the witness at which counting starts.
  if (begin !== undefined) {
    while (!isReachedNow(begin)) if (!run.advance()) return cost;
  }
  if (span.strikes !== undefined) run.injectFault(span.strikes.fault, span.strikes.node);
  const start = { now: run.now, timeouts: run.timeouts.length };
  const messages: Record<string, number> = {};
  for (;;) {
    const timeouts = run.timeouts.length - start.timeouts;
    const delays = run.now - (timeouts === 0 ? start.now : run.lastTimeout);
    const newlyReached = ends.filter((each) => cost[each.name] === null && isReachedNow(each));
    for (const { name } of newlyReached) cost[name] = { timeouts, delays, messages: { ...messages } };
    // The latest step's messages are added only now, since they were not needed for a witness that this step has
    // reached.
    for (const { message } of run.sent.filter(isCounted)) messages[message.type] = (messages[message.type] ?? 0) + 1;
    if (ends.every(({ name }) => cost[name] !== null) || !run.advance()) return cost;
  }
}

/** Returns all witnesses of a model, including its `landmarks`, which are not among its properties. */
export function listWitnesses<State>({ properties, landmarks = [] }: Checkable<State>): readonly Sometimes<State>[] {
  return [...properties, ...landmarks].filter((each) => each.kind === "sometimes");
}

function requireWitness<State>(model: Checkable<State>, wanted: string): Sometimes<State> {
  const witnesses = listWitnesses(model);
  const found = findByName(witnesses, wanted);
  if (found !== undefined) return found;
  throw createUnknownPropertyError(`${model.name} has no witness ${wanted}`, suggestName(wanted, listNames(witnesses)));
}
