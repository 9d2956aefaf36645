// The Raft of the guide on replicated state machines. test/models/raft/bugs.full.test.ts runs its whole job.
import { check, simulate } from "synod";
import { logModel } from "synod/properties";
import { expect, expectTypeOf, test } from "vitest";
import raft from "../../starter/raft/model.ts";
import { server } from "../../starter/raft/server.ts";

test("its search holds without a warning", async () => {
  expect((await check(raft.configured(""), { strict: true })).verdict).toBe("held");
});

test("its first drawn runs violate no guarantee and no lemma", async () => {
  const { failures, properties } = await simulate(raft.configured("drawn"), { seed: 1, runs: 2 });
  const expected = ["termination", "matches-are-true", "answers-follow-a-round-trip"];
  expect(properties.map(({ name }) => name)).toEqual(expect.arrayContaining(expected));
  expect(failures).toEqual([]);
});

test("the accessors know the type of the server, and none may be missing", () => {
  const define = () =>
    logModel({
      name: "typed",
      about: "an incomplete set of accessors",
      server: ({ servers: _ }) => server,
      lemmas: {
        epoch: ({ term }) => {
          expectTypeOf(term).toEqualTypeOf<number>();
          return term;
        },
      },
    });
  expect(define).toThrow("leads");
});
