/** Tells apart events that differ only in the order of entries, which `isSameEvent` ignores. */
import { toOrderText } from "../values/entry-order.ts";
import { canonicalText } from "../values/value.ts";
import type { Event } from "./event.ts";

/**
 * Returns a string that tells apart the same events if a message or an option in them has its entries in another order.
 * An action of a transition system has no such order.
 */
export function toEventOrderText(event: Event | undefined): string {
  if (event === undefined || event.kind === "action") return "";
  const interrupted = event.kind === "restart" ? toEventOrderText(event.within) : "";
  return toOrderText(["message" in event && event.message, event.chose]) + interrupted;
}

/** Returns a string that is equal for the same events whose entries are in the same order. */
export const toEventKey = (event: Event): string => canonicalText(event) + toEventOrderText(event);
