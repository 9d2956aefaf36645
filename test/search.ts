/** Re-exports the search internals behind `check`. Tests that inspect states import them only through this file. */
export { counterexampleOf, stepsTo } from "../src/analysis/counterexample.ts";
export { ProgressCheck } from "../src/analysis/liveness/liveness.ts";
export { type Limits, limitsFrom } from "../src/engine/limits.ts";
export { Search, type SearchOptions } from "../src/engine/search.ts";
