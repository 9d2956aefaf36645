/**
 * Where model code throws, the order of a search decides the outcome: a search ends at its first violation, and does not
 * evaluate a witness that it has reached. Diagrams have no such order, so they follow an explicit search of the first
 * states, whose outcome counts.
 */
import type { Property } from "../define/property.ts";
import type { Part } from "../engine/reduce/reduction.ts";
import { ThrownAfter } from "../trace/exception.ts";
import type { Findings } from "./findings.ts";

/** The number of states that the explicit search visits. */
export const FIRST_STATES = 5_000;

/** Runs a search with diagrams, given the findings of an explicit search of the first states in which nothing threw. */
export async function afterFirstStates<State>(
  first: Findings,
  { system, properties }: Part<State>,
  search: (part: Part<State>) => Promise<Findings>,
): Promise<Findings> {
  const reached = first.witnesses.filter((each) => each.reached).map(({ name }) => name);
  const tolerant = properties.map((each) => (reached.includes(each.name) ? falseIfThrowing(each) : each));
  try {
    return await search({ system, properties: tolerant });
  } catch (thrown) {
    // The explicit search had its answer before it came to this exception.
    if (thrown instanceof ThrownAfter && first.stoppedBy === undefined) return first;
    throw thrown;
  }
}

function falseIfThrowing<State>(property: Property<State>): Property<State> {
  if (property.kind !== "sometimes") return property;
  const check = (state: State) => {
    try {
      return property.check(state);
    } catch {
      return false;
    }
  };
  return { ...property, check };
}
