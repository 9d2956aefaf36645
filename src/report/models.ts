/** Renders models as text, either as a brief overview or in full detail. */
import type { Model } from "../define/model.ts";
import { SIMULATE_ONLY } from "./page/survey.ts";
import { besideName, indented, type Layout, type Paint, printable, widest, wrapped } from "./parts/layout.ts";

type ModelData = ReturnType<typeof modelData>;

/** Returns a model's JSON representation. The properties and bounds are taken from its first configuration. */
export function modelData(model: Model) {
  const { modelName, about, source, configurations } = model;
  const { properties, system } = model.configured(configurations[0]?.name ?? "");
  return {
    name: modelName,
    about,
    source,
    parameters: Object.entries(model.parameters).map(([name, { default: value, about, accepts }]) => {
      return { name, default: value, about, accepts };
    }),
    configurations: configurations.map(({ name, full = false, ...configuration }) => {
      return { name: name === "" ? modelName : `${modelName}/${name}`, ...configuration, full };
    }),
    properties: properties.map(({ name, kind, about, source }) => ({ name, kind, about, source })),
    bounds: system.bounds.map(({ name, limit }) => ({ name, limit })),
  };
}

/** The length limit for a list of names. It is generous because the list must not be truncated. */
const NAMES = 20_000;

const GROUPS = ["hold", "must fail", "only --full", "random runs"] as const;
type Group = (typeof GROUPS)[number];

function groupOf({ expect, full, simulateOnly }: Configuration): Group {
  if (simulateOnly) return "random runs";
  if (full) return "only --full";
  return expect ? "must fail" : "hold";
}

export function overviewText({ name, about, configurations }: ModelData, layout: Layout): string {
  const names = (group: Group) =>
    configurations
      .filter((each) => groupOf(each) === group)
      .map((each) => printable(each.name.slice(each.name === name ? 0 : name.length), 100));
  const rows = GROUPS.map((group): Row => [group, names(group).join(", ")]).filter(([, members]) => members !== "");
  return [layout.style.bold(name), ...below(about, layout), ...table(rows, layout, NAMES)].join("\n");
}

export function modelText(model: ModelData, layout: Layout): string {
  const { name, about, source, configurations, parameters, properties, bounds } = model;
  const ofKind = (...kinds: readonly string[]) =>
    properties.flatMap((each): Row[] => (kinds.includes(each.kind) ? [[each.name, each.about]] : []));
  const sections: Readonly<Record<string, readonly Row[]>> = {
    configurations: configurations.map(configurationRow),
    "parameters (--set name=value)": parameters.map(({ name, default: value, about, accepts }) => {
      return [`${name}=${value}`, `${about} (${accepts})`];
    }),
    properties: ofKind("always", "step", "ending"),
    "goals (must remain reachable)": ofKind("possible"),
    "liveness properties": ofKind("eventually"),
    "witnesses (must be reached)": ofKind("sometimes"),
    bounds: bounds.map((bound) => [bound.name, String(bound.limit)]),
  };
  const filled = Object.entries(sections).filter(([, rows]) => rows.length > 0);
  return [
    layout.style.bold(name),
    ...below(about, layout),
    ...below(source, layout, layout.style.dim),
    ...filled.flatMap(([title, rows]) => ["", `  ${title}`, ...table(rows, layout)]),
  ].join("\n");
}

type Configuration = ModelData["configurations"][number];
type Row = readonly [name: string, about: string];

function configurationRow({ name, about, expect, full, simulateOnly }: Configuration): Row {
  const remarks = [
    ...(expect ? [`must violate ${expect.violates}`] : []),
    ...(full ? ["only with --full"] : []),
    ...(simulateOnly ? [SIMULATE_ONLY] : []),
  ];
  return [name, remarks.length === 0 ? about : `${about} (${remarks.join("; ")})`];
}

function table(rows: readonly Row[], layout: Layout, limit?: number): string[] {
  const { width } = layout;
  const names = rows.map(([name]) => printable(name, 100));
  const column = widest(names, Math.floor(width * 0.45));
  return rows.flatMap(([, about], at) => {
    const meaning = about === "" ? [] : wrapped(printable(about, limit), width - column - 6);
    return besideName(names[at] ?? "", meaning, column, layout);
  });
}

const below = (text: string, { width }: Layout, paint?: Paint): string[] =>
  indented([printable(text)], width, paint, 2);
