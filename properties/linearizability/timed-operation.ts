/**
 * Operations with invocation and completion times, as a test would record them. A client may have any number of
 * operations outstanding. The times only establish which operations completed before others were invoked, so a history
 * that records just that order can be converted to this form.
 */
import { SynodError } from "synod";
import { type History, hasReturned } from "./history.ts";

/** An operation with its invocation and completion times. */
export interface TimedOperation<Call, Result> {
  readonly call: Call;
  /**
   * The result, which may be `undefined`. Omit it if the outcome is unknown, as after a timeout or a lost connection.
   * Such an operation is indeterminate: it may take effect at any time after its invocation, or never.
   */
  readonly result?: Result;
  /**
   * Marks a definite failure (`:fail` in Jepsen): the operation has had no effect and never will. It is left out of
   * every order. Omit its `result`: an operation that has one is checked whatever this field says.
   */
  readonly refused?: boolean;
  /** A timestamp from any clock that all clients share. Operations that meet at the same timestamp are concurrent. */
  readonly invokedAt: number;
  /** Required if there is a result. */
  readonly returnedAt?: number;
  /** The client that invoked the operation. Used only in messages. */
  readonly client?: string;
}

/**
 * Returns whether an operation is marked as a definite failure. A history may have a field `refused` with a meaning of
 * its own, so only `true` without a result counts.
 */
export const isRefused = ({ refused, result }: TimedOperation<unknown, unknown>) =>
  refused === true && result === undefined;

/**
 * Returns whether an operation has a result. A `result` field set to `undefined` counts only if the operation has
 * completed and was not refused.
 */
export function hasResult<Call, Result>(operation: TimedOperation<Call, Result>): boolean {
  if (isRefused(operation)) return false;
  return operation.result !== undefined || ("result" in operation && operation.returnedAt !== undefined);
}

/** The history observed by clients, in either ordered or timestamped form. */
export type RecordedHistory<Call, Result> = History<Call, Result> | readonly TimedOperation<Call, Result>[];

/** Converts a history to timestamped form. Throws SYN006 if its times are invalid. */
export function timed<Call, Result>(history: RecordedHistory<Call, Result>): readonly TimedOperation<Call, Result>[] {
  return (isTimed(history) ? history : assignTimestamps(history)).map(validateTimes);
}

function isTimed<Call, Result>(
  history: RecordedHistory<Call, Result>,
): history is readonly TimedOperation<Call, Result>[] {
  return Array.isArray(history);
}

function validateTimes<Call, Result>(operation: TimedOperation<Call, Result>): TimedOperation<Call, Result> {
  const { invokedAt, returnedAt = Number.POSITIVE_INFINITY } = operation;
  for (const time of [invokedAt, returnedAt])
    if (typeof time !== "number" || Number.isNaN(time))
      throw new SynodError("badDefinition", `an operation has the time ${time}, which is not a number`);
  if (returnedAt >= invokedAt) return operation;
  throw new SynodError("badDefinition", `an operation returned at ${returnedAt}, before it was called at ${invokedAt}`);
}

/** The clients are sorted, because equal histories must give the same message. */
function assignTimestamps<Call, Result>(history: History<Call, Result>): TimedOperation<Call, Result>[] {
  return Object.entries(history)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([client, operations]) =>
      operations.map((operation) => {
        const { call, result, refused, after, until } = operation;
        const outcome = hasReturned(operation) ? { result: result as Result } : refused && { refused };
        return { client, call, invokedAt: after, ...outcome, ...(until !== undefined && { returnedAt: until }) };
      }),
    )
    .sort((a, b) => a.invokedAt - b.invokedAt);
}
