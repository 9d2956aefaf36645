/**
 * The bundler turns `async` functions into ordinary ones. This restores their prototype, by which code such as a hook
 * runner decides whether to await them.
 */
import type { Node } from "@babel/types";
import { type Insertion, loadBabelTypes } from "../../internal.ts";
import { argumentsOf, scopeOf, startOf, wrapped } from "./syntax.ts";

/** The prototypes, keyed by the bundler's helper that runs the body of such a function. */
const PROTOTYPES: Readonly<Record<string, object>> = {
  __async: Object.getPrototypeOf(async () => undefined),
  __asyncGenerator: Object.getPrototypeOf(async function* () {}),
};

/** A method may have a computed name, so it is recognized by a comment at the end of its code. */
const MARK = /\/\*(__async\w*)\*\/\)(?:\)|;\s*\})?$/;

/** Returns the call that runs the body of a function, if that function was `async`. */
function helperCallOf(node: Node): { readonly helper: string; readonly end: number } | undefined {
  if (!loadBabelTypes().isFunction(node)) return undefined;
  const last = node.body.type === "BlockStatement" ? node.body.body.at(-1) : node.body;
  const call = last?.type === "ReturnStatement" ? last.argument : last;
  const helper = Object.keys(PROTOTYPES).find((name) => argumentsOf(call, name).length > 0);
  return helper === undefined ? undefined : { helper, end: call?.end as number };
}

export function forAsyncFunctions(node: Node): Insertion[] {
  const insertions: Insertion[] = [];
  const call = helperCallOf(node);
  if (call) insertions.push([call.end - 1, `/*${call.helper}*/`]);
  if (call && loadBabelTypes().isExpression(node)) insertions.push(...wrapped(node, "$probes.asyncFunction"));
  if (node.type === "ObjectExpression" && node.properties.some(helperCallOf))
    insertions.push(...wrapped(node, "$probes.asyncMethods"));
  if (node.type === "ClassBody" && node.body.some(helperCallOf))
    insertions.push([startOf(node), "static { $probes.asyncMethods(this); $probes.asyncMethods(this.prototype); }"]);
  const scope = scopeOf(node);
  for (const each of scope?.declarations ?? [])
    if (scope && each.type === "FunctionDeclaration" && helperCallOf(each))
      insertions.push(...scope.prefixed(`$probes.asyncFunction(${each.id?.name})`));
  return insertions;
}

/** Restores the prototype of a value if it is a function that was `async`. */
export function asyncFunction<T>(value: T): T {
  const helper = typeof value === "function" && MARK.exec(Function.prototype.toString.call(value))?.[1];
  return helper ? Object.setPrototypeOf(value, PROTOTYPES[helper] as object) : value;
}

export function asyncMethods<T extends object>(owner: T): T {
  for (const key of Reflect.ownKeys(owner)) asyncFunction(Object.getOwnPropertyDescriptor(owner, key)?.value);
  return owner;
}

/** Replaces the function of the same name in `node:util/types`. */
export const isAsyncFunction = (value: unknown): boolean =>
  typeof value === "function" && Object.values(PROTOTYPES).includes(Object.getPrototypeOf(value));
