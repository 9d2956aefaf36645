/**
 * Compiles a bundle so that each module runs in the mode that Node.js gives it. A bundle is one scope, and sloppy code
 * cannot be nested in strict code. So the bundle is strict, and each sloppy module is compiled apart from it.
 */
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { compileFunction } from "node:vm";
import type { Identifier, Node, ObjectMethod, Program } from "@babel/types";
import { loadBabelTypes, parse } from "../../internal.ts";
import type { Mapped } from "../replay/stack.ts";
import { createInsertionReader } from "./insertion-reader.ts";
import { insertionsFor } from "./instrument.ts";
import { argumentsOf, bindingsOf, scopeOf, targetOf } from "./syntax.ts";
import { type Origin, originOf } from "./variables.ts";

/** A global variable that the code assigns to. Sloppy code creates it if it does not exist. */
export interface AssignedGlobal extends Origin {
  readonly isSloppy: boolean;
}

export interface Compiled {
  /** Runs the modules. Other names than `locals` are looked up in `scopes`, last first, and then in Node.js. */
  evaluate(locals: Readonly<Record<string, unknown>>, scopes: readonly [object, object, object]): void;
  /** The names that occur in the code, but that it does not declare. This includes the names of properties. */
  readonly undeclared: ReadonlySet<string>;
  readonly assignedGlobals: readonly AssignedGlobal[];
}

export const isJavaScript = (file: string): boolean => /\.c?js$/.test(file);

const DIRECTIVE = /^(?:\s|#!.*\n|\/\/.*\n|\/\*(?:[^*]|\*(?!\/))*\*\/|["']use \w+["'];?)*?["']use strict["']/;

/** Returns the functions in which the bundler has wrapped the sloppy modules. */
function sloppyModulesOf({ body }: Program, folder: string): ObjectMethod[] {
  const values = body.flatMap((each) => (each.type === "VariableDeclaration" ? each.declarations : []));
  return values.flatMap(({ init }) => {
    const [wrapper] = argumentsOf(init, "__commonJS");
    const [method] = wrapper?.type === "ObjectExpression" ? wrapper.properties : [];
    if (method?.type !== "ObjectMethod" || method.key.type !== "StringLiteral") return [];
    if (!method.body.directives.some(({ value }) => value.value === "use strict")) return [method];
    // The bundler applies `strict` of a tsconfig.json to JavaScript as well, which Node.js does not.
    const file = resolve(folder, method.key.value);
    const isAdded = isJavaScript(file) && !DIRECTIVE.test(readFileSync(file, "utf8").replaceAll("\r", ""));
    return isAdded ? [method] : [];
  });
}

/** The bundler never declares a name that any module uses as a global, so scopes need not be told apart. */
function namesIn(root: Node) {
  const used = new Set<string>();
  const declared = new Set<string>();
  const assigned: Identifier[] = [];
  loadBabelTypes().traverseFast(root, (node) => {
    if (node.type === "Identifier") used.add(node.name);
    const declarations = node.type === "VariableDeclaration" ? [node] : (scopeOf(node)?.declarations ?? []);
    for (const { name } of declarations.flatMap(bindingsOf)) declared.add(name);
    if ((node.type === "FunctionExpression" || node.type === "ClassExpression") && node.id) declared.add(node.id.name);
    const target = targetOf(node);
    if (target) assigned.push(...bindingsOf(target));
  });
  return { used, declared, assigned };
}

/** Instruments and compiles a bundle. Line numbers are preserved, so the source map stays valid. */
export function compiled(code: string, filename: string, mapped: Mapped, locals: readonly string[]): Compiled {
  // The bundler may have declared sloppy code to be strict, which is corrected below.
  const { program } = parse(code, { errorRecovery: true });
  const sloppy = sloppyModulesOf(program, dirname(filename));
  const topLevel = new Set(scopeOf(program)?.declarations.flatMap((each) => bindingsOf(each).map(({ name }) => name)));
  const functionOf = (parameters: readonly string[], body: string, lineOffset: number) => {
    const text = `with ($scopes[0]) with ($scopes[1]) with ($scopes[2]) return function (${parameters.join(", ")}) {${body}\n}`;
    return compileFunction(text, ["$scopes"], { filename, lineOffset });
  };
  const readUpTo = createInsertionReader(code, insertionsFor(program, mapped));
  let strict = '"use strict";';
  const parts = sloppy.map(({ params, body }, index) => {
    // What a module uses of the bundle's scope are helpers and other modules, which are defined before it runs.
    const outer = [...namesIn(body).used].filter((name) => topLevel.has(name));
    const parameters = [...new Set([...locals, ...outer, ...params.flatMap(bindingsOf).map(({ name }) => name)])];
    strict += readUpTo(body.start as number);
    const block = readUpTo(body.end as number);
    strict += `{ $sloppy[${index}](${parameters.join(", ")}); ${block.replaceAll(/[^\n]+/g, "")}}`;
    // The empty statement disables any directive.
    return functionOf(parameters, `;${block.slice(1, -1)}`, (body.loc?.start.line as number) - 1);
  });
  const main = functionOf([...locals, "$sloppy"], strict + readUpTo(code.length), 0);
  const { used, declared, assigned } = namesIn(program);
  const isUndeclared = (name: string) => !declared.has(name) && !locals.includes(name);
  const isInSloppy = ({ start }: Node) =>
    sloppy.some((each) => Number(each.start) < Number(start) && Number(start) < Number(each.end));
  return {
    evaluate(values, scopes) {
      const modules = parts.map((part) => part(scopes));
      main(scopes)(...locals.map((name) => values[name]), modules);
    },
    undeclared: new Set([...used].filter(isUndeclared)),
    assignedGlobals: assigned.flatMap((node) => {
      const origin = isUndeclared(node.name) && originOf(node.name, node, mapped);
      return origin ? [{ ...origin, isSloppy: isInSloppy(node) }] : [];
    }),
  };
}
