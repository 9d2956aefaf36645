/** Changes code as text, at the offsets of its syntax tree. Unlike printing a changed tree, this keeps the layout. */

/** Babel's types allow a node to have no position, but a parsed node always has one. */
type SourceOffset = number | null | undefined;

/** Text to insert at an offset. If there is an `end`, the text replaces the code up to there. */
export type Insertion = readonly [offset: SourceOffset, text: string, end?: number];

/** Returns the code with its insertions. Those at the same offset keep their order. */
export function applyInsertions(code: string, insertions: readonly Insertion[]): string {
  const sorted = (insertions as [number, string, number?][]).toSorted(([one], [other]) => one - other);
  let result = "";
  let position = 0;
  for (const [offset, text, end = offset] of sorted) {
    result += code.slice(position, offset) + text;
    position = end;
  }
  return result + code.slice(position);
}
