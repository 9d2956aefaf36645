/**
 * Adds two kinds of probes to a bundle. `$caught` sees every error that a `catch` clause receives, and `$variables`
 * gets access to the top-level variables of the user's modules. No probe moves a line, so the source map stays valid.
 */
import { createRequire } from "node:module";
import type * as Babel from "@babel/parser";
import type { Node, Statement } from "@babel/types";
import { isInPackage, type Mapped, placeText } from "../replay/stack.ts";

/** A top-level variable, as `$variables` receives it. */
export type Variable = readonly [name: string, place: string, read: () => unknown];

type Insertion = readonly [offset: number, text: string];

export function instrumented(code: string, mapped: Mapped): string {
  const { parse } = createRequire(import.meta.url)("@babel/parser") as typeof Babel;
  const { program } = parse(code, { allowReturnOutsideFunction: true, attachComment: false });
  const insertions: Insertion[] = [[code.length, variablesProbe(program.body, mapped)]];
  visit(program, (node) => {
    if (node.type === "CatchClause" && node.param?.type === "Identifier")
      insertions.push([(node.body.start as number) + 1, `$caught(${node.param.name});`]);
    const body = commonModuleIn(node);
    if (body !== undefined) insertions.push([(body.end as number) - 1, variablesProbe(body.body, mapped)]);
  });
  insertions.sort(([one], [other]) => one - other);
  return insertions.map(([offset, text], at) => code.slice(insertions[at - 1]?.[0] ?? 0, offset) + text).join("");
}

function visit(node: Node, see: (node: Node) => void): void {
  see(node);
  for (const field of Object.values(node))
    for (const child of Array.isArray(field) ? field : [field]) if (typeof child?.type === "string") visit(child, see);
}

/** Returns the body of a CommonJS module, which the bundler writes as `__commonJS({ "path"() { … } })`. */
function commonModuleIn(node: Node) {
  if (node.type !== "CallExpression" || node.callee.type !== "Identifier" || node.callee.name !== "__commonJS") return;
  const [wrapper] = node.arguments;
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
