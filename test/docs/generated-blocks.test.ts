// A mistake in the markers of a page must fail its test, or the block would silently go stale.
import { expect, test } from "vitest";
import { withBlocks } from "./generated-blocks.ts";

const START = "<!-- generated: a -->";
const END = "<!-- end: a -->";

test("replaces only the text between the markers", () => {
  const page = withBlocks(`before\n${START}\nold\n${END}\nafter\n`, { a: "$& new" });
  expect(page).toBe(`before\n${START}\n\n$& new\n\n${END}\nafter\n`);
});

test.each([
  ["no start marker", END, `${START} is missing`],
  ["no end marker", START, `${END} is missing`],
  ["markers in the wrong order", END + START, `${END} is missing`],
  ["a repeated block", START + END + START + END, `${START} is repeated`],
  ["a block that nothing generates", `${START}${END}<!-- generated: b -->`, 'nothing generates the block "b"'],
])("rejects a page with %s", (_, page, message) => {
  expect(() => withBlocks(page, { a: "new" })).toThrow(message);
});
