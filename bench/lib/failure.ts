/**
 * An error that aborts the benchmark, such as a missing or failing tool or a wrong state count. It is printed without a
 * stack trace.
 */
export class BenchFailure extends Error {
  override readonly name = "BenchFailure";
}
