/** Changes code as text, at the offsets of its syntax tree. Unlike printing a changed tree, this keeps the layout. */
import { basename } from "node:path";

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

/** Like `applyInsertions`, for text without line breaks. An inline source map keeps the columns of stack traces. */
export function applyInsertionsWithMap(file: string, code: string, insertions: readonly Insertion[]): string {
  const added = Map.groupBy(insertions, ([offset]) => offset);
  // A segment has the distances from the previous one: in the new column, the file, the line and the old column.
  let [mappings, column, previous, distance] = ["AAAA", 0, 0, 0];
  for (const { 0: token, index } of code.matchAll(/\w+|./gs)) {
    for (const [, text] of added.get(index) ?? []) distance += text.length;
    if (distance > 0) mappings += `,${encodeVlq(distance)}AA${encodeVlq(column - previous)}`;
    if (token === "\n") mappings += `;AAC${encodeVlq(-column)}`;
    [column, previous, distance] = token === "\n" ? [0, 0, 0] : [column + token.length, column, token.length];
  }
  const map = JSON.stringify({ version: 3, sources: [encodeURIComponent(basename(file))], names: [], mappings });
  return `${applyInsertions(code, insertions)}\n//# sourceMappingURL=data:application/json;base64,${btoa(map)}`;
}

function encodeVlq(value: number): string {
  // A Base64 digit has the six highest bits of a byte. The first of them says that another digit follows.
  const toDigit = (bits: number) => btoa(String.fromCharCode(bits << 2)).charAt(0);
  const encode = (rest: number): string => (rest < 32 ? toDigit(rest) : toDigit(32 + (rest % 32)) + encode(rest >> 5));
  return encode(value < 0 ? 1 - 2 * value : 2 * value);
}
