/** Distinguishes the seeded bugs of safety from those of liveness. */
import type { Checkable } from "synod";

/** These have the form of an invariant: from every state, a fault-free run reaches a goal. */
const ABOUT_LIVENESS = ["progress", "a-stable-leader-answers"];

export function isSafetyBug({ properties, expect }: Checkable): boolean {
  if (expect === undefined || ABOUT_LIVENESS.includes(expect.violates)) return false;
  return properties.some(({ name, kind }) => name === expect.violates && (kind === "always" || kind === "step"));
}
