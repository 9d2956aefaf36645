/**
 * Generates histories, some correct and some with a wrong result. The search must find a valid order if and only if
 * brute-force enumeration finds one.
 */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { appendLog, findOrder, judgeHistory, keyValueStore, register, type SequentialObject } from "synod/properties";
import {
  isExplained,
  logCall,
  type Moments,
  moments,
  recorded,
  registerCall,
  storeCall,
  withLie,
} from "../properties/recorded.ts";

type AnyObject = SequentialObject<unknown, unknown, unknown>;

const objects = { register: register(""), store: keyValueStore, log: appendLog };

interface Happened {
  readonly object: keyof typeof objects;
  readonly operations: readonly Moments<unknown>[];
  /** If set, one operation returns the result of another. */
  readonly lie: readonly [liar: number, other: number] | undefined;
  /** How many operations the search may try before it answers "unknown". */
  readonly steps: number;
}

function happenedTo(object: Happened["object"], call: fc.Arbitrary<unknown>): fc.Arbitrary<Happened> {
  return fc.record({
    object: fc.constant(object),
    operations: fc.array(moments(call), { minLength: 1, maxLength: 6 }),
    lie: fc.option(fc.tuple(fc.nat(5), fc.nat(5)), { nil: undefined, freq: 2 }),
    steps: fc.nat(20),
  });
}

export const histories = fc.oneof(
  happenedTo("register", registerCall),
  happenedTo("store", storeCall),
  happenedTo("log", logCall),
);

export async function compareHistory({ object: name, operations, lie, steps }: Happened): Promise<void> {
  const object = objects[name] as AnyObject;
  const truth = recorded(object, operations);
  const history = lie === undefined ? truth : withLie(truth, ...lie);
  const expected = isExplained(object, history);
  assert.equal(findOrder(history, object, { minResults: 0 }) !== undefined, expected);
  const { verdict } = judgeHistory(history, object, { steps });
  if (verdict !== "unknown") assert.equal(verdict === "linearizable", expected);
}
