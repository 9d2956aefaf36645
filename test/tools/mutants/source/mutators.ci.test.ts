// The edits that the mutation operators propose, and the comments that dismiss them.
import { expect, test } from "vitest";
import { parseDismissalComments } from "../../../../src/tools/mutants/source/dismissals.ts";
import { applyEdit, listEdits } from "../../../../src/tools/mutants/source/mutators.ts";
import { parseSource } from "../../../../src/tools/mutants/source/syntax.ts";
import { expectValidEditsIn } from "./valid-edits.ts";

function mutantsOf(code: string): string[] {
  const source = parseSource("/model.ts", code);
  return listEdits(source).map((edit) => applyEdit(source, edit));
}

test.each<[code: string, mutants: string[]]>([
  ["if (a) return;", ["if (true) return;", "if (false) return;"]],
  ["if (!a) return;", ["if (!true) return;", "if (!false) return;"]],
  ["if (a && !b) return;", ["if (false) return;", "if (true && !b) return;", "if (a && true) return;"]],
  ["if (a || b) return;", ["if (true) return;", "if (false || b) return;", "if (a || false) return;"]],
  ["return a < b;", ["return true;", "return false;", "return a <= b;", "return a > b;"]],
  ["return (a ?? 0) === b;", ["return true;", "return false;", "return (0) === b;"]],
  ["while (a >= b);", ["while (a > b);", "while (a <= b);"]],
  ["return a + 1;", ["return a;"]],
  ["return a - b;", ["return a + b;"]],
  ['return "a" + b;', []],
  ["return 2 * Math.max(a, b | c);", ["return 2 * Math.min(a, b | c);", "return 2 * a;", "return 2 * (b | c);"]],
  ["return a || b;", []],
  ["const a = b.filter((c) => c.ok);", ["const a = b.filter((c) => true);", "const a = b.filter((c) => false);"]],
  [
    "const a = b.some(() => { return c; });",
    ["const a = b.some(() => { return true; });", "const a = b.some(() => { return false; });"],
  ],
  ["for (const a of b) c.push(a);", ["for (const a of b) {}"]],
  ["return context.send(a);", ["return undefined;"]],
  ["return { ...a, b, c: 0 };", ["return { ...a, ...{}, c: 0 };", "return { ...a, b, ...{} };"]],
  ["return { b, c: 0 };", []],
  ["const f = (s) => (s.a = 1);", ["const f = (s) => (undefined);"]],
  ["return { on: { a: (s) => ({ b: 1, c: s.c }) } };", ["return { on: { a: (s) => ({ b: s.b, c: s.c }) } };"]],
  ["const f = () => [{ b }], g = { next: f };", ["const f = () => [{ ...{} }], g = { next: f };"]],
  ["return { next: () => ({ b }) };", ["return { next: () => ({ ...{} }) };"]],
  ['return { durable: ["a"] };', ["return { durable: [...[]] };"]],
  ['if (a > b) return reached("a");', []],
  [
    '{ if (a) b(); else reached("a"); c(); }',
    ['{ if (a) {} else reached("a"); c(); }', '{ if (a) b(); else reached("a"); {} }'],
  ],
  ['{ b(); reached("a"); }', ['{ {} reached("a"); }']],
  ["return { limit: 3, holds: ({ n }) => n < 3 };", []],
  ["return Math.max(0, -a).b;", ["return Math.min(0, -a).b;", "return (0).b;", "return (-a).b;"]],
  ["console.log(a);", []],
  ["type A = B extends C ? 1 : 2;", []],
])("the mutants of %s", (code, mutants) => {
  expect(mutantsOf(code)).toEqual(mutants);
});

test("the starter stays valid with probes, and with any one edit", () => expectValidEditsIn("starter"));

test.each<[what: string, code: string, covered: [reason: string, from: number, to: number]]>([
  ["the next statement", "// synod-dismiss: why\nf(\n1);\ng();", ["why", 2, 3]],
  ["its own line if it follows code", "f(); // synod-dismiss: why\ng();", ["why", 1, 1]],
  ["only the header of an if", "// synod-dismiss: why\nif (a) {\nf();\n}", ["why", 2, 2]],
  ["a whole function", "/** synod-dismiss: why */\nfunction f() {\ng();\n}", ["why", 2, 4]],
  ["code after a long reason", "// synod-dismiss: for\n// two reasons\nf();", ["for two reasons", 3, 3]],
  ["code without a reason", "// synod-dismiss: ...\nf();", ["", 2, 2]],
  ["code with only a linter's suffix", "// synod-dismiss-next-line\nf();", ["", 2, 2]],
  ["nothing after a blank line", "// synod-dismiss: why\n\nf();", ["why", 1, 1]],
  ["an else clause", "if (a) f();\n// synod-dismiss: why\nelse g();", ["why", 3, 3]],
  ["nothing at the end of a block", "function f() {\n// synod-dismiss: why\n}\ng();", ["why", 2, 2]],
])("a dismissal covers %s", (_, code, [reason, from, to]) => {
  expect(parseDismissalComments(parseSource("/model.ts", code))).toMatchObject([{ reason, from, to }]);
});

test("a string is not a dismissal", () => {
  expect(parseDismissalComments(parseSource("/model.ts", 'f("// synod-dismiss: why");'))).toEqual([]);
});
