/**
 * Cost definitions. A cost is the number of messages and message delays between two witnesses of a protocol.
 */
import { createDefinitionError } from "../../errors.ts";
import type { Address } from "./event.ts";
import type { NodeFault } from "./event-kinds.ts";
import { findDuplicateName } from "./names.ts";
import type { Parameters, Values } from "./parameters.ts";

/**
 * A set of runs to compare at several sizes, for the `costs` of a model. `synod costs` renders it as a table and a
 * plot. See models/basic-paxos/costs.ts for an example.
 *
 * Each run follows one fault-free schedule. Messages take one delay and arrive in the order in which they were sent.
 * Actions run only when no message is in flight, and timers only when nothing else is enabled. `T + 5` in a table means
 * a timeout followed by five delays. `choose` takes the first option in the order of their canonical strings. On a
 * `set` network, a retransmitted message is not counted again.
 */
export interface CostTable<P extends Parameters = Parameters> {
  /** The parameter that varies across the columns, such as `servers`. It must be unique among a model's tables. */
  readonly by: string;
  /** Up to eight values of that parameter, one for each column. */
  readonly sizes: readonly number[];
  /** Colocated roles: nodes with the same index share a machine. Local messages are instant and are not counted. */
  readonly together?: readonly string[];
  /** Roles outside the protocol, such as clients. Their messages take time but are not counted. */
  readonly outside?: readonly string[];
  readonly runs: readonly CostRun<P>[];
}

/** One row of a cost table: a run whose messages and message delays are counted. */
export interface CostRun<P extends Parameters = Parameters> {
  readonly name: string;
  readonly about: string;
  /** Returns the parameter values for a size, or undefined if the run does not apply to that size. */
  set(size: number): Partial<Values<P>> | undefined;
  /** The witness at which counting starts, including the messages of that step. Defaults to the start of the run. */
  readonly from?: string;
  /** A fault to inject right after `from`. Counting then starts at the fault. */
  readonly strikes?: { readonly fault: NodeFault; readonly node: Address };
  /** Witnesses or landmarks to reach. Delays are counted up to each of them, and messages up to the first. */
  readonly to: readonly [string, ...string[]];
}

/** The maximum number of columns that fit side by side. */
export const MAX_SIZES = 8;

/** Throws SYN006 if two tables vary the same parameter, or if a table is empty or has too many columns. */
export function requireCosts(model: string, tables: readonly CostTable[]): void {
  const problem = findTableProblem(tables);
  if (problem === undefined) return;
  throw createDefinitionError(
    `${model} has ${problem}`,
    `Each table needs a unique \`by\`, 1 to ${MAX_SIZES} sizes, and at least one run.`,
  );
}

function findTableProblem(tables: readonly CostTable[]): string | undefined {
  const duplicate = findDuplicateName(tables.map(({ by }) => by));
  const misshapen = tables.find(
    ({ sizes, runs }) => sizes.length === 0 || sizes.length > MAX_SIZES || runs.length === 0,
  );
  if (duplicate !== undefined) return `two cost tables by ${duplicate}`;
  if (misshapen === undefined) return undefined;
  return `a cost table by ${misshapen.by} with ${misshapen.sizes.length} sizes and ${misshapen.runs.length} runs`;
}
