/**
 * Decides which calls of a model's functions are *audited*: repeated to verify that they are pure. An audit costs about
 * ten calls, and most impure functions give themselves away early. So a function's first calls are all audited, then a
 * falling share of them, and every call in a replay. A search that turns out to be small audits the other calls at its
 * end.
 *
 * The choice depends only on the number of the call, so a check is reproducible. The numbers are hashed, because a
 * fixed stride could fall into step with the model and, for example, always pick the same node.
 *
 * Holes, undefined fields and objects that are stored twice are noticed only in audited calls, and at up to 4,096
 * places per node. When one first appears, only the first 1,024 audited calls are tested against it again.
 * `Object.create(null)` is stored as an ordinary object and `-0` as `0`, without a warning. Derived values stay sampled
 * even in a small search.
 */
import { incrementCount } from "../../../base/counts.ts";
import { mixHash } from "../../../base/hash.ts";

/**
 * After the `first` calls, the share falls to a quarter each time that the number of calls doubles, until it is one in
 * `oneIn`. That decline takes about `first` more audits.
 */
export interface AuditSampleRate {
  readonly first: number;
  readonly oneIn: number;
}

/** The rate of each handler, guard, action, update, observer and derived value in a search. */
export const SEARCH_RATE: AuditSampleRate = { first: 256, oneIn: 64 };

let isEveryCallAudited = false;

/** Returns whether a call is audited. Calls are numbered from 1. */
export function isSampled(call: number, { first, oneIn }: AuditSampleRate): boolean {
  if (call <= first || isEveryCallAudited) return true;
  const share = Math.max((first / call) ** 2, 1 / oneIn);
  return mixHash(call) >>> 0 < share * 2 ** 32;
}

/** Runs a function without sampling. It has no effect on a system that audits nothing, or on cached results. */
export function runWithFullAudits<T>(run: () => T): T {
  const before = isEveryCallAudited;
  isEveryCallAudited = true;
  try {
    return run();
  } finally {
    isEveryCallAudited = before;
  }
}

/** Counts the calls of several functions separately, so that a busy one does not use up the audits of a rare one. */
export class AuditSampler<Key> {
  private readonly rate: AuditSampleRate;
  private readonly calls = new Map<Key, number>();

  constructor(rate = SEARCH_RATE) {
    this.rate = rate;
  }

  /** Counts a call, and returns whether it is audited. */
  shouldAudit(key: Key): boolean {
    return isSampled(incrementCount(this.calls, key), this.rate);
  }
}

/** A search with more skipped audits than this is not small, however few states it has. */
const MAX_SKIPPED = 50_000;

/** Keeps the audits that sampling has skipped, because only the end of a search shows whether it can afford them. */
export class SkippedAudits {
  private audits: (() => void)[] | undefined = [];

  /** Whether audits are still kept. It is false once there have been too many. */
  get isCollecting(): boolean {
    return this.audits !== undefined;
  }

  add(audit: () => void): void {
    if (this.audits !== undefined && this.audits.push(audit) > MAX_SKIPPED) this.audits = undefined;
  }

  /** Runs the audits, until `isOver` returns true. */
  catchUp(isOver: () => boolean): void {
    while (this.audits?.length && !isOver()) this.audits.pop()?.();
  }
}
