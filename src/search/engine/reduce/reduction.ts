/**
 * The state-space reduction of `--reduce`, for the explicit search. It stores one *representative state* for many
 * equivalent ones, by removing messages that can never have an effect (inert-messages.ts) and by permuting symmetric
 * nodes (node-symmetry.ts).
 *
 * Both rest on assumptions, which are checked against everything that the nodes do during the search. A *reduction
 * round* is one search under fixed assumptions. If one proves false, the round is *invalid*: its results are discarded,
 * and the next round starts with what was learned (check/check.ts).
 */
import type { Checkable } from "../../../modelling/define/model.ts";
import { UNKNOWN_PARTS } from "../evaluation/read-sets.ts";
import { growArray } from "../memory.ts";
import { StateSpace } from "../state-space.ts";
import type { SuccessorBatch, SuccessorRows, VisitedSet } from "../visited.ts";
import { InertMessages } from "./inert-messages.ts";
import { findSymmetry, type NodeSymmetry } from "./node-symmetry.ts";
import { createReactionRecorder } from "./reactions.ts";

/**
 * Once a round is known to be invalid, it may continue to twice its current number of expanded states plus this many.
 */
const EXTRA_STATES = 2_000;

export type ReductionInput<State> = Pick<Checkable<State>, "system" | "properties">;

/** The two reductions: removing inert messages, and symmetry reduction over nodes. */
export type ReductionKind = "messages" | "nodes";

/** A summary of the reduction, for reports. */
export interface ReductionResult {
  /** The message types that were removed while inert. */
  readonly messages: readonly string[];
  /** The symmetric nodes, grouped by orbit. Only one permutation of them was explored. */
  readonly alike: readonly (readonly string[])[];
  /** Why other nodes of the same role are not symmetric, with one sentence for each pair compared. */
  readonly notAlike: readonly string[];
  /** The nodes that may be symmetric to others, but would have made the number of permutations too large. */
  readonly leftOut?: readonly string[];
  /** The number of states that a full search would find. It is known only if no messages were removed. */
  readonly standsFor?: number;
}

export class Reduction<State> {
  readonly space: StateSpace<State>;
  /** The symmetry reduction. It is undefined if no two nodes can be symmetric. */
  readonly symmetry: NodeSymmetry<State> | undefined;
  private readonly inertMessages: InertMessages;
  /** Why each pair of nodes is not symmetric. The symmetry reduction adds to the map as it finds out. */
  private readonly differences: ReadonlyMap<string, string>;
  /** The number of states expanded in this round, and the maximum allowed. */
  private expanded = 0;
  private maxExpanded = Number.POSITIVE_INFINITY;
  /** The representatives of the successors in a batch. */
  private rows = new Int32Array(0);
  private affected = new Int32Array(0);
  private readonly ids: Int32Array;

  /** `differences` holds the asymmetries discovered in earlier rounds. */
  constructor(
    { system, properties }: ReductionInput<State>,
    reducible: readonly ReductionKind[],
    differences: Map<string, string>,
  ) {
    const space = new StateSpace(system);
    this.space = space;
    this.differences = differences;
    this.ids = new Int32Array(space.ids.length);
    const reactions = createReactionRecorder(space, (effects, ids) =>
      this.inertMessages.recordTransitions(effects, ids),
    );
    const hasGoals = properties.some(({ kind }) => kind === "possible");
    // Only the messages of a `ReducibleInbox` (reactions.ts) can be treated one by one. Two kinds keep all messages: an
    // ordered inbox, where even an ignored message blocks those behind it, and, if there are reachability goals, an
    // inbox whose messages can be lost or duplicated.
    const canBeInert = reactions.mailboxes.filter(
      ({ inbox, hasFaults }) => !system.components[inbox]!.isOrdered && !(hasGoals && hasFaults),
    );
    const reduced = reducible.includes("messages") ? canBeInert : [];
    this.inertMessages = new InertMessages(reactions, reduced, (worth) => this.invalidateRound(worth));
    if (reducible.includes("nodes")) this.symmetry = findSymmetry(reactions, differences);
    space.onExpanded = (effects, ids, group) => {
      reactions.recordGroup(group, ids);
      this.inertMessages.recordTransitions(effects, ids);
    };
  }

  /** Prepares for a new search from the initial states. */
  beginRound(): void {
    const { space } = this;
    this.inertMessages.beginRound();
    this.expanded = 0;
    this.maxExpanded = Number.POSITIVE_INFINITY;
    // Finding a representative may intern new values. Do so now, so that the layout has room for their ids.
    for (const values of space.system.initial) this.toRepresentative(space.toIds(values));
    space.relayout(space.createFittingLayout());
  }

  /** Whether one of this round's assumptions has proved false. It first runs the checks that are still outstanding. */
  get isRoundInvalid(): boolean {
    this.inertMessages.checkPropertyReads();
    if (this.symmetry?.holds === false) this.invalidateRound("nothing");
    return this.maxExpanded < Number.POSITIVE_INFINITY;
  }

  /** Whether nothing more can be learned from this round. */
  get isFutile(): boolean {
    return this.expanded >= this.maxExpanded;
  }

  /**
   * Marks the round as invalid, by giving it a finite `maxExpanded`. If the rest of it is worth "something", it may go
   * on for a while, since what it learns saves later rounds from failing. Otherwise it ends at once.
   */
  private invalidateRound(worth: "something" | "nothing"): void {
    this.maxExpanded = worth === "nothing" ? 0 : Math.min(this.maxExpanded, 2 * this.expanded + EXTRA_STATES);
  }

  summarise({ visited, isComplete }: { readonly visited: VisitedSet; readonly isComplete: boolean }): ReductionResult {
    const { symmetry, space } = this;
    const messages = [...this.inertMessages.removedTypes].sort();
    const { words } = space.layout;
    let standsFor = 0;
    if (symmetry !== undefined && messages.length === 0 && isComplete)
      for (let state = 0; state < visited.size; state++)
        standsFor += symmetry.permutations.computeOrbitSize(space.layout.unpack(visited.rows, state * words, this.ids));
    const { orbits: alike = [], leftOut = [] } = symmetry?.nodes ?? {};
    const notAlike = [...this.differences.values()];
    return { messages, alike, notAlike, ...(leftOut.length > 0 && { leftOut }), ...(standsFor > 0 && { standsFor }) };
  }

  /** Replaces a state's ids with those of its representative. */
  toRepresentative(ids: Int32Array): Int32Array {
    this.inertMessages.removeFrom(ids);
    this.symmetry?.canonicalise(ids);
    return ids;
  }

  /** Returns a copy of a state's ids with the inert messages removed. */
  copyWithoutInert(ids: Int32Array): Int32Array {
    const copy = ids.slice();
    this.inertMessages.removeFrom(copy);
    return copy;
  }

  /**
   * Computes the representatives of the successors that one state has added to a batch, which start at `from`. They are
   * kept here until `getRepresentatives`, because the search evaluates the steps on the batch's original rows. Returns
   * false if a new id does not fit the layout of the rows.
   */
  computeRepresentatives(batch: SuccessorBatch, from: number): boolean {
    const { space, ids, inertMessages, symmetry } = this;
    this.expanded++;
    inertMessages.checkPropertyReads();
    if (this.rows.length < batch.rows.length) this.rows = growArray(this.rows, batch.rows.length);
    if (this.affected.length < batch.affected.length) this.affected = growArray(this.affected, batch.affected.length);
    for (let each = from; each < batch.size; each++) {
      space.layout.unpack(batch.rows, each * batch.words, ids);
      // Step properties will see the permuted forms of this successor with all its messages, including inert ones.
      // Intern their values now, so that `fitsAll` below accounts for them.
      if (symmetry?.evaluatesSteps) symmetry.computeImages(ids);
      inertMessages.removeFrom(ids);
      const isPermuted = symmetry?.canonicalise(ids) === true;
      space.layout.pack(ids, this.rows, each * batch.words);
      // `affected` lets the search skip properties, but may not be true of a permuted state.
      this.affected[each] = isPermuted ? UNKNOWN_PARTS : batch.affected[each]!;
    }
    if (symmetry?.holds === false) this.invalidateRound("nothing");
    return space.fitsAll;
  }

  /** Returns the representatives of the successors in a batch. */
  getRepresentatives({ parents, size }: SuccessorBatch): SuccessorRows {
    return { rows: this.rows, parents, affected: this.affected, size };
  }
}
