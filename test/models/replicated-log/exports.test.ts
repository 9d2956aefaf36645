// The exported nodes can be stepped with their defaults, and without a cast.
import { initialTransition, transition } from "synod";
import { client, epochOf, server } from "synod/models/replicated-log";
import { expect, test } from "vitest";

const options = { roles: { server: 3 } };

test("a server leads after one promise besides its own", () => {
  const { state } = initialTransition(server(), options);
  expect(state.leadership?.phase).toBe("preparing");
  const message = { type: "promise", epoch: epochOf(0), votes: [] } as const;
  const next = transition(server(), state, { kind: "deliver", from: "server 1", message }, options);
  expect(next.state.leadership?.phase).toBe("leading");
});

test("a client starts with two outstanding requests", () => {
  expect([...initialTransition(client(), options).state.waiting.values()]).toEqual(["a1", "a2"]);
});
