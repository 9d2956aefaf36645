// The error for a class instance in a state points to the docs on extracting a reducer.
import { readFileSync } from "node:fs";
import { canonicalText, type SynodError } from "synod";
import { expect, test } from "vitest";

function hintFor(value: unknown): string | undefined {
  try {
    return void canonicalText({ value });
  } catch (thrown) {
    return (thrown as SynodError).hint;
  }
}

test("the hint for a class instance links to a section that exists", () => {
  class Voter {}
  const [, page, anchor] = /node_modules\/synod\/(docs\/\S+)#([\w-]+)/.exec(hintFor(new Voter()) ?? "") ?? [];
  expect(page).toBeDefined();
  const headings = readFileSync(new URL(`../../${page}`, import.meta.url), "utf8").match(/(?<=^#+ ).*/gm);
  expect(headings?.map((heading) => heading.toLowerCase().replaceAll(" ", "-"))).toContain(anchor);
});

test.each([new Date(0), /a/, new Uint8Array(1), Buffer.from("a"), new Error("a"), Number.NaN])(
  "the hint for %o, which has no reducer to extract, does not",
  (value) => expect(hintFor(value)).toMatch(/^Use null.*Map or Set\.$/),
);
