/** A computation that pauses often, so that it can run in time slices. */
export type Coroutine<Result = void> = Generator<void, Result>;

/** Runs a coroutine to its end without pausing, and returns its result. */
export function runToCompletion<Result>(coroutine: Coroutine<Result>): Result {
  for (;;) {
    const step = coroutine.next();
    if (step.done) return step.value;
  }
}
