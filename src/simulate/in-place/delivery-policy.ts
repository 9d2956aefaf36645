/** Delivers any packet of an in-place run, if its network allows, and learns which ignored ones deserve a retry. */
import { memoised } from "../../base/memo.ts";
import type { Heuristics } from "../heuristics.ts";
import type { Packet } from "./packets.ts";
import type { InPlaceRun } from "./run.ts";

/** A type of message counts as obsolete once it has been ignored, unless one retry in so many has had an effect. */
const OBSOLETE = 32;
/** One obsolete message in so many is retried all the same. */
const RETRIED = 12;
/** On an ordered network, one in so many of the messages in the way is lost. */
const LOST = 5;

/** A follower that ignores one request ignores them all. Until its state changes, only one in so many is tried. */
const THROTTLED = 6;

/** What has been learned about a type of message. */
interface TypeRecord {
  /** How often an ignored message was tried again, and how often it then had an effect. */
  retries: number;
  successes: number;
  /** By receiver. */
  readonly lastIgnored: (Packet | undefined)[];
}

const mayWait = ({ retries, successes }: TypeRecord) => OBSOLETE * successes >= retries;

export class DeliveryPolicy {
  private readonly run: InPlaceRun<unknown>;
  private readonly heuristics: Heuristics;
  private readonly records = new Map<string, TypeRecord>();

  constructor(run: InPlaceRun<unknown>, heuristics: Heuristics) {
    this.run = run;
    this.heuristics = heuristics;
  }

  /** Returns whether the delivery was a step. A packet that has arrived before becomes a late duplicate. */
  deliver(packet: Packet): boolean {
    const { run } = this;
    if (!packet.isInFlight) return this.heuristics.lateDuplicates && run.deliverAgain(packet);
    if (run.network === "fifo" && !this.clearWayFor(packet)) return false;
    const record = this.recordOf(packet);
    const { actor } = packet;
    const isThrottled = record.lastIgnored[actor] !== undefined && run.isIgnored(record.lastIgnored[actor]);
    if (run.isIgnored(packet) || (isThrottled && mayWait(record) && !run.random.oneIn(THROTTLED))) return false;
    const isRetry = packet.ignoredIn !== 0;
    const isTaken = run.deliver(packet);
    if (isRetry) record.retries++;
    if (isRetry && isTaken) record.successes++;
    if (!isTaken) record.lastIgnored[actor] = packet;
    return isTaken;
  }

  /** Returns whether to try an ignored packet again. A request may wait for a leader, but most never matter again. */
  deservesRetry(packet: Packet): boolean {
    return mayWait(this.recordOf(packet)) || this.run.random.oneIn(RETRIED);
  }

  private recordOf({ event }: Packet): TypeRecord {
    return memoised(this.records, event.message.type, () => ({ retries: 0, successes: 0, lastIgnored: [] }));
  }

  /** Delivers or loses the earlier packets on the same link, and returns whether all of them are gone. */
  private clearWayFor(packet: Packet): boolean {
    const { run } = this;
    for (;;) {
      const oldest = run.packetsTo(packet.actor).find(({ sender }) => sender === packet.sender)!;
      if (oldest === packet) return true;
      if (!(run.random.oneIn(LOST) && run.lose(oldest)) && !run.deliver(oldest)) return false;
    }
  }
}
