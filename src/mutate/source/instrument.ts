/** Rewrites a source file so that it calls `Probes`. The result behaves like the original. */
import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import type { ProbeKind } from "./outcomes.ts";
import { isFunction, type Source, type SyntaxNode, textOf } from "./syntax.ts";

/** The name under which instrumented code sees its `Probes`. */
export const PROBES = "$synod";

/** The probes on each node, with their numbers. A probe on a function observes that the function was called. */
export type Placed = ReadonlyMap<SyntaxNode, Partial<Record<ProbeKind, number>>>;

const isLoop = ({ node }: SyntaxNode): boolean => /^(?:For|ForIn|ForOf|While|DoWhile)Statement$/.test(node.type);

/** Adds the given probes to a file, and a counter to each of its loops. */
export function instrumented(source: Source, placed: Placed): string {
  const { text, root } = source;

  function withChildren(syntax: SyntaxNode): string {
    let code = "";
    let from = syntax.start;
    for (const child of syntax.children) {
      // A shorthand import or export has two nodes for one name.
      if (child.start < from) continue;
      code += text.slice(from, child.start) + asBody(child, codeOf(child));
      from = child.end;
    }
    return code + text.slice(from, syntax.end);
  }

  /** Adds to the body of a function or loop what must run whenever it is entered. */
  function asBody({ node, parent }: SyntaxNode, code: string): string {
    if (parent === undefined || !("body" in parent.node) || parent.node.body !== node) return code;
    if (isLoop(parent)) return `{${PROBES}.iteration(++$iterations);${code}\n}`;
    const probe = isFunction(parent) ? placed.get(parent)?.ran : undefined;
    if (probe === undefined) return code;
    const call = `${PROBES}.ran(${probe})`;
    return node.type === "BlockStatement" ? `{${call};${code.slice(1)}` : `(${call}, ${code})`;
  }

  function codeOf(syntax: SyntaxNode): string {
    const { node } = syntax;
    const { ran, truth, order } = placed.get(syntax) ?? {};
    let code = locationIn(source, syntax);
    if (order !== undefined && node.type === "BinaryExpression") {
      const [left, right] = syntax.children.map(codeOf);
      code = `${PROBES}.order(${order}, ${left}, "${node.operator}", ${right})`;
    }
    code ??= withChildren(syntax);
    // The leading spaces separate the probe from a keyword, as in `return!a`.
    if (truth !== undefined) code = ` ${PROBES}.truth(${truth}, (${code}))`;
    if (ran !== undefined && node.type === "ExpressionStatement") code = `{${PROBES}.ran(${ran});${code}\n}`;
    else if (ran !== undefined && !isFunction(syntax)) code = ` ${PROBES}.after(${PROBES}.ran(${ran}), ${code})`;
    return startsLoop(syntax) ? `{let $iterations = 0;${code}\n}` : code;
  }

  return text.slice(0, root.start) + codeOf(root);
}

/** A label must stay next to its loop, so the counter goes around both. */
function startsLoop(syntax: SyntaxNode): boolean {
  const isLabelledLoop = (each: SyntaxNode | undefined): boolean =>
    each !== undefined && (each.node.type === "LabeledStatement" ? isLabelledLoop(each.children[1]) : isLoop(each));
  return isLabelledLoop(syntax) && syntax.parent?.node.type !== "LabeledStatement";
}

/** A bundled file has no location of its own, so expressions that refer to it are replaced by their values. */
function locationIn(source: Source, { node, parent }: SyntaxNode): string | undefined {
  const filename = source.path;
  if (node.type === "MetaProperty" && node.meta.name === "import")
    return `(${JSON.stringify({ url: pathToFileURL(filename).href, filename, dirname: dirname(filename) })})`;
  if (node.type !== "Identifier" || !/^(?:Call|Binary|Template)/.test(parent?.node.type ?? "")) return undefined;
  const name = textOf(source, node);
  if (name === "__filename") return JSON.stringify(filename);
  return name === "__dirname" ? JSON.stringify(dirname(filename)) : undefined;
}
