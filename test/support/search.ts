/** Re-exports the search internals behind `check`. Tests that inspect states import them only through this file. */
export { buildCounterexample, countStepsTo } from "../../src/search/analysis/counterexample.ts";
export { ExplicitProgressCheck } from "../../src/search/analysis/liveness/liveness.ts";
export { type ResolvedLimits, resolveLimits } from "../../src/search/engine/limits.ts";
export type { SearchOptions } from "../../src/search/engine/search.ts";
export { ExplicitSearch } from "../../src/search/engine/search.ts";
