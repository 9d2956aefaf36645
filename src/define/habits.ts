/**
 * Reads the source text of a user's function, for questions that running it cannot answer. An answer only ever decides
 * between a warning and a failure, so a wrong guess cannot make a strict check pass.
 */

export interface Habits {
  /** It uses a violation as a value, as in `ensure(isFine, violation(…))`, so it may return that only sometimes. */
  readonly storesEvidence: boolean;
  /** It does not mention `violation`, so another function creates its evidence. */
  readonly delegates: boolean;
  /** It calls the check of another property, which therefore need not be listed itself. */
  readonly composes: boolean;
}

/** Compilers write a call of an imported function as `(0, module.name)(…)` or `module.name(…)`. */
const sourceOf = (run: unknown) => String(run).replace(/\(0,\s*[\w$]+\.([\w$]+)\)/g, "$1");

export function habitsOf(check: unknown): Habits {
  const source = sourceOf(check);
  return {
    storesEvidence: /(?:=|,|\[|\()\s*(?:[\w$]+\.)?violation\(/.test(source),
    delegates: !/\bviolation\(/.test(source),
    composes: /\.check\(/.test(source),
  };
}

const CONSTRUCTORS =
  /\b(?:always|alwaysEach|step|stepEach|sometimes|possible|eventually|leadsTo|alwaysEventually|endsOnlyWhen|refines)\(/;

export const createsProperties = (value: unknown): boolean =>
  typeof value === "function" && CONSTRUCTORS.test(sourceOf(value));
