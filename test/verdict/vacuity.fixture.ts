/** A node with rare states, and models that check one property of it in several configurations. */
import { actorSystem, bag, defineModel, defineNode, integer, type Property } from "synod";

export interface Store {
  writes: number;
  failed: boolean;
  status: string;
  applied: number;
  committed: number;
  problems: string[];
  log: { term: number; kind: string }[];
  rare: number[];
  known: Set<string>;
  error?: string;
  vote?: string;
  note?: string;
}

export type State = { nodes: { store: readonly Store[] } };

/** It writes up to `writes` times. Only the 37th write leaves something in `rare`. */
const storeWith = (writes: number, durable: readonly string[]) =>
  defineNode<Store, never>({
    name: "store",
    initial: () => ({
      writes: 0,
      failed: false,
      status: "ok",
      applied: 0,
      committed: 0,
      problems: [],
      log: [],
      rare: [],
      known: new Set(["x-7"]),
    }),
    ...(durable.length > 0 && { durable: durable as never }),
    actions: {
      write: {
        enabled: (self) => self.writes < writes,
        run(self) {
          self.writes++;
          self.rare = self.writes === 37 ? [1] : [];
          if (self.writes <= 1000) return;
          self.error = "too many writes";
          self.vote = "x-7";
          self.failed = true;
          self.status = "corrupt";
          self.applied = self.committed = 1;
          self.problems.push("too many writes");
          self.log.push({ term: 1, kind: "plain" });
        },
      },
    },
    on: {},
  });

/** It has some of the store's fields, but never changes them. */
const bystander = defineNode<Pick<Store, "failed" | "problems">, never>({
  name: "bystander",
  initial: () => ({ failed: false, problems: [] }),
  on: {},
});

interface Options {
  /** The further configurations. The unnamed one writes twice. */
  readonly others?: readonly object[];
  readonly acceptWarnings?: Record<string, string>;
  readonly more?: readonly Property<State>[];
  readonly durable?: readonly string[];
}

export const LONG = { name: "long", about: "many writes", set: { writes: 60 } };

export function modelWith(
  property: Property<State>,
  { others = [LONG], acceptWarnings, durable = [], more = [] }: Options = {},
) {
  return defineModel({
    name: "store",
    about: "writes",
    parameters: {
      writes: integer({ default: 2, max: 999, about: "the writes" }),
    },
    configurations: [{ name: "", about: "two writes" }, ...(others as [])],
    build: ({ writes }) => ({
      system: actorSystem({
        nodes: { store: [storeWith(writes, durable)], bystander: [bystander] },
        network: bag({ noop: "consume" }),
      }),
      properties: [property, ...more],
      ...(acceptWarnings && { acceptWarnings }),
    }),
  });
}
