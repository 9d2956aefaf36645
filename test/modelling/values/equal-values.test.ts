// Some values differ in JavaScript but are equal as states. A model that depends on the difference must get an error.

import { actorSystem, bag, check, defineNode, type HandlerContext, type NodeDefinition } from "synod";
import { expect, test } from "vitest";

type Ask = { readonly type: "take" | "free" };

function checked<Local extends object>(
  node: Partial<NodeDefinition<Local, Ask>> & Pick<NodeDefinition<Local, Ask>, "initial">,
) {
  const system = actorSystem({
    nodes: { node: [defineNode<Local, Ask>({ name: "node", on: {}, ...node })] },
    network: bag({ noop: "leave" }),
  });
  return check({ name: "node", parameters: {}, system, properties: [] });
}

test.each([
  ["a Set with two equal members", () => new Set([{ by: 1 }, { by: 1 }])],
  [
    "a Map with two equal keys",
    () =>
      new Map([
        [[1], 1],
        [[1], 2],
      ]),
  ],
])("a reducer must not store %s", async (what, votes) => {
  const vote = {
    enabled: ({ votes }: { votes: unknown }) => votes === null,
    run: (self: { votes: unknown }) => Reflect.set(self, "votes", votes()),
  };
  const voting = checked<{ votes: unknown }>({ initial: () => ({ votes: null }), actions: { vote } });
  const message = `node 0: vote: state.votes is ${what}, which cannot be part of a state`;
  await expect(voting).rejects.toMatchObject({ code: "SYN012", message });
});

interface Locks {
  readonly locks: { a?: string };
}

const initial = (): Locks => ({ locks: {} });
const frees = {
  enabled: ({ locks }: Locks) => locks.a !== undefined,
  run: ({ locks }: Locks) => Reflect.set(locks, "a", undefined),
};

test("a guard must not distinguish an undefined field from a missing one", async () => {
  const takes = {
    enabled: ({ locks }: Locks) => !("a" in locks),
    run: ({ locks }: Locks) => Reflect.set(locks, "a", "client"),
  };
  await expect(checked<Locks>({ initial, actions: { takes, frees } })).rejects.toMatchObject({ code: "SYN013" });
  const right = { ...takes, enabled: ({ locks }: Locks) => locks.a === undefined };
  expect(await checked<Locks>({ initial, actions: { takes: right, frees } })).toMatchObject({ distinct: 2 });
});

test("a handler must not distinguish an undefined field from a missing one", async () => {
  const start = (_: unknown, { self, send }: HandlerContext<Ask>) => {
    for (const type of ["take", "take", "free"] as const) send(self, { type });
  };
  const locking = (isFree: (locks: Locks["locks"]) => boolean) =>
    checked<Locks>({
      initial,
      start,
      on: {
        take: ({ locks }) => isFree(locks) && Reflect.set(locks, "a", "client"),
        free: ({ locks }) => Reflect.set(locks, "a", undefined),
      },
    });
  await expect(locking((locks) => !("a" in locks))).rejects.toMatchObject({ code: "SYN013" });
  expect(await locking((locks) => locks.a === undefined)).toMatchObject({ verdict: "held" });
});

test("a hole in an array equals an undefined element", async () => {
  const write = (make: () => unknown[]) => ({
    enabled: ({ log }: { log: unknown[] }) => log.length === 0,
    run: (self: { log: unknown[] }) => Reflect.set(self, "log", make()),
  });
  const actions = {
    gap: write(() => Object.assign([], { 1: "a" })),
    undefined: write(() => [undefined, "a"]),
    other: write(() => ["b", "a"]),
  };
  expect(await checked<{ log: unknown[] }>({ initial: () => ({ log: [] }), actions })).toMatchObject({ distinct: 3 });
});
