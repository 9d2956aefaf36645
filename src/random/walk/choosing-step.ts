/**
 * Computes the step of a pending event in a random run, and handles handlers that make nondeterministic choices with
 * `choose`. Such a step has several choice outcomes (modelling/define/outcome-selection.ts).
 *
 * One outcome is enough to show that the step is enabled, so the others are computed only when a run draws them or a
 * trace names them. Only a question about all outcomes, such as a fairness check, runs the handler for every one.
 */

import { findImpureFunction } from "../../modelling/actors/impure-function.ts";
import { drawOptionIndex, type OutcomeSelection } from "../../modelling/define/outcome-selection.ts";
import { areSameEffects } from "../../modelling/define/same-effects.ts";
import { attachSelection, type Effect, type EventFilter } from "../../modelling/define/system.ts";
import { createAuditMismatchError } from "../../modelling/values/purity/diagnosis.ts";
import { runWithFullAudits } from "../../modelling/values/purity/sampling.ts";
import type { Value } from "../../modelling/values/value.ts";
import type { InternedEvent } from "./interned-event.ts";
import { type Random, SEED_LIMIT } from "./random.ts";
import { ReadTree } from "./read-tree.ts";
import { listOutcomes, NOTHING, type WalkCells, type WalkStep } from "./step.ts";
import { createMoveFilter, type WalkTables } from "./tables.ts";

/**
 * What is needed to compute the step of a move in the state `cells`. `values` are those of the state components that
 * the move's group of steps reads.
 */
export interface WalkStepSource {
  readonly tables: WalkTables;
  readonly group: number;
  readonly move: InternedEvent;
  readonly cells: WalkCells;
  readonly values: readonly Value[];
  /** Converts the group's effects to the step of this move, or returns null if it has none. */
  selectStep(effects: readonly Effect[]): WalkStep | null;
}

/** The rough size in bytes of a step that chooses, without its outcomes. */
const CHOOSING_STEP_BYTES = 1000;
/** If bounds cut off this many draws in a row, it is cheaper to list the few outcomes that are left. */
const MAX_DRAWS = 64;

/**
 * Computes a step with the system's own `expand` function. Returns null if the move does nothing. A step that chooses
 * is audited here. For any other step, `audit` receives the effects.
 */
export function computeStep(
  source: WalkStepSource,
  audit?: (filter: EventFilter, effects: readonly Effect[]) => void,
): WalkStep | null {
  const { tables, group, move, values } = source;
  // Ask for just one outcome. If the handler chooses, `expand` reports that by setting `selection.counts`.
  const selection: OutcomeSelection | undefined = tables.drawsChoices ? { wanted: "any" } : undefined;
  const filter = attachSelection(createMoveFilter(move, tables.moves), selection);
  const effects = tables.expand(group, values, filter);
  const mayHaveMoreOutcomes = selection?.counts !== undefined;
  if (!mayHaveMoreOutcomes) {
    audit?.(filter, effects);
    return source.selectStep(effects);
  }
  auditChoice(source, filter, effects);
  tables.choosingMoves.add(move);
  tables.bytes += CHOOSING_STEP_BYTES;
  // A system that wraps the model may have filtered out the one outcome that was computed. Then try all of them.
  const example = source.selectStep(effects) ?? computeOutcomes(source)[0];
  return example === undefined ? null : new ChoosingStep(source, example);
}

/** A step whose handler chooses. Its own fields describe one example outcome. */
export class ChoosingStep implements WalkStep {
  readonly changes: WalkStep["changes"];
  readonly sent: WalkStep["sent"];
  readonly traced: WalkStep["traced"];
  readonly syncs: WalkStep["syncs"];
  readonly resets: WalkStep["resets"];
  private readonly source: WalkStepSource;
  /**
   * Memoises outcomes on the options that were drawn, since many seeds draw the same ones. A path through the tree has
   * a key and a value for each choice: the number of options, and the index of the one that was drawn.
   */
  private readonly outcomesByChoices = new ReadTree<number, readonly WalkStep[]>();
  /** Memoises `listMatchingOutcomes`. */
  private outcomesByMove: Map<InternedEvent, readonly WalkStep[]> | undefined;
  private allOutcomes: readonly WalkStep[] | undefined;

  constructor(source: WalkStepSource, example: WalkStep) {
    this.source = source;
    this.changes = example.changes;
    this.sent = example.sent;
    this.traced = example.traced;
    this.syncs = example.syncs;
    this.resets = example.resets;
  }

  get outcomes(): readonly WalkStep[] {
    const { tables, group, values, move } = this.source;
    this.allOutcomes ??= computeOutcomes(this.source);
    // The handler had an outcome when this step was created, so it is impure if it has none now.
    if (this.allOutcomes.length === 0)
      throw createAuditMismatchError(findImpureFunction(tables.system, group, values, move.event));
    return this.allOutcomes;
  }

  /** Draws a seed, which determines the option that each choice takes. All options are equally likely. */
  draw(random: Random): WalkStep {
    for (let remaining = MAX_DRAWS; remaining > 0; remaining--) {
      const outcomes = this.getOutcomesForSeed(random.below(SEED_LIMIT));
      if (outcomes.length > 0) return random.pick(outcomes);
    }
    return random.pick(this.outcomes);
  }

  /** Returns the outcomes that may have the event of `wanted`, which includes the options that were chosen. */
  listMatchingOutcomes(wanted: InternedEvent): readonly WalkStep[] {
    const { source } = this;
    const { chose } = wanted.event;
    // The model's own events for this step always name their choices. Only a wrapped system, which has no `wiring`, can
    // have one that does not, as modelling/trace/catching-system.ts does if an option throws.
    if (chose === undefined) return source.tables.wiring === undefined ? this.outcomes : NOTHING;
    this.outcomesByMove ??= new Map();
    return this.outcomesByMove.getOrInsertComputed(wanted, () => computeOutcomes(source, { wanted: { chose } }));
  }

  private getOutcomesForSeed(seed: number): readonly WalkStep[] {
    // The tree asks for the option of each choice in turn.
    let nextChoice = 0;
    const known = this.outcomesByChoices.find({ valueAt: (count) => drawOptionIndex(seed, nextChoice++, count) });
    if (known !== undefined) return known;
    const selection: OutcomeSelection = { wanted: { seed } };
    const outcomes = computeOutcomes(this.source, selection);
    // Computing the outcomes has filled in `counts`, the number of options in each choice that the handler made.
    const path = selection.counts?.flatMap((count, nth) => [count, drawOptionIndex(seed, nth, count)]);
    if (path !== undefined) this.outcomesByChoices.add(path, outcomes, this.source.tables);
    return outcomes;
  }
}

/** Runs the handler for the selected outcomes, or for all if there is no selection. */
function computeOutcomes(source: WalkStepSource, selection?: OutcomeSelection): readonly WalkStep[] {
  const { tables, group, move, values } = source;
  const filter = attachSelection(createMoveFilter(move, tables.moves), selection);
  const effects = tables.expand(group, values, filter);
  auditChoice(source, filter, effects);
  const step = source.selectStep(effects);
  return step === null ? NOTHING : listOutcomes(step);
}

/** Computes the effects again if they fall within the audit's sample of a `kind`, and throws if they differ. */
export function auditSample(
  { tables, group, cells, values }: Omit<WalkStepSource, "move" | "selectStep">,
  kind: string,
  filter: EventFilter,
  effects: readonly Effect[],
) {
  const { audit, system } = tables;
  if (!audit?.shouldSample(kind)) return;
  const audited = audit.expand(group, values, filter);
  if (!areSameEffects(audited, effects))
    throw createAuditMismatchError(findImpureFunction(system, group, values, [effects, audited]));
  // An update, such as an observer's, runs only when its step is applied. Apply each one here, to audit it too.
  for (const { updates } of audited)
    for (const [component, { apply }] of updates) runWithFullAudits(() => apply(cells[component]!.value));
}

const auditChoice = (source: WalkStepSource, filter: EventFilter, effects: readonly Effect[]) =>
  auditSample(source, `choice in ${source.move.eventType} ${effects[0]?.updates.length}`, filter, effects);
