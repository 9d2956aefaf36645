/**
 * Suggests fairness for a step that a liveness counterexample never takes. Fairness removes runs, so the wrong advice
 * hides a bug: a protocol that blocks would pass once the blocked node is bound to crash.
 */
import type { Event } from "../define/event.ts";
import type { System } from "../define/system.ts";
import { describeEvent } from "./describe.ts";

/** Only its name shows that an action models a fault. A false match costs no more than the advice. */
const FAULTS = [
  /\b(crash|fail(?!over)|fault|kill|halt|stop|shut|reboot|restart|reset|destroy|pause|freez|stall|panic|power)/,
  /\b(die[sd]?|dead|death|down|offline|hangs?|breaks?|leaves?|quits?|exits?|gives? up)\b/,
  /\b(los[est]|drop|duplicat|corrupt|wipe|forget|partition|disconnect|isolat|cut|split|outage)/,
  /\b(nemesis|chaos|adversar|attack|byzantine)/,
];

function looksLikeFault(description: string): boolean {
  const words = description.replace(/(?<=[a-z])(?=[A-Z\d])|_/g, " ").toLowerCase();
  return FAULTS.some((pattern) => pattern.test(words));
}

/** Returns a sentence about some events that are never taken, or undefined if none of them should become fair. */
export function fairnessAdvice(system: System<unknown>, untaken: readonly Event[]): string | undefined {
  const steps = untaken
    .filter((event) => system.isUnfairByDefault?.(event))
    .map((event) => describeEvent(event))
    .filter((description) => !looksLikeFault(description));
  if (steps.length === 0) return undefined;
  const condition = `If the real system guarantees ${steps.join(" or ")}`;
  return `${condition}, mark it fair: true, which assumes that no run postpones it forever`;
}
