/**
 * Notices when a run of the simulator only revisits its states, as when nodes poll each other or send heartbeats. It
 * hashes the state of the node that has acted, and the message that it has got, in a sample of the steps.
 */

import { combineHash } from "../../../base/hash.ts";
import type { Message } from "../../../modelling/define/event.ts";
import { hashValue } from "../../../modelling/values/hash.ts";
import type { Random } from "../../walk/random.ts";
import type { LiveNode } from "./live-node.ts";

/** One step in this many is sampled. */
const SAMPLE_INTERVAL = 8;
/** A run counts as revisiting after this many samples in a row without a new state. */
const KNOWN_SAMPLES = 6;

export class RevisitDetector {
  private readonly seen = new Set<number>();
  private knownInARow = 0;
  private readonly random: Random;

  constructor(random: Random) {
    this.random = random;
  }

  get isRevisiting(): boolean {
    return this.knownInARow >= KNOWN_SAMPLES;
  }

  /** Call it after each step of a node. */
  noteStep({ number, state }: LiveNode, message: Message | undefined): void {
    if (!this.random.oneIn(SAMPLE_INTERVAL)) return;
    const { size } = this.seen;
    this.seen.add(combineHash(combineHash(number, hashValue(state)), hashValue(message)));
    this.knownInARow = this.seen.size > size ? 0 : this.knownInARow + 1;
  }

  /** Begins to count afresh, since the run has changed its course. */
  reset(): void {
    this.knownInARow = 0;
  }
}
