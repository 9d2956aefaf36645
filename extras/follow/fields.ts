/** Tracks which fields the step descriptions of a log specify and which they leave undefined. */
import { types } from "node:util";
import { listMembers, MAX_NESTING, SynodError } from "../internal.ts";
import type { Told } from "./definition.ts";
import { isPartial } from "./matching.ts";

/** The number of tracked fields is capped because their names may come from the log. */
const MOST_FIELDS = 1000;
/** The levels of a description above a node's state, as in `after.nodes.server[0]`. */
const OUTER_LEVELS = 3;

export class Fields {
  /** Maps each field path to whether the field has ever had a value. */
  private readonly fields = new Map<string, boolean>();

  /** Records the fields of a description. Returns true if the description specifies nothing. */
  record(logged: Told<unknown>): boolean {
    const { fields } = this;
    const paths: Paths = { specified: [], missing: [] };
    for (const part of ["event", "after"] as const) {
      if (isDeeperThan(OUTER_LEVELS + 1 + MAX_NESTING, logged[part]))
        throw new SynodError("badReturn", `tells returns a cycle, or more than ${MAX_NESTING} levels, in ${part}`);
      if (part in logged) collectPaths(logged[part], part, paths);
    }
    const { specified, missing } = paths;
    for (const path of specified) if (fields.size < MOST_FIELDS || fields.has(path)) fields.set(path, true);
    for (const path of missing) if (fields.size < MOST_FIELDS && !fields.has(path)) fields.set(path, false);
    // The kind is usually hard-coded in the definition, so it is present even if the log's own fields are missing.
    return specified.every((path) => path === "event.kind" && missing.some((other) => other !== "after"));
  }

  /** Returns whether a field, or any field nested in it, has ever had a value. */
  specifies(path: string): boolean {
    return [...this.fields].some(([other, hasValue]) => hasValue && `${other}.`.startsWith(`${path}.`));
  }

  /** Returns the fields that were undefined in every description, typically because the log format renamed them. */
  neverSpecified(): string[] {
    return [...this.fields].filter(([path, hasValue]) => !hasValue && !this.specifies(path)).map(([path]) => path);
  }
}

interface Paths {
  readonly specified: string[];
  readonly missing: string[];
}

function collectPaths(description: unknown, path: string, paths: Paths): void {
  if (description === undefined) paths.missing.push(path);
  else if (!isPartial(description)) paths.specified.push(path);
  else if (types.isDate(description) || types.isPromise(description))
    // A Date or Promise has no fields, so it would match any object.
    throw new SynodError("badReturn", `tells returns ${path.slice(0, 60)}, which is not plain data`);
  else for (const name of Object.keys(description)) collectPaths(description[name], `${path}.${name}`, paths);
}

/** Returns whether a value has more levels of objects than these. */
function isDeeperThan(levels: number, value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return levels === 0 || listMembers(value).some((part) => isDeeperThan(levels - 1, part));
}
