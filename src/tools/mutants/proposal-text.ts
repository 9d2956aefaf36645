/**
 * Prints an invariant that `synod mutants` proposes (proposals.ts) as a TypeScript module. The module declares the
 * fields that it reads, so it does not depend on the model's own types.
 */
import { exclude } from "../../base/lists.ts";
import type { FactSubject } from "./facts.ts";
import type { InvariantProposal } from "./result.ts";

/** A number within a node's state. For example, `log.length` has the path `["log"]` and the measure "length". */
export interface InvariantTerm {
  readonly path: readonly string[];
  readonly measure: "value" | "length" | "size" | "smallest key";
  /** The lengths of the prefixes of `path` that may be null or undefined. */
  readonly optional: readonly number[];
}

export type InvariantClaim =
  /** The first term is never less than the second. */
  | { readonly kind: "at least"; readonly terms: readonly [InvariantTerm, InvariantTerm] }
  /** No step decreases the term. */
  | { readonly kind: "grows"; readonly terms: readonly [InvariantTerm] };

const TYPES = {
  value: "number",
  length: "readonly unknown[]",
  size: "{ readonly size: number }",
  "smallest key": "ReadonlyMap<number, unknown>",
} as const;

export function renderProposal(subject: FactSubject, claim: InvariantClaim): InvariantProposal {
  const [first, second] = claim.terms.map((term) => describeTerm(subject, term));
  const about = claim.kind === "grows" ? `${first} never decreases` : `${first} is never less than ${second}`;
  // The sentence gives the names: "the length of log never decreases" becomes `length-log-never-decreases` for the
  // property, and the same in camel case for its variable. A role comes first.
  const words = `${subject.kind === "role" ? subject.name : ""} ${about}`
    .replaceAll(/(?<=[a-z])(?=[A-Z])/g, " ")
    .toLowerCase()
    .split(/[^a-z0-9]+/);
  const name = exclude(words, ["", "the", "of", "is"]).join("-");
  const variable = name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  const define = claim.kind === "grows" ? "stepEach" : "alwaysEach";
  const key = JSON.stringify(subject.name);
  const [state, members] =
    subject.kind === "role"
      ? [`{ readonly nodes: { readonly ${key}: readonly Local[] } }`, `state.nodes[${key}]`]
      : [`{ readonly ${key}: Local }`, `[state[${key}]]`];
  const code = [
    `import { ${define}, violation } from "synod";`,
    "",
    `type Local = ${renderType(claim.terms, 0)};`,
    `type State = ${removeNeedlessQuotes(state)};`,
    "",
    `export const ${/^\d/.test(variable) ? "_" : ""}${variable} = ${define}(`,
    `  "${name}",`,
    `  (state: State) => ${removeNeedlessQuotes(members)},`,
    ...renderCheck(claim).map((line) => `  ${line}`),
    ");",
    "",
  ];
  return { name, about: subject.kind === "role" ? `${subject.name}: ${about}` : about, code: code.join("\n") };
}

/** Writes `"name":` as `name:`, and `["name"]` as `.name`, where that is valid. */
const removeNeedlessQuotes = (code: string): string =>
  code.replace(/readonly "([A-Za-z_]\w*)":/, "readonly $1:").replace(/(?<=\w)\["([A-Za-z_]\w*)"\]/, ".$1");

function describeTerm({ kind, name }: FactSubject, { path, measure }: InvariantTerm): string {
  const place = (kind === "role" ? path : [name, ...path]).join(".") || "the state";
  return measure === "value" ? place : `the ${measure} of ${place}`;
}

/** Returns the lines of the function that checks a claim. */
function renderCheck(claim: InvariantClaim): string[] {
  const [one, other = one] = claim.terms;
  const isStep = claim.kind === "grows";
  const [actual, bound] = isStep ? ["now", "earlier"] : ["actual", "least"];
  const message = isStep ? `it went from \${${bound}} to \${${actual}}` : `\${${actual}} is less than \${${bound}}`;
  return [
    `(${isStep ? "before, after" : "local"}) => {`,
    `  const ${actual} = ${renderTerm(one, isStep ? "after" : "local")};`,
    `  const ${bound} = ${renderTerm(other, isStep ? "before" : "local")};`,
    `  return ${actual} < ${bound} ? violation(\`${message}\`) : undefined;`,
    "},",
  ];
}

function renderTerm({ path, measure, optional }: InvariantTerm, root: string): string {
  const getAccessor = (length: number) => (optional.includes(length) ? "?." : ".");
  const place = root + path.map((name, at) => getAccessor(at) + name).join("");
  const mayBeAbsent = optional.length > 0;
  if (measure === "smallest key") {
    const keys = `${place}${getAccessor(path.length)}keys()`;
    return `Math.min(...${mayBeAbsent ? `(${keys} ?? [])` : keys})`;
  }
  const number = measure === "value" ? place : place + getAccessor(path.length) + measure;
  return mayBeAbsent ? `${number} ?? Number.NaN` : number;
}

/** Returns the type of the value at `depth` on the paths of the given terms. */
function renderType(terms: readonly InvariantTerm[], depth: number): string {
  const isOptional = (term: InvariantTerm, length: number) => term.optional.includes(length);
  const absent = terms.some((term) => isOptional(term, depth)) ? " | null | undefined" : "";
  const leaf = terms.find(({ path }) => path.length === depth);
  if (leaf !== undefined) return TYPES[leaf.measure] + absent;
  const groups = [...Map.groupBy(terms, ({ path }) => path[depth])];
  const mayLack = groups.map(([, group]) => group.some((term) => isOptional(term, depth + 1)));
  const fields = groups.map(
    ([name, group], at) => `readonly ${name}${mayLack[at] ? "?" : ""}: ${renderType(group, depth + 1)}`,
  );
  // TypeScript rejects a value that has no field in common with a type whose fields are all optional.
  return `${mayLack.every(Boolean) ? "object & " : ""}{ ${fields.join("; ")} }${absent}`;
}
