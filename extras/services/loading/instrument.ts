/**
 * Instruments a bundle with calls to the functions in `Probes`. Line numbers are preserved, so the source map stays
 * valid.
 */
import { createRequire } from "node:module";
import type * as Babel from "@babel/parser";
import type { Class, Identifier, Node } from "@babel/types";
import { isInPackage, type Mapped, placeText } from "../replay/stack.ts";
import { HELPERS } from "./async-generators.ts";

type Insertion = readonly [offset: number | null | undefined, text: string];

export function instrumented(code: string, mapped: Mapped): string {
  const { parse } = createRequire(import.meta.url)("@babel/parser") as typeof Babel;
  const { program } = parse(code, { allowReturnOutsideFunction: true, attachComment: false });
  const insertions: Insertion[] = [];
  visit(program, (node) => {
    insertions.push(...forErrors(node), ...forHelpers(node), ...forVariables(node, mapped), ...forPrivateFields(node));
    return true;
  });
  const sorted = (insertions as [number, string][]).sort(([one], [other]) => one - other);
  const pieces = sorted.map(([offset, text], at) => code.slice(sorted[at - 1]?.[0] ?? 0, offset) + text);
  return pieces.join("") + code.slice(sorted.at(-1)?.[0] ?? 0);
}

/** Visits a node, and its descendants if `see` returns true. */
function visit(node: Node, see: (node: Node) => boolean): void {
  if (!see(node)) return;
  for (const field of Object.values(node))
    for (const child of Array.isArray(field) ? field : [field]) if (typeof child?.type === "string") visit(child, see);
}

/** Returns the offset after the opening brace of a block, and after its directives, which must come first. */
function startOf(block: Node): number {
  const directive = "directives" in block ? block.directives.at(-1) : undefined;
  return directive?.end ?? (block.start as number) + Number(block.type !== "Program");
}

function forErrors(node: Node): Insertion[] {
  if (node.type !== "CatchClause" || !node.param) return [];
  if (node.param.type === "Identifier") return [[startOf(node.body), `$probes.caught(${node.param.name});`]];
  // A pattern gives the error no name, so an outer clause sees it first.
  return [
    [node.param.start, "$error) { $probes.caught($error); try { throw $error; } catch ("],
    [node.end, "}"],
  ];
}

/** Returns the arguments if the node is a call to the named function, and an empty array otherwise. */
const argumentsOf = (node: Node | undefined, name: string) =>
  node?.type === "CallExpression" && node.callee.type === "Identifier" && node.callee.name === name
    ? node.arguments
    : [];

const wrapped = ({ start, end }: Node, callee: string): Insertion[] => [
  [start, `${callee}((`],
  [end, "))"],
];

/** Changes how the bundler's helpers are defined and called. */
function forHelpers(node: Node): Insertion[] {
  if (node.type === "VariableDeclarator" && node.id.type === "Identifier" && Object.hasOwn(HELPERS, node.id.name))
    return [[node.id.end, ` = $probes.helpers.${node.id.name}, ${node.id.name}$replaced`]];
  if (argumentsOf(node, "__esm").length + argumentsOf(node, "__commonJS").length > 0)
    return wrapped(node, "$probes.importing");
  const insertions: Insertion[] = [];
  // The bundler's variables for a `for await` loop would keep the error of its previous run, and throw it again.
  const [iterator, ...others] = node.type === "VariableDeclaration" ? node.declarations : [];
  if (iterator?.init && argumentsOf(iterator.init, "__forAwait").length > 0)
    for (const { name } of others.flatMap(({ id }) => declaredBy(id)))
      insertions.push([iterator.start, `${name} = void 0, `]);
  // In Node.js mode, a replaced module would be treated as CommonJS, and its default export ignored.
  const [imported, isNodeMode] = argumentsOf(node, "__toESM");
  if (isNodeMode && argumentsOf(imported, "require").length > 0) insertions.push([isNodeMode.end, " && 0"]);
  const [, , generator] = argumentsOf(node, "__asyncGenerator");
  if (generator?.type === "FunctionExpression")
    visit(generator.body, (each) => {
      // An async generator awaits what it returns before it runs `finally` blocks.
      if (each.type === "ReturnStatement" && each.argument)
        insertions.push(...wrapped(each.argument, "yield new __await"));
      if (each.type === "YieldExpression" && each.delegate && each.argument)
        insertions.push(...wrapped(each.argument, "$probes.helpers.__delegate"));
      return !("params" in each);
    });
  return insertions;
}

function forVariables(node: Node, mapped: Mapped): Insertion[] {
  if (node.type === "Program" || node.type === "BlockStatement") {
    const probe = variablesProbe(node.body, mapped);
    return probe ? [[startOf(node), `${probe};`]] : [];
  }
  if (node.type === "ClassDeclaration" || node.type === "ClassExpression") return forInstances(node, mapped);
  if (!("params" in node && "body" in node)) return [];
  const { params, body } = node;
  const probe = variablesProbe(params, mapped);
  if (!probe) return [];
  if (body.type === "BlockStatement") return [[startOf(body), `${probe};`]];
  return [
    [body.start, `(${probe}, `],
    [body.end, ")"],
  ];
}

/** An instance may be reachable only through the methods that it has bound or passed on. */
function forInstances(node: Class, mapped: Mapped): Insertion[] {
  const probe = probeOf([{ name: "this", node, value: "this" }], mapped);
  if (!probe) return [];
  if (!node.superClass) return [[startOf(node.body), `#$instance = ${probe};`]];
  // A base constructor may return an existing object, which could not be given a private field again.
  return node.body.body.flatMap((member): Insertion[] => {
    if (member.type === "ClassMethod" && member.kind === "constructor") return [[startOf(member.body), `${probe};`]];
    if (member.type !== "ClassProperty" || member.static || !member.value) return [];
    return [
      [member.value.start, `(${probe}, `],
      [member.value.end, ")"],
    ];
  });
}

function variablesProbe(declarations: readonly Node[], mapped: Mapped): string | undefined {
  const declared = declarations.flatMap(declaredBy).map((node) => ({ name: node.name, node, value: node.name }));
  return probeOf(declared, mapped);
}

function probeOf(all: readonly { name: string; node: Node; value: string }[], mapped: Mapped): string | undefined {
  const variables = all.flatMap(({ name, node: { loc }, value }) => {
    const source = loc && mapped.sourceOf(loc.start.line, loc.start.column + 1);
    if (!source || isInPackage(source.file)) return [];
    return [`[${JSON.stringify(name)}, ${JSON.stringify(placeText(source))}, () => ${value}]`];
  });
  return variables.length === 0 ? undefined : `$probes.variables?.([${variables.join(", ")}])`;
}

/** Returns the variables, functions and classes that a statement or a pattern declares. */
function declaredBy(node: Node | null | undefined): Identifier[] {
  switch (node?.type) {
    case "Identifier":
      return [node];
    case "VariableDeclaration":
      return node.declarations.flatMap(({ id }) => declaredBy(id));
    case "ClassDeclaration":
    case "FunctionDeclaration":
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

/**
 * Private fields are readable only inside their class, so this adds a field whose initializer passes a reader function
 * to the probe.
 */
function forPrivateFields(node: Node): Insertion[] {
  if (node.type !== "ClassBody") return [];
  return [true, false].flatMap((isStatic): Insertion[] => {
    const fields = node.body.flatMap((member) =>
      member.type === "ClassPrivateProperty" && member.static === isStatic ? [`this.#${member.key.id.name}`] : [],
    );
    const probe = `$probes.privateFields?.(this, () => [${fields.join(", ")}]);`;
    return fields.length === 0 ? [] : [[startOf(node), isStatic ? `static { ${probe} }` : `#$probe = ${probe}`]];
  });
}
