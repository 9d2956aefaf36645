/** Runs a reduced search, and returns its rounds. */
import type { Checkable } from "synod";
import { searchInRounds } from "../../../../src/check/check.ts";
import { ExplicitSearch, resolveLimits } from "../../../support/search.ts";

/** Returns the number of states found in each round. */
export async function roundsOf<State>(part: Pick<Checkable<State>, "system" | "properties">): Promise<number[]> {
  const rounds: number[] = [];
  await searchInRounds(part, ["messages", "nodes"], async (reduction) => {
    const search = new ExplicitSearch(part.system, part.properties, {
      limits: resolveLimits({ maxStates: 20_000 }),
      reduction,
    });
    while (!search.isDone) search.run(1000);
    rounds.push(search.visited.size);
    return !reduction.isRoundInvalid;
  });
  return rounds;
}
