// Every built-in model exposes its view, and docs/reference/views.md describes the fields that the view really has.
import { readFileSync } from "node:fs";
import fc from "fast-check";
import { always, check, type Model, violation } from "synod";
import { schedules } from "synod/fast-check";
import { models } from "synod/models";
import { type MultiPaxosView, multiPaxos } from "synod/models/multi-paxos";
import type { ChordSmallRingView, KafkaEpochTruncationView } from "synod/models/published";
import { type RaftView, raft } from "synod/models/raft";
import { type ReplicatedLogView, replicatedLog } from "synod/models/replicated-log";
import { describe, expect, expectTypeOf, test } from "vitest";

type Fields = Readonly<Record<string, unknown>>;

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
const sections = read("docs/reference/views.md").split("\n## ");

function documented({ modelName }: Model) {
  const section = sections.find((each) => each.startsWith(`\`${modelName}\``)) ?? "";
  const rows = [...section.matchAll(/^\| `(.+?)` \| `(.+?)` \|/gm)].map(([, path = "", shape = ""]) => ({
    path,
    shape,
  }));
  const [, rest = ""] = section.split("For the built-in properties:");
  return { section, rows, others: [...rest.matchAll(/`(\w+)`/g)].map(([, name]) => name) };
}

/** Returns the views at the start, in the middle and at the end of some random runs of each configuration. */
function viewsOf({ configurations, configured }: Model): Fields[] {
  const numRuns = Math.ceil(40 / configurations.length);
  return configurations.flatMap(({ name }) => {
    const { system, view } = configured(name);
    return fc
      .sample(schedules(system, { depth: 60 }), { seed: 1, numRuns })
      .flatMap(({ states }) => [states[0], states[states.length >> 1], states.at(-1)])
      .map((state) => view?.(state) as Fields);
  });
}

/** Returns the values at a path such as `acceptors[].votes`. */
function valuesAt(path: string, views: readonly Fields[]): unknown[] {
  const [outer = "", inner] = path.split("[].");
  const values = views.map((view) => view[outer]);
  return inner === undefined ? values : (values.flat() as Fields[]).map((item) => item[inner]);
}

const namesIn = (shape: string): string[] => shape.match(/\w+\??/g) ?? [];

describe.each(models.map((model) => [model.modelName, model] as const))("the view of %s", (name, model) => {
  const { section, rows, others } = documented(model);
  let sampled: Fields[] | undefined;
  const views = () => (sampled ??= viewsOf(model));

  test("is exported under the documented name", () => {
    const type = `${name.replaceAll(/(?:^|-)(\w)/g, (_, letter) => letter.toUpperCase())}View`;
    expect(section).toMatch(new RegExp(`import { type ${type}, \\w+ } from "synod/models/${name}"`));
    expect(read(`models/${name}/index.ts`)).toMatch(new RegExp(`^export (type|interface) .*\\b${type}\\b`, "m"));
  });

  test("has the documented fields in every configuration", () => {
    const fields = [...rows.map(({ path }) => path).filter((path) => !path.includes(".")), ...others].sort();
    expect(new Set(views().map((view) => Object.keys(view).sort().join()))).toEqual(new Set([fields.join()]));
  });

  test.each(rows)("has $path in the documented shape", ({ path, shape }) => {
    const values = valuesAt(path, views()).filter((value) => path !== "membersIn" || value !== undefined);
    const isArray = shape.endsWith("[]") || shape === "array";
    const kinds = new Set(values.map((value) => (Array.isArray(value) ? "array" : typeof value)));
    expect(kinds).toEqual(new Set([isArray ? "array" : shape.startsWith("{") ? "object" : shape]));
    if (!shape.startsWith("{")) return;
    // Rows that end with "…" describe the same objects together.
    const alike = shape.includes("…") ? rows.filter((row) => row.shape.includes("…")) : [{ shape }];
    const names = alike.flatMap((row) => namesIn(row.shape));
    const required = names.filter((each) => !each.endsWith("?"));
    // Spreading an item also runs all its getters.
    const found = new Set((values.flat() as Fields[]).map((item) => Object.keys({ ...item }).join()));
    expect(found.size).toBeGreaterThan(0);
    for (const keys of [...found].map((each) => each.split(","))) {
      expect(keys).toEqual(expect.arrayContaining(required));
      expect(keys.filter((key) => !names.includes(key) && !names.includes(`${key}?`))).toEqual([]);
    }
  });
});

test.each(["together", "apart"] as const)("with roles=%s, the view of multi-paxos lists every role", async (roles) => {
  for (const role of ["acceptors", "leaders", "learners", "replicas"] as const) {
    const isEmpty = always<MultiPaxosView>("is-empty", (view) =>
      view[role].length > 0 ? violation(`there are ${role}`) : undefined,
    );
    expect(await check(multiPaxos.withProperties(isEmpty)({ roles }))).toMatchObject({ verdict: "violated" });
  }
});

test("an added property infers the type of the view", () => {
  multiPaxos.withProperties(always("typed", (view) => void expectTypeOf(view).toEqualTypeOf<MultiPaxosView>()));
  replicatedLog.withProperties(always("typed", (view) => void expectTypeOf(view).toEqualTypeOf<ReplicatedLogView>()));
  raft.withProperties(always("typed", (view) => void expectTypeOf(view).toEqualTypeOf<RaftView>()));
  expectTypeOf<RaftView["servers"][number]["commitIndex"]>().toEqualTypeOf<number>();
  expectTypeOf<KafkaEpochTruncationView["nodes"]["broker"][number]["watermark"]>().toEqualTypeOf<number>();
  expectTypeOf<KafkaEpochTruncationView>().toHaveProperty("network");
  expectTypeOf<ChordSmallRingView>().toHaveProperty("successors");
});
