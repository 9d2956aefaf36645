/** The options of `load`. */
import { SynodError } from "synod";

export interface LoadOptions {
  /**
   * The exports to use in place of a package or a file. File paths are relative to the loaded module. Read the exports
   * with another `load` if they include `async` functions, or to have their closures checked.
   *
   * To check a route of a web framework, `replace` the framework with an object that collects the handlers, and let the
   * flow call them with plain objects as the request and the response.
   */
  readonly replace?: Readonly<Record<string, object>>;
  /** The module variables that flows may change. Each flow sees only its own changes. */
  readonly perFlow?: readonly string[];
  /** The time at which the clock is frozen. Without this option, reading the clock is an error. */
  readonly now?: Date | string | number;
  /**
   * Lets `Math.random` return an arbitrary value, and the search tries only that value. Without this option, calling it
   * is an error.
   */
  readonly random?: boolean;
}

const NAMES = ["replace", "perFlow", "now", "random"];

/** Returns the options with their defaults. Throws SYN006 if one of them is invalid. */
export function validOptions(options: LoadOptions) {
  const demand = (isValid: boolean, name: string, kind: string) => {
    if (!isValid) throw new SynodError("badDefinition", `the option ${name} of load must be ${kind}`);
  };
  const unknown = Object.keys(options ?? {}).find((name) => !NAMES.includes(name));
  if (unknown !== undefined)
    throw new SynodError("badDefinition", `load has no option ${unknown}`, {
      hint: `The options are ${NAMES.join(", ")}.`,
    });
  const { replace = {}, perFlow = [], random = false, now: time } = options ?? {};
  const now = time === undefined ? undefined : new Date(time).getTime();
  const isModule = (value: unknown) => Object(value) === value && !(value instanceof URL);
  demand(isModule(replace) && Object.values(replace).every(isModule), "replace", "an object of modules' exports");
  demand(Array.isArray(perFlow) && perFlow.every((each) => typeof each === "string"), "perFlow", "an array of names");
  demand(!Number.isNaN(now), "now", "a date");
  demand(typeof random === "boolean", "random", "true or false");
  return { replace, perFlow, now, random };
}
