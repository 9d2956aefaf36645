/**
 * Decides how much work the in-place runs of a round get. The walk is slow on large local states that it has not
 * memoised, and otherwise about as quick as they are. So such states earn work, any model with many local states earns
 * a little for variety, and a small model earns none. This counts hashes, because what a thread has really memoised
 * must not steer a run.
 */
import { combined } from "../../base/hash.ts";
import type { InternedValue } from "../../walk/interned-value.ts";
import type { Walk } from "../../walk/walk.ts";

/** The base-2 logarithm of the number of hashes that are remembered. */
const REMEMBERED = 15;
/** A new local state earns this many microseconds for each of its parts within this range. */
const PARTS = { earning: 14, from: 28, to: 72 };
/** That applies if this share of the steps has a new local state. Below it, the earnings fall quadratically. */
const NOVELTY = 0.4;
/** So many steps of fault-free runs cost as much as one step of the walk, and raise the earnings accordingly. */
const FAULT_FREE_STEPS = 10;
/** Each step earns this much once a round has had so many local states and steps. Guided runs find easy bugs sooner. */
const VARIETY = { earning: 8, states: 256, steps: 20_000 };
/** Each step earns this much more in a draw with so many local states. It ends before memoising and campaigns pay. */
const IN_DRAW = { earning: 600, states: 32 };
/** Less work than this is saved up, because the first batch has to be compiled. */
const LEAST_BATCH = 10_000;

export class InPlaceShare {
  private readonly seen = new Int32Array(1 << REMEMBERED);
  private readonly nodes: number;
  private readonly isOfDraw: boolean;
  private round = { steps: 0, states: 0, saved: 0 };
  /** What has happened since the last call of `take`, and the steps of all fault-free runs before it. */
  private recent = { steps: 0, states: 0, parts: 0, faultFreeBefore: 0 };

  constructor(nodes: number, { isOfDraw = false }) {
    this.isOfDraw = isOfDraw;
    this.nodes = nodes;
  }

  /** Begins a round, given the number of steps in all fault-free runs so far. */
  startAfresh(faultFreeSteps: number): void {
    this.seen.fill(0);
    this.round = { steps: 0, states: 0, saved: 0 };
    this.recent = { steps: 0, states: 0, parts: 0, faultFreeBefore: faultFreeSteps };
  }

  /** The number of different local states in this round, roughly. */
  get states(): number {
    return this.round.states + this.recent.states;
  }

  noteStep({ changed, cells }: Walk<unknown>): void {
    const { recent, seen } = this;
    recent.steps++;
    // The states of the nodes are the first components.
    if (changed.length === 0 || changed[0]! >= this.nodes) return;
    const local = cells[changed[0]!] as InternedValue;
    const hash = combined(changed[0]! + 1, local.hash) | 0;
    const slot = hash >>> (32 - REMEMBERED);
    if (seen[slot] === hash) return;
    seen[slot] = hash;
    recent.states++;
    recent.parts += Math.max(0, Math.min(local.size, PARTS.to) - PARTS.from);
  }

  /** Returns the work for the next batch, which may be 0. */
  take(faultFreeSteps: number): number {
    const { round, recent } = this;
    round.steps += recent.steps;
    round.states += recent.states;
    const work = round.saved + this.earned(faultFreeSteps - recent.faultFreeBefore);
    this.recent = { steps: 0, states: 0, parts: 0, faultFreeBefore: faultFreeSteps };
    round.saved = work < LEAST_BATCH ? work : 0;
    return work - round.saved;
  }

  private earned(faultFreeSteps: number): number {
    const { steps, states, parts } = this.recent;
    if (steps === 0) return 0;
    const novelty = Math.min(1, states / (NOVELTY * steps));
    const forSpeed = PARTS.earning * parts * novelty * novelty * (1 + faultFreeSteps / (FAULT_FREE_STEPS * steps));
    const isVaried = this.round.states >= VARIETY.states && this.round.steps >= VARIETY.steps;
    const forDraw = this.isOfDraw && this.round.states >= IN_DRAW.states ? IN_DRAW.earning * steps * novelty : 0;
    return forDraw + Math.max(forSpeed, isVaried ? VARIETY.earning * steps : 0);
  }
}
