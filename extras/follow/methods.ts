/** Recognises a definition among the exports of a module by its methods. */
import { isObject } from "../internal.ts";

/** Returns a predicate that checks whether a value has all of the given methods. */
export const createMethodsPredicate =
  (...names: readonly string[]) =>
  (value: unknown): boolean =>
    isObject(value) && names.every((name) => typeof value[name] === "function");
