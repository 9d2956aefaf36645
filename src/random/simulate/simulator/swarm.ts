/**
 * Draws the rates of a run that uniform.ts chooses, as in swarm testing (Groce et al., 2012). One bug needs calls that
 * overlap and another needs a quiet cluster, so the rates differ by orders of magnitude, and each kind of fault is
 * absent from many runs. A value that is repeated in a list is more likely to be picked.
 */

import type { Random } from "../../walk/random.ts";

export interface SwarmRates {
  /** The most steps of the faulty phase. */
  readonly length: number;
  /** The weights of firing a timer and of taking an action, where delivering a message has 1. */
  readonly timer: number;
  readonly action: number;
  /** The chances of faults in a step. A crash, a pause or a partition has its full chance only after a rare step. */
  readonly crash: number;
  readonly loss: number;
  readonly duplication: number;
  readonly healing: number;
  /** The chance that a type of message is never duplicated, which leaves the budget to the others. */
  readonly unduplicated: number;
  /** Whether a duplicate must change its receiver. The others matter too, since they may be answered or passed on. */
  readonly aimsDuplicates: boolean;
  /** The chance that a broadcast reaches only a bare majority. */
  readonly bareMajority: number;
  /** The chance that a message of a rare step is late. */
  readonly lateness: number;
  /** The chance that a rare step begins a period in which a node is cut off. */
  readonly isolation: number;
  /** The chance that a timer or an action is switched off for a period. */
  readonly switchedOff: number;
}

export function drawSwarmRates(random: Random): SwarmRates {
  // In a quiet run, each call ends before the next begins. Only missing messages can then go wrong.
  const isQuiet = random.oneIn(5);
  return {
    length: random.oneIn(20) ? 2000 : 250,
    timer: isQuiet ? 0.02 : random.pick([0.003, 0.003, 0.02, 0.12]),
    action: isQuiet ? 0.002 : random.pick([0.04, 0.2, 0.2, 0.6]),
    crash: random.pick([0, 0.04, 0.1, 0.1, 0.25]),
    loss: random.pick([0, 0, 0.02]),
    duplication: random.pick([0.02, 0.08]),
    healing: random.pick([0.003, 0.03]),
    unduplicated: random.pick([0, 0.75]),
    aimsDuplicates: !random.oneIn(4),
    bareMajority: isQuiet ? 1 : random.pick([0, 0.5, 1]),
    lateness: random.pick([0, 0.15]),
    switchedOff: random.pick([0, 0, 0, 0, 0, 0, 0.25, 0.5]),
    isolation: random.pick([0, 0, 0, 0.03, 0.1]),
  };
}

/** The rates of the fault-free phase. It is short, and lets the remaining calls show what the faults have done. */
export const FAULT_FREE_RATES: SwarmRates = {
  length: 40,
  timer: 0.05,
  action: 0.3,
  crash: 0,
  loss: 0,
  duplication: 0,
  healing: 1,
  unduplicated: 0,
  aimsDuplicates: false,
  bareMajority: 0,
  lateness: 0,
  switchedOff: 0,
  isolation: 0,
};
