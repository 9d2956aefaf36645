/**
 * Finds out from source code whether the key of a cache entry determines its value. If it does not, the first caller
 * decides what all others get. In a model, those are other nodes and other runs, which then agree by accident, and no
 * repetition of a call shows it. The *inputs* of an entry are `this` and the parameters of the code that stores it.
 */
import type { Node } from "@babel/types";
import {
  type AstPath,
  findAstPaths,
  getFieldName,
  isCall,
  isFunction,
  isMember,
  listChainNames,
  readName,
  unwrapExpression,
} from "./ast-path.ts";
import { findBlock, isDeclaration, isReference } from "./bindings.ts";

/** Returns whether the value of an entry uses an input that none of its keys do. `store` is the code that stores it. */
export function hasIncompleteKey(store: AstPath, keys: readonly Node[], value: Node): boolean {
  const functions: readonly Node[] = store.filter(isFunction);
  const isName = ({ type }: Node) => type === "Identifier" || type === "ThisExpression";
  const names = findAstPaths(functions.at(-1), isName);
  const listReads = (code: Node) => names.filter((path) => path.includes(code) && isReference(path));
  /** Returns the declarations that a name refers to, if they belong to one of the functions. */
  const resolve = (read: AstPath): AstPath[] => {
    const all = names.filter((path) => readName(path[0]) === readName(read[0]) && isDeclaration(path));
    const byBlock = Map.groupBy(all, findBlock);
    const block = read.find((node) => byBlock.has(node));
    return (byBlock.get(block) ?? []).filter((path) => functions.some((fn) => fn === path.find(isFunction)));
  };
  const listSourceReads = (declaration: AstPath) => listSources(declaration, names).flatMap(listReads);

  const inKeys = new Set(keys.flatMap(listReads));
  for (const read of inKeys) {
    // One field of a variable, or of a pattern, is only a part of what it was computed from.
    const whole = resolve(read).filter(([, parent]) => parent?.type === "VariableDeclarator");
    if (listFields(read).length === 1) for (const source of whole.flatMap(listSourceReads)) inKeys.add(source);
  }
  const keyFields = [...inKeys].map(listFields);

  const inValue = new Set(listReads(value));
  for (const read of inValue) {
    const fields = listFields(read);
    if (keyFields.some((key) => key.every((name, at) => name === fields[at]))) continue;
    const [name, parent] = read;
    const declarations = resolve(read);
    // A callback that computes the value may well depend on the key alone.
    const isCalled = isCall(parent) && parent.callee === name;
    if (name.type === "ThisExpression" || (!isCalled && declarations.some(isParameter))) return true;
    for (const source of declarations.flatMap(listSourceReads)) inValue.add(source);
  }
  return false;
}

function isParameter(declaration: AstPath): boolean {
  const at = declaration.findIndex(isFunction);
  const fn = declaration[at];
  return isFunction(fn) && fn.params.some((each) => each === declaration[at - 1]);
}

/** Returns a name and the fields that are selected from it, without a method: `a.b.c()` has `a` and `b`. */
function listFields(read: AstPath): string[] {
  const fields = [readName(read[0])];
  for (const [at, node] of read.entries()) {
    if (at === 0 || unwrapExpression(node) !== node) continue;
    const parent = read[at + 1];
    const field = isMember(node) && node.object === read[at - 1] ? getFieldName(node) : undefined;
    if (field === undefined || (isCall(parent) && parent.callee === node)) break;
    fields.push(field);
  }
  return fields;
}

/** Returns the code that decides the value of a local variable: what initialises or changes it, and when. */
function listSources(declaration: AstPath, names: readonly AstPath[]): Node[] {
  const at = declaration.findIndex((node) => isFunction(node) || node.type === "VariableDeclarator");
  const [declarator, , loop] = declaration.slice(at);
  if (declarator?.type !== "VariableDeclarator") return [];
  const name = readName(declaration[0]);
  const changes = names
    .filter((path) => readName(path[0]) === name && path.some((node) => node === loop))
    .flatMap((path) => {
      const start = path.findIndex((node, inner) => findChanged(node, path[inner + 1]) === name);
      const around = start < 0 ? [] : path.slice(start).filter((node) => !declaration.includes(node));
      return around.flatMap((node, outer) => (outer === 0 ? node : listConditions(node)));
    });
  return [...(declarator.init ? [declarator.init] : listConditions(loop)), ...changes];
}

/** Returns the variable that an expression assigns, or on which it calls a method for its effect. */
function findChanged(node: Node, parent: Node | undefined): string | undefined {
  if (node.type === "AssignmentExpression") return listChainNames(node.left)[0];
  if (node.type === "UpdateExpression") return listChainNames(node.argument)[0];
  return isCall(node) && parent?.type === "ExpressionStatement" ? listChainNames(node.callee)[0] : undefined;
}

/** Returns the code that decides whether, or with which items, the inside of a statement runs. */
function listConditions(node: Node | undefined): Node[] {
  if (node?.type === "ForOfStatement" || node?.type === "ForInStatement") return [node.right];
  if (node?.type === "SwitchStatement") return [node.discriminant];
  return node !== undefined && "test" in node && node.test ? [node.test] : [];
}
