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
import { isFull } from "../full.ts";

type Fields = Readonly<Record<string, unknown>>;

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
const sections = read("docs/reference/views.md").split("\n## ");

const sectionOf = (name: string) => sections.find((each) => each.startsWith(`\`${name}\``)) ?? "";

function documented({ modelName }: Model) {
  const [, owner = modelName] = /^The view is that of \[`(.+?)`/m.exec(sectionOf(modelName)) ?? [];
  const section = sectionOf(owner);
  const rows = [...section.matchAll(/^\| `(.+?)` \| `(.+?)` \|/gm)].map(([, path = "", shape = ""]) => ({
    path,
    shape,
  }));
  const [, rest = ""] = section.split("For the built-in properties:");
  return { rows, others: [...rest.matchAll(/`(\w+)`/g)].map(([, name]) => name) };
}

interface Sample {
  readonly parameters: Fields;
  readonly view: Fields;
}

/** Returns the views at the start, in the middle and at the end of some random runs of each configuration. */
function samplesOf({ configurations: all, configured }: Model): Sample[] {
  // The default suite takes at most 12 configurations, evenly spaced.
  const configurations = all.filter((_, at) => isFull || at % Math.ceil(all.length / 12) === 0);
  const numRuns = Math.ceil((isFull ? 40 : 6) / configurations.length);
  return configurations.flatMap(({ name }) => {
    const { system, view, parameters } = configured(name);
    return fc
      .sample(schedules(system, { depth: 60 }), { seed: 1, numRuns })
      .flatMap(({ states }) => [states[0], states[states.length >> 1], states.at(-1)])
      .map((state) => ({ parameters, view: (view?.(state) ?? state) as Fields }));
  });
}

/** Returns the values at a path such as `acceptors[].votes`. */
function valuesAt(path: string, views: readonly Fields[]): unknown[] {
  const [outer = "", inner] = path.split("[].");
  const values = views.map((view) => view[outer]);
  return inner === undefined ? values : (values.flat() as Fields[]).map((item) => item[inner]);
}

const namesIn = (shape: string): string[] => shape.match(/\w+\??/g) ?? [];

type Constant = readonly [path: string, value: unknown, applies: (parameters: Fields) => boolean];

const unless =
  (...extensions: readonly unknown[]) =>
  ({ extension }: Fields) =>
    !extensions.includes(extension);

/** What the page's last column says. */
const constants: Readonly<Record<string, readonly Constant[]>> = {
  "multi-paxos": [
    ["acceptors[].base", 0, ({ snapshots }) => snapshots === "never"],
    ["acceptors[].isRecovering", false, ({ destroys, roles }) => destroys === 0 || roles === "apart"],
    ["leaders[].kept", 0, ({ backlog }) => backlog === 0],
    ["learners[].position", 0, ({ snapshots, joins }) => snapshots === "never" && joins === "at-once"],
    ["replicas[].votes", [], ({ roles }) => roles === "apart"],
    ["promisesInFlight", [], (p) => p.epochs === 1 && p.bootstrap === "born" && p.prepareWindow === 0],
    ["history", {}, ({ watched }) => !watched],
    ["changes", [], ({ spares }) => spares === 0],
    ["membersIn", undefined, ({ spares }) => spares === 0],
  ],
  "replicated-log": [
    ["acceptors[].base", 0, unless("snapshots", "all", "members", "served")],
    ["acceptors[].isRecovering", false, unless("recovery", "all", "served")],
    ["leaders[].leader", null, unless("served")],
    ["learners[].left", undefined, unless("served")],
    ["refusals", [], unless("served")],
  ],
  raft: [["proposals", [], () => true]],
};

describe.each(models.map((model) => [model.modelName, model] as const))("the view of %s", (name, model) => {
  const { rows, others } = documented(model);
  let sampled: Sample[] | undefined;
  const samples = () => (sampled ??= samplesOf(model));
  const views = () => samples().map(({ view }) => view);

  test.for(constants[name] ?? [])("has a constant %s under the documented parameters", ([path, value, applies]) => {
    const affected = samples().flatMap(({ parameters, view }) => (applies(parameters) ? [view] : []));
    expect(affected).not.toEqual([]);
    for (const found of valuesAt(path, affected)) expect(found).toEqual(value);
  });

  test("is exported under the documented name", () => {
    const type = `${name.replaceAll(/(?:^|-)(\w)/g, (_, letter) => letter.toUpperCase())}View`;
    expect(sectionOf(name)).toMatch(new RegExp(`import { type ${type}, \\w+ } from "synod/models/${name}"`));
    expect(read(`models/${name}/index.ts`)).toMatch(new RegExp(`^export (type|interface|\\{) .*\\b${type}\\b`, "m"));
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
