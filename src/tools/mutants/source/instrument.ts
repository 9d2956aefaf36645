/**
 * Inserts mutation probes into a source file. They are calls to a `ProbeRuntime` (probes.ts), which counts how the code
 * evaluates. For example, `a < b` becomes `$synod.order(7, a, "<", b)`, where 7 is the number of the probe. The result
 * behaves like the original.
 */
import { applyInsertions, type Insertion } from "../../../base/rewrite/insertions.ts";
import { loadBabelTypes } from "../../../base/rewrite/tools.ts";
import type { ProbeKind } from "./probes.ts";
import { isFunction, type ParsedSource, type SyntaxNode } from "./syntax.ts";

/** The name under which instrumented code sees its `ProbeRuntime`. */
export const PROBES_VARIABLE = "$synod";

/** The probes on each node, with their numbers. A probe on a function observes that the function was called. */
export type PlacedProbes = ReadonlyMap<SyntaxNode, Partial<Record<ProbeKind, number>>>;

/** Text to insert before and after a node. */
type CodeWrapper = readonly [opening: string, closing: string];

const isLoop = ({ node }: SyntaxNode): boolean => loadBabelTypes().isLoop(node);

/** Adds the given probes to a file, and a counter to each of its loops. */
export function instrumentSource(source: ParsedSource, placed: PlacedProbes): string {
  const insertions: Insertion[] = [];

  function visit(syntax: SyntaxNode): void {
    const { node, start, end, children } = syntax;
    const wrappers = listWrappers(syntax, placed);
    for (const [opening] of wrappers) insertions.push([start, opening]);
    const entryProbe = renderEntryProbe(syntax, placed);
    if (entryProbe !== undefined && node.type === "BlockStatement") insertions.push([start + 1, `${entryProbe};`]);
    const order = placed.get(syntax)?.order;
    if (order !== undefined && node.type === "BinaryExpression") {
      // `a < b` becomes `$synod.order(7, a, "<", b)`. An insertion with a third element replaces the text up to there.
      const [left, right] = children as [SyntaxNode, SyntaxNode];
      insertions.push([start, `${PROBES_VARIABLE}.order(${order}, `]);
      visit(left);
      insertions.push([left.end, `, "${node.operator}", `, right.start]);
      visit(right);
      insertions.push([end, ")"]);
    } else children.forEach(visit);
    for (const [, closing] of wrappers.toReversed()) insertions.push([end, closing]);
  }

  visit(source.root);
  return applyInsertions(source.text, insertions);
}

/** Returns the code that goes around a node, outermost first. */
function listWrappers(syntax: SyntaxNode, placed: PlacedProbes): CodeWrapper[] {
  const { type } = syntax.node;
  const { ran, truth } = placed.get(syntax) ?? {};
  const entryProbe = renderEntryProbe(syntax, placed);
  const owner = findBodyOwner(syntax);
  const wrappers: CodeWrapper[] = [];
  // The body of a loop reports each iteration. Its counter is declared around the whole loop, two lines below.
  if (owner !== undefined && isLoop(owner)) wrappers.push([`{${PROBES_VARIABLE}.iteration(++$iterations);`, "\n}"]);
  if (entryProbe !== undefined && type !== "BlockStatement") wrappers.push([`(${entryProbe}, `, ")"]);
  if (startsLoop(syntax)) wrappers.push(["{let $iterations = 0;", "\n}"]);
  // The leading spaces separate a probe from a keyword, as in `return!a`.
  if (ran !== undefined && type === "ExpressionStatement") wrappers.push([`{${PROBES_VARIABLE}.ran(${ran});`, "\n}"]);
  else if (ran !== undefined && !isFunction(syntax))
    wrappers.push([` ${PROBES_VARIABLE}.after(${PROBES_VARIABLE}.ran(${ran}), `, ")"]);
  if (truth !== undefined) wrappers.push([` ${PROBES_VARIABLE}.truth(${truth}, (`, "))"]);
  return wrappers;
}

/** Returns the node of which this one is the body, if any. */
const findBodyOwner = ({ node, parent }: SyntaxNode): SyntaxNode | undefined =>
  parent !== undefined && "body" in parent.node && parent.node.body === node ? parent : undefined;

/** Returns the call that must run first, if the node is the body of a function with a probe. */
function renderEntryProbe(syntax: SyntaxNode, placed: PlacedProbes): string | undefined {
  const owner = findBodyOwner(syntax);
  const probe = owner !== undefined && isFunction(owner) ? placed.get(owner)?.ran : undefined;
  return probe === undefined ? undefined : `${PROBES_VARIABLE}.ran(${probe})`;
}

/**
 * Returns whether the declaration of a loop's counter goes around this node. A label must stay next to its loop, so the
 * declaration goes around both.
 */
function startsLoop(syntax: SyntaxNode): boolean {
  const isLabelledLoop = (each: SyntaxNode | undefined): boolean =>
    each !== undefined && (each.node.type === "LabeledStatement" ? isLabelledLoop(each.children[1]) : isLoop(each));
  return isLabelledLoop(syntax) && syntax.parent?.node.type !== "LabeledStatement";
}
