/**
 * Messages and validation try calls that the search has not applied, such as one that was refused because it is
 * invalid. A sequential specification or a program may then throw, which must not hide the verdict.
 */

/** Returns undefined if `attempt` throws. */
export function tryOrUndefined<Value>(attempt: () => Value): Value | undefined {
  try {
    return attempt();
  } catch {
    return undefined;
  }
}
