/**
 * Thins out the messages that nodes ignore and that the network leaves in flight. Otherwise they would pile up during a
 * fault-free run of `recovers`, no state would repeat, and neither cycles nor stuck runs could be detected.
 */

import { incrementCount } from "../../base/counts.ts";
import type { InternedEvent } from "../walk/interned-event.ts";
import { WalkMailbox } from "../walk/mailbox.ts";
import type { RunState } from "./run-state.ts";

/** How many copies of one message are kept, and how many messages of one type from one sender. */
const MAX_IGNORED = { copies: 4, ofType: 32 };

/**
 * Returns the state without its surplus messages, or the same object if it has none. All messages in the state must be
 * ones that their receivers ignore.
 */
export function thinBacklog(runState: RunState): RunState {
  const cells = runState.cells.map((cell) => (cell instanceof WalkMailbox ? dropSurplusMessages(cell) : cell));
  return cells.every((cell, component) => cell === runState.cells[component]) ? runState : { ...runState, cells };
}

function dropSurplusMessages(mailbox: WalkMailbox): WalkMailbox {
  const { network, arrivals } = mailbox;
  if (arrivals.length <= MAX_IGNORED.copies) return mailbox;
  const counts = new Map<unknown, number>();
  const hasRoom = (group: unknown, limit: number) => incrementCount(counts, group) <= limit;
  const isKept = (move: InternedEvent) =>
    hasRoom(move, MAX_IGNORED.copies) && hasRoom(`${move.sender} ${move.eventType}`, MAX_IGNORED.ofType);
  const retained = arrivals.filter(isKept);
  return retained.length === arrivals.length ? mailbox : new WalkMailbox(network, retained);
}
