// Reads code with its insertions, part by part.
import { applyInsertions, type Insertion } from "../../internal.ts";

/** Each call of the result continues up to the given offset, and includes the insertions at that offset. */
export function createInsertionReader(code: string, insertions: readonly Insertion[]): (limit: number) => string {
  let position = 0;
  let pending = insertions as readonly (readonly [number, string, number?])[];
  return (limit) => {
    const due = pending
      .filter(([offset]) => offset <= limit)
      .map(([offset, text, end = offset]): Insertion => [offset - position, text, end - position]);
    const text = applyInsertions(code.slice(position, limit), due);
    pending = pending.filter(([offset]) => offset > limit);
    position = limit;
    return text;
  };
}
