/**
 * Stores the selected step, the explored run and the overview's filters in the URL fragment, so that they survive a
 * reload and can be shared.
 */

export function readStepFromUrl(last: number): number | undefined {
  const step = readFromUrl("step");
  return /^\d+$/.test(step) && Number(step) <= last ? Number(step) : undefined;
}

export const readFromUrl = (name: string): string => parseFragment().get(name) ?? "";

export function writeToUrl(name: string, value: string): void {
  const fragment = parseFragment();
  fragment.set(name, value);
  history.replaceState(null, "", `#${fragment}`);
}

/** Returns the choices that make up the explored run: the initial state, then one per step. */
export function readPathFromUrl(): readonly number[] | undefined {
  const path = readFromUrl("run");
  return /^\d+(\.\d+)*$/.test(path) ? path.split(".").map(Number) : undefined;
}

/** Pushes a run onto the browser history so that the back button works. The selection resets to the last step. */
export function pushPathToUrl(path: readonly number[]): void {
  history.pushState(null, "", `#run=${path.join(".")}`);
}

/** Parses the URL fragment. `#3` is shorthand for step 3. */
function parseFragment(): URLSearchParams {
  const text = location.hash.slice(1);
  return new URLSearchParams(/^\d+$/.test(text) ? { step: text } : text);
}
