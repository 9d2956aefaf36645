// Tests the election termination properties on states that satisfy and violate them.

import { electionsComeToAnEnd, progressIsPossible } from "synod/properties";
import { expect, test } from "vitest";

const servers = [
  { name: "server 0", epoch: 6, isActive: false, does: "waits" },
  { name: "server 1", epoch: 4, isActive: true, does: "asks" },
];
const messageFor = (changed: object) =>
  electionsComeToAnEnd.check({ servers, lastProgress: 1, enough: 3, isOver: false, ...changed })?.message;

test("fails when a leader takes over one epoch past the limit", () => {
  expect(messageFor({})).toBeUndefined();
  expect(messageFor({ lastProgress: 0 })).toBe(
    "server 1 takes over in epoch 4, and nothing has been chosen since epoch 0",
  );
  expect(messageFor({ enough: 2 })).toMatch("since epoch 1");
});

test("ignores a server that is only waiting in a later epoch", () => {
  expect(messageFor({ servers: servers.slice(0, 1), lastProgress: 0 })).toBeUndefined();
});

test("holds for any leader once all values are chosen", () => {
  expect(messageFor({ lastProgress: 0, isOver: true })).toBeUndefined();
});

test("the evidence for a lack of progress describes what each server is doing", () => {
  const view = { servers, isOver: false, isExhausted: false };
  expect(progressIsPossible.goal(view)).toBe(false);
  expect(progressIsPossible.goal({ ...view, isOver: true })).toBe(true);
  expect(progressIsPossible.unless({ ...view, isExhausted: true })).toBe(true);
  expect(progressIsPossible.missing(view)?.message).toBe("server 0 waits, server 1 asks");
});
