/** Finds the code of a file that runs only on a violation or an exception, and so is not meant to run in a pass. */
import type { Node } from "@babel/types";
import { type AstPath, findAstPaths, isCall, isFunction, listChainNames } from "./ast-path.ts";
import { readName } from "./tree.ts";

const FAILING_FUNCTION = /^((\w+\.)?violation|assert\.fail|assertNever|unreachable)$/;

/** Returns the code that always ends in a failure, and the functions that only such code uses. */
export function findFailureCode(paths: readonly AstPath[]): ReadonlySet<unknown> {
  const found = new Set<unknown>();
  const byName = Map.groupBy(paths, ([node]) => readName(node));
  /** The functions that always fail. */
  const failing = new Set<string>();
  const endsInFailure = ([node, parent]: AstPath) => {
    if (isCall(node)) {
      const name = listChainNames(node.callee).join(".");
      return FAILING_FUNCTION.test(name) || failing.has(name);
    }
    if (node.type === "ReturnStatement") return found.has(node.argument);
    if ("alternate" in node && found.has(node.consequent) && found.has(node.alternate)) return true;
    if (node.type === "BlockStatement") return found.has(node.body[0]);
    if (node.type === "ThrowStatement" || ("expression" in node && found.has(node.expression))) return true;
    const siblings: Node[] = parent?.type === "BlockStatement" ? parent.body : [];
    return found.has(siblings[siblings.indexOf(node) + 1]) && listJumps(node).every(([jump]) => found.has(jump));
  };
  for (let size = -1; size < found.size;) {
    size = found.size;
    for (const path of paths.toReversed()) {
      const [node, parent] = path;
      if (endsInFailure(path)) found.add(node);
      const id = isFunction(node) && [node, parent].map((each) => each && "id" in each && each.id).find(Boolean);
      if (!id) continue;
      if (found.has(node.body)) failing.add(readName(id));
      const uses = byName.get(readName(id))?.filter(([use]) => use !== id) ?? [];
      const isPrivate = !path.some(({ type }) => type.startsWith("Export"));
      if (isPrivate && uses.length > 0 && uses.every((use) => use.some((each) => found.has(each)))) found.add(node);
    }
  }
  return found;
}

const listJumps = (code: Node): AstPath[] =>
  findAstPaths(code, ({ type }) => /^(Return|Break|Continue)/.test(type)).filter((path) => !path.some(isFunction));
