/** Recognises the reads of an outer variable through which no step can learn about an earlier one. */
import type { Node } from "@babel/types";
import {
  type AstPath,
  findAstPaths,
  findIdentifiers,
  getMethodName,
  isCall,
  isFunction,
  listChainNames,
  readName,
} from "./ast-path.ts";

/** Returns the statement that discards all that an identifier's variable holds, such as `seen.clear();`. */
export function findReset(path: AstPath): AstPath | undefined {
  const at = path.findIndex(({ type }) => type.endsWith("Statement"));
  const statement = path[at];
  if (statement?.type !== "ExpressionStatement" || statement.start !== path[0].start) return undefined;
  const mentions = findIdentifiers(statement).filter(([node]) => readName(node) === readName(path[0]));
  return isReset(statement.expression) && mentions.length === 1 ? [statement, ...path.slice(at + 1)] : undefined;
}

function isReset(node: Node): boolean {
  const listFields = (target: Node) => listChainNames(target).slice(1).join();
  if (isCall(node)) return /^(clear|fill)$/.test(listFields(node.callee)) && node.arguments.length <= 1;
  if (node.type !== "AssignmentExpression" || node.operator !== "=") return false;
  const isZero = node.right.type === "NumericLiteral" && node.right.value === 0;
  return node.left.type === "Identifier" || (isZero && listFields(node.left) === "length");
}

/** Returns whether a reset always runs before a node. `path` must include the block of the reset. */
export function followsReset(path: readonly Node[], [reset, block]: readonly Node[]): boolean {
  if (block?.type !== "BlockStatement") return false;
  const statement = path[path.indexOf(block) - 1];
  const isAfter = (node: Node | undefined) => Number(reset?.end) <= Number(node?.start);
  if (statement?.type !== "FunctionDeclaration") return isAfter(statement);
  // A declared function can be called from above, perhaps through another one.
  const hoisted = block.body.flatMap((each) => (each.type === "FunctionDeclaration" && each.id?.name) || []);
  return findIdentifiers(block).every(([node]) => isAfter(node) || !hoisted.includes(readName(node)));
}

/** Returns whether an identifier only helps to update or print its variable, as in `if (n > most) most = n;`. */
export function isBookkeeping(path: AstPath): boolean {
  const statement = path.find((node) => isFunction(node) || /(Statement|Declaration)$/.test(node.type));
  return statement !== undefined && onlyUpdates(statement, path) && !hasOtherEffect(statement, path);
}

const isOwn = (target: Node, [name]: AstPath): boolean => listChainNames(target)[0] === readName(name);

/** Returns whether a part of a statement may change something else, as in `clock.now = tick(self, clock.now)`. */
function hasOtherEffect(statement: Node, read: AstPath): boolean {
  const parameters = listParameters(read);
  return findAstPaths(statement).some(([node]) => {
    if (node.type === "AssignmentExpression") return !isOwn(node.left, read);
    if (node.type === "UpdateExpression") return !isOwn(node.argument, read);
    if (!isCall(node) || isOwn(node.callee, read)) return false;
    if (node.callee.type !== "Identifier") return /^(pop|shift|splice|delete)$/.test(getMethodName(node) ?? "");
    return read.includes(node) && node.arguments.some((each) => parameters.includes(readName(each)));
  });
}

/** Returns the names in the parameters of the functions in a path. */
export const listParameters = (path: AstPath): string[] =>
  path.filter(isFunction).flatMap(({ params }) => params.flatMap(findIdentifiers).map(([node]) => readName(node)));

function onlyUpdates(node: Node, read: AstPath): boolean {
  switch (node.type) {
    case "IfStatement":
      return [node.consequent, node.alternate].every((branch) => !branch || onlyUpdates(branch, read));
    case "BlockStatement":
      return node.body.every((each) => onlyUpdates(each, read));
    case "ExpressionStatement":
      return onlyUpdates(node.expression, read);
    case "AssignmentExpression":
      return isOwn(node.left, read);
    case "UpdateExpression":
      return isOwn(node.argument, read);
    case "CallExpression": {
      const method = getMethodName(node);
      // A log may test its length, but `if (!locks.has(key)) locks.set(…)` is how hidden state looks.
      const isUpdate = method === "push" || method === "shift" || (method === "set" && read.includes(node));
      return (isUpdate && isOwn(node.callee, read)) || listChainNames(node.callee)[0] === "console";
    }
    default:
      return false;
  }
}
