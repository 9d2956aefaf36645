/** Applies every edit and probe to real source files, which must still parse. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type ParserOptions, parse } from "@babel/parser";
import { expect } from "vitest";
import { instrumentSource } from "../../../../src/tools/mutants/source/instrument.ts";
import { applyEdit, listEdits } from "../../../../src/tools/mutants/source/mutators.ts";
import { isFunction, parseSource, type SyntaxNode, walkSubtree } from "../../../../src/tools/mutants/source/syntax.ts";

export function expectValidEditsIn(directory: string): void {
  const folder = join(import.meta.dirname, "../../../..", directory);
  const paths = readdirSync(folder, { recursive: true, encoding: "utf8" }).map((file) => join(folder, file));
  for (const path of paths.filter((each) => each.endsWith(".ts"))) {
    const source = parseSource(path, readFileSync(path, "utf8"));
    const edits = listEdits(source);
    const placed = new Map(
      [...walkSubtree(source.root)].filter(isFunction).map((each) => [each as SyntaxNode, { ran: 0 }]),
    );
    for (const { probe } of edits) placed.set(probe.syntax, { ...placed.get(probe.syntax), [probe.kind]: 0 } as never);
    const options = { sourceType: "module", plugins: ["typescript"] } satisfies ParserOptions;
    expect(() => parse(instrumentSource(source, placed), options), path).not.toThrow();
    const statements = parse(source.text, options).program.body;
    for (const edit of edits) {
      // Only the top-level statement with the edit has to be parsed again.
      const { start, end } = statements.findLast((each) => Number(each.start) <= edit.syntax.start) ?? {};
      const text = applyEdit(source, edit);
      const statement = text.slice(Number(start), Number(end) + text.length - source.text.length);
      expect(statement).not.toBe(source.text.slice(Number(start), Number(end)));
      expect(() => parse(statement, options), `${path}:${edit.syntax.line}`).not.toThrow();
    }
  }
}
