// Tests the goal that every request is answered, its exemptions, and the report of waiting clients.
import { expect, test } from "vitest";
import {
  everyRequestCanBeAnswered,
  everyRequestIsAnswered,
} from "../../models/replicated-log/properties/can-be-answered.ts";

const { goal, unless, missing } = everyRequestCanBeAnswered;

const client = (name: string, ...outstanding: readonly number[]) => ({ name, outstanding });
const view = { allAnswered: false, exhausted: false, clients: [client("a", 1, 3), client("b"), client("c", 2)] };

test("the goal is that all requests are answered, and only an exhausted bound is exempt", () => {
  expect([goal(view), unless(view)]).toEqual([false, false]);
  expect([goal({ ...view, allAnswered: true }), unless(view)]).toEqual([true, false]);
  expect([goal({ ...view, exhausted: true }), unless({ ...view, exhausted: true })]).toEqual([false, true]);
});

test("the liveness version has no exemptions", () => {
  expect(everyRequestIsAnswered.goal({ ...view, allAnswered: true })).toBe(true);
  expect(everyRequestIsAnswered.goal({ ...view, exhausted: true })).toBe(false);
  expect(everyRequestIsAnswered.unless({ ...view, exhausted: true })).toBe(false);
});

test("the evidence lists the waiting clients and their requests", () => {
  expect(missing(view)).toEqual({
    message: "a waits for the replies to requests 1 and 3, c waits for the reply to request 2",
    details: {
      waiting: [
        { client: "a", requests: [1, 3] },
        { client: "c", requests: [2] },
      ],
    },
  });
  expect(missing({ ...view, clients: [client("b")] })).toBeUndefined();
});
