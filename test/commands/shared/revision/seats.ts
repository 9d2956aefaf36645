// A small model whose rule is in a file of its own, and a bug in that rule.
export const MODEL = `import { always, defineModel, transitionSystem, violation } from "synod";
import { hasRoom } from "./rules.js";
function book({ taken }) {
  if (!hasRoom(taken)) return undefined;
  return { taken: taken + 1 };
}
export const seats = defineModel({ name: "seats", about: "two seats", build: () => ({
  system: transitionSystem({ initial: { taken: 0 }, actions: [{ name: "book", reads: ["taken"], next: book }] }),
  properties: [always("not-overbooked", ({ taken }) => (taken > 2 ? violation("overbooked") : undefined))],
}) });
`;

export const RULES = `export function hasRoom(taken) {
  const seats = 2;
  return taken < seats;
}
`;

export const withBug = (rules: string) => rules.replace("<", "<=");

/** Returns the place of the first annotation, such as `rules.js:3`. */
export const annotationIn = (stdout: string) => /::error file=([^,]+),line=(\d+)/.exec(stdout)?.slice(1).join(":");
