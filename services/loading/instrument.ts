/**
 * Edits a bundle. `$caught` sees every error that a `catch` clause receives, `$variables` gets access to the top-level
 * variables of the user's modules, and `$helpers` runs async generators. No edit moves a line, so the source map stays
 * valid.
 */
import { createRequire } from "node:module";
import type * as Babel from "@babel/parser";
import type { Node, Statement } from "@babel/types";
import { isInPackage, type Mapped, placeText } from "../replay/stack.ts";
import { HELPERS } from "./async-generators.ts";

/** A top-level variable, as `$variables` receives it. */
export type Variable = readonly [name: string, place: string, read: () => unknown];

type Insertion = readonly [offset: number, text: string];

export function instrumented(code: string, mapped: Mapped): string {
  const { parse } = createRequire(import.meta.url)("@babel/parser") as typeof Babel;
  const { program } = parse(code, { allowReturnOutsideFunction: true, attachComment: false });
  const insertions: Insertion[] = [];
  const insert = (offset: number | null | undefined, text: string) => insertions.push([offset as number, text]);
  visit(program, (node) => {
    if (node.type === "CatchClause" && node.param?.type === "Identifier")
      insert((node.body.start as number) + 1, `$caught(${node.param.name});`);
    if (node.type === "VariableDeclarator" && node.id.type === "Identifier" && Object.hasOwn(HELPERS, node.id.name))
      insert(node.id.end, ` = $helpers.${node.id.name}, ${node.id.name}$replaced`);
    // An async generator awaits what it returns before it runs `finally` blocks.
    for (const { start, end } of returnedByAsyncGenerator(node)) {
      insert(start, "yield new __await((");
      insert(end, "))");
    }
    const body = commonModuleIn(node);
    if (body !== undefined) insert((body.end as number) - 1, variablesProbe(body.body, mapped));
    return true;
  });
  insert(code.length, variablesProbe(program.body, mapped));
  insertions.sort(([one], [other]) => one - other);
  return insertions.map(([offset, text], at) => code.slice(insertions[at - 1]?.[0] ?? 0, offset) + text).join("");
}

/** Visits a node, and its descendants if `see` returns true. */
function visit(node: Node, see: (node: Node) => boolean): void {
  if (!see(node)) return;
  for (const field of Object.values(node))
    for (const child of Array.isArray(field) ? field : [field]) if (typeof child?.type === "string") visit(child, see);
}

/** Returns the arguments of a node that calls one of the bundler's helpers, and otherwise none. */
const argumentsOf = (node: Node, helper: string) =>
  node.type === "CallExpression" && node.callee.type === "Identifier" && node.callee.name === helper
    ? node.arguments
    : [];

/** Returns the expressions after `return` if a node is an async generator. */
function returnedByAsyncGenerator(node: Node): Node[] {
  const [, , generator] = argumentsOf(node, "__asyncGenerator");
  const returned: Node[] = [];
  if (generator?.type === "FunctionExpression")
    visit(generator.body, (each) => {
      if (each.type === "ReturnStatement" && each.argument) returned.push(each.argument);
      return !("params" in each);
    });
  return returned;
}

/** Returns the body of a CommonJS module, which the bundler writes as `__commonJS({ "path"() { … } })`. */
function commonModuleIn(node: Node) {
  const [wrapper] = argumentsOf(node, "__commonJS");
  const method = wrapper?.type === "ObjectExpression" ? wrapper.properties[0] : undefined;
  return method?.type === "ObjectMethod" ? method.body : undefined;
}

function variablesProbe(statements: readonly Statement[], mapped: Mapped): string {
  const variables = statements.flatMap(declaredBy).flatMap(({ name, loc }) => {
    const source = loc && mapped.sourceOf(loc.start.line, loc.start.column + 1);
    if (!source || isInPackage(source.file)) return [];
    return [`[${JSON.stringify(name)}, ${JSON.stringify(placeText(source))}, () => ${name}]`];
  });
  return variables.length === 0 ? "" : `;$variables([${variables.join(", ")}]);`;
}

/** Returns the variables and classes that a statement or a pattern declares. */
function declaredBy(node: Node | null | undefined): (Node & { type: "Identifier" })[] {
  switch (node?.type) {
    case "Identifier":
      return [node];
    case "VariableDeclaration":
      return node.declarations.flatMap(({ id }) => declaredBy(id));
    case "ClassDeclaration":
      return declaredBy(node.id);
    case "ObjectPattern":
      return node.properties.flatMap((each) => declaredBy(each.type === "RestElement" ? each : each.value));
    case "ArrayPattern":
      return node.elements.flatMap(declaredBy);
    case "AssignmentPattern":
      return declaredBy(node.left);
    case "RestElement":
      return declaredBy(node.argument);
    default:
      return [];
  }
}
