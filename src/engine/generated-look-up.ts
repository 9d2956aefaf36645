/**
 * The look-up of all blocks of a state as generated code: one line for each group, with shifts, masks and direct tables
 * as constants. The loop in `Space.lookUp` takes over at anything unknown. Only numbers are inserted into the code.
 */
import { EMPTY_BLOCK, type GroupTable } from "./group-table.ts";
import type { Layout } from "./layout.ts";

/** Lists the offsets of the blocks with steps of the row at `base`. Returns their number, or -1 if one is unknown. */
export type LookUp = (rows: Int32Array, base: number) => number;

/** Code for more groups is so long that the JavaScript engine does not optimise it. */
const MOST_GROUPS = 400;

/**
 * Returns a look-up that is valid until the layout changes or the tables forget their offsets. It writes to `blocks`
 * and `ids`. Returns undefined if there are too many groups, or if this process may not generate code.
 */
export function generatedLookUp(
  { words, word, shift, mask }: Layout,
  tables: readonly GroupTable[],
  blocks: Int32Array,
  ids: Int32Array,
): LookUp | undefined {
  if (tables.length > MOST_GROUPS) return undefined;
  const directs = tables.map(({ direct }) => direct);
  const outside = directs.flatMap(({ across, down, columns, lines }) =>
    columns === 0 ? [] : [`id${across} >= ${columns}`, `id${down} >= ${lines}`],
  );
  const finding = directs.map(({ across, down, columns, lineLength }, group) =>
    columns === 0 ? `table${group}.find(id)` : `direct${group}[id${across} + id${down} * ${lineLength}]`,
  );
  const each = (length: number, line: (at: number) => string) => Array.from({ length }, (_, at) => line(at)).join("\n");
  // Optimised code contains the values of the constants, because the outer function runs only once. An offset is always
  // written after the list, which grows over it only if the block has steps: a mispredicted branch would cost more.
  const source = `
    ${each(tables.length, (at) => `const table${at} = tables[${at}], direct${at} = table${at}.direct.offsets;`)}
    const list = blocks, id = ids;
    return (rows, base) => {
      ${each(words, (at) => `const word${at} = rows[base + ${at}];`)}
      ${each(word.length, (at) => `const id${at} = id[${at}] = (word${word[at]} >> ${shift[at]}) & ${mask[at]};`)}
      if (${[...new Set(outside), false].join(" || ")}) return -1;
      let offset = 0, count = 0, known = 0;
      ${each(
        tables.length,
        (at) =>
          `list[count] = offset = ${finding[at]}; count += (${EMPTY_BLOCK} - offset) >>> 31; known |= offset - 1;`,
      )}
      return known < 0 ? -1 : count;
    };`;
  try {
    return new Function("tables", "blocks", "ids", source)(tables, blocks, ids);
  } catch (refused) {
    if (refused instanceof EvalError) return undefined;
    throw refused;
  }
}
