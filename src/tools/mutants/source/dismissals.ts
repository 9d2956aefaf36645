/**
 * A *dismissal* is the author's note that the mutants on some lines may survive `synod mutants`. This file finds those
 * that are written as comments: `// synod-dismiss [a < b → a <= b]: reason`, or without the brackets for every mutant
 * of the code. No blank line may come between a comment and the code that it covers. After code, it covers its own
 * line. The reason may continue in `//` comments on the following lines.
 */
import type { Comment } from "@babel/types";
import { DISMISS_KEYWORD } from "../result.ts";
import { type ParsedSource, type SyntaxNode, walkSubtree } from "./syntax.ts";

export interface Dismissal {
  /** The line on which it is written. */
  readonly line: number;
  /** An empty string if it has no reason, in which case it dismisses nothing. */
  readonly reason: string;
  /** The first and the last line of the code that it applies to. */
  readonly from: number;
  readonly to: number;
  /** The changes that it is limited to. Without them, it covers every mutant of its lines. */
  readonly mutants?: readonly string[] | undefined;
  /** Why it is stale or malformed, in which case it dismisses nothing. */
  readonly problem?: string;
  /** Set if its reason begins with what looks like a change. It still covers every mutant of its lines. */
  readonly seemsNamed?: true;
}

/**
 * Matches a dismissal, and captures what follows the keyword. A suffix such as `-next-line`, a habit from linters, is
 * accepted and ignored.
 */
const PATTERN = new RegExp(`^[\\s*]*${DISMISS_KEYWORD}[\\w-]*(.*)$`, "s");

/** Separates the code before and after a change. */
export const ARROW = /→|->/;

/**
 * Matches `[change]: reason`. The change may contain brackets and colons too, so only a `]:` after the arrow ends it.
 */
const NAMED = new RegExp(`^\\s*\\[(.*?(?:${ARROW.source}).*?)\\]:(.*)$`, "s");

/** Matches brackets with any kind of arrow, which were probably meant to name a change. */
const NEARLY_NAMED = /^[\s:]*\[.*(?:[-=~]>|[→⇒⟶]).*\]/s;

const getLine = ({ loc }: Comment): number => loc?.start.line ?? 0;

export function parseDismissalComments(source: ParsedSource): Dismissal[] {
  const { comments, text } = source;
  const followsCode = ({ start = 0 }: Comment) => text.slice(text.lastIndexOf("\n", start) + 1, start).trim() !== "";
  return comments.flatMap((comment, at) => {
    const [, first] = PATTERN.exec(comment.value) ?? [];
    if (first === undefined) return [];
    const line = getLine(comment);
    if (followsCode(comment)) return [{ line, ...parseContent(first), from: line, to: line }];
    // The reason may continue in the comments on the directly following lines, up to the next dismissal.
    const rest = comments
      .slice(at + 1)
      .filter((each, offset) => getLine(each) === line + offset + 1 && !followsCode(each));
    const another = rest.findIndex(({ value }) => PATTERN.test(value));
    const reasonComments = another < 0 ? rest : rest.slice(0, another);
    const content = parseContent([first, ...reasonComments.map(({ value }) => value)].join(" "));
    const end = comment.end ?? 0;
    // The comment covers the first node after it, provided that it is adjacent. Otherwise it covers only its own line.
    const following = walkSubtree(source.root).find(({ start, parent }) => parent && start >= end);
    const next = following && isAdjacent(source, end, following.start) ? following : undefined;
    return [{ line, ...content, from: next?.line ?? line, to: next === undefined ? line : getLastCoveredLine(next) }];
  });
}

/** Reads what follows the keyword. */
function parseContent(text: string): Pick<Dismissal, "reason" | "mutants" | "problem" | "seemsNamed"> {
  const [, change, reason = ""] = NAMED.exec(text) ?? [];
  if (change !== undefined) return { mutants: [change], reason: normaliseReason(reason) };
  // A mistyped name must not dismiss every mutant of the code.
  if (text.trimStart().startsWith("[") && ARROW.test(text))
    return { reason: "", problem: `it does not have the form \`${DISMISS_KEYWORD} [before → after]: reason\`` };
  return { reason: normaliseReason(text.replace(/^:/, "")), ...(NEARLY_NAMED.test(text) && { seemsNamed: true }) };
}

/** Returns whether only comments and an `else` lie between two positions, with no blank line. */
function isAdjacent({ text }: ParsedSource, from: number, to: number): boolean {
  const between = text.slice(from, to);
  return !/\n\s*\n/.test(between) && between.replaceAll(/\/\/.*|\/\*[\s\S]*?\*\/|else/g, "").trim() === "";
}

export function normaliseReason(text: string): string {
  const reason = text
    .replaceAll(/\n\s*\*/g, " ")
    .replaceAll(/\s+/g, " ")
    .trim();
  return /[\p{L}\p{N}]/u.test(reason) ? reason : "";
}

/**
 * Returns the last line that a dismissal of this node covers: a whole statement, declaration or property, but only the
 * header of a compound statement.
 */
export function getLastCoveredLine({ node, line }: SyntaxNode): number {
  if (node.type === "IfStatement" || node.type === "WhileStatement") return node.test.loc?.end.line ?? line;
  if (node.type === "ForStatement") return (node.update ?? node.test)?.loc?.end.line ?? line;
  if (node.type === "ForOfStatement" || node.type === "ForInStatement") return node.right.loc?.end.line ?? line;
  if (/^(?:Switch|Try|DoWhile|Block)Statement$/.test(node.type)) return line;
  return node.loc?.end.line ?? line;
}
