/** Describes the parameter values that a simulation has drawn. */
import { plural } from "../base/numbers.ts";
import type { DrawsResult } from "../define/draws.ts";
import type { ParameterValue } from "../define/parameters.ts";
import { printable } from "./parts/layout.ts";

/** Returns an empty string if nothing was drawn. */
export function drawnText(draws: DrawsResult | undefined): string {
  const values = valuesWith(draws, (runs) => runs > 0);
  return values && `${plural(draws?.count ?? 0, "draw")} with ${values}`;
}

/** Returns an empty string if every value was drawn. */
export function neverDrawnText(draws: DrawsResult | undefined): string {
  const values = valuesWith(draws, (runs) => runs === 0);
  return values && `never drawn: ${values}`;
}

function valuesWith(draws: DrawsResult | undefined, passes: (runs: number) => boolean): string {
  const texts = (draws?.parameters ?? []).flatMap(({ name, values }) => {
    const passing = values.filter(({ runs }) => passes(runs)).map(({ value }) => value);
    return passing.length === 0 ? [] : printable(`${name}=${withRanges(passing)}`, 200);
  });
  return texts.join(" ");
}

function withRanges(values: readonly ParameterValue[]): string {
  const stretches: ParameterValue[][] = [];
  for (const value of values) {
    const last = stretches.at(-1);
    if (typeof value === "number" && last?.at(-1) === value - 1) last.push(value);
    else stretches.push([value]);
  }
  return stretches.map((each) => (each.length > 2 ? `${each[0]}..${each.at(-1)}` : each.join())).join();
}
