/** Describes models for `synod list`: as a table with a line per model, in full detail, or as JSON. */

import { dedupeBy } from "../base/lists.ts";
import { formatCount, pluralise } from "../base/numbers.ts";
import { SynodError } from "../errors.ts";
import { formatConfigurationName } from "../modelling/define/configuration.ts";
import type { Checkable, Model } from "../modelling/define/model.ts";
import { sampleInstances } from "../random/simulate/draws/sequence.ts";
import { SIMULATE_ONLY } from "./page/check-page-data.ts";
import {
  compact,
  flowParts,
  measureWidest,
  measureWidth,
  type Paint,
  padToWidth,
  renderBesideName,
  type TextLayout,
  toPrintable,
  truncateToWidth,
  wrapIndented,
  wrapUnindented,
} from "./parts/layout.ts";
import { formatParameter, formatParameters } from "./parts/trace-text.ts";

type ModelListing = ReturnType<typeof toModelListing>;

/** Returns a model's JSON representation. The bounds are taken from its first configuration. */
export function toModelListing(model: Model) {
  const { modelName, about, source, configurations } = model;
  const { system } = model.configured(configurations[0]?.name ?? "");
  return {
    name: modelName,
    about,
    source,
    parameters: Object.entries(model.parameters).map(([name, { default: value, about, accepts }]) => {
      return { name, default: value, about, accepts };
    }),
    configurations: configurations.map(({ name, full = false, where: _, warnings: _warnings, ...configuration }) => {
      return { name: formatConfigurationName(modelName, name), ...configuration, full };
    }),
    properties: collectProperties(model),
    bounds: system.bounds.map(({ name, limit }) => ({ name, limit })),
  };
}

/** Returns the properties of all configurations, in the order in which they first appear. */
function collectProperties(model: Model) {
  const all = model.configurations.flatMap(({ name }) =>
    [...buildInstances(model, name)].flatMap(({ properties }) => properties),
  );
  return dedupeBy(all, ({ name }) => name).map(({ name, kind, about, source }) => ({ name, kind, about, source }));
}

/** Yields the model as built for a configuration, and for a sample of the parameter values that it draws at random. */
function* buildInstances(model: Model, configuration: string): Iterable<Checkable> {
  try {
    const built = model.configured(configuration);
    yield built;
    yield* sampleInstances(built);
  } catch (thrown) {
    // A configuration that cannot be built must not hide the others. Checking it reports the error.
    if (!(thrown instanceof SynodError)) throw thrown;
  }
}

const isPlantedBug = ({ expect }: Pick<ListedConfiguration, "expect">): boolean => expect !== undefined;

/** A description is omitted if fewer columns than this are left for it. */
const MIN_DESCRIPTION_WIDTH = 12;

/** Returns a table with one line per model, followed by the totals. */
export function renderModelOverview(models: readonly Model[], { style, width }: TextLayout): string {
  const names = models.map(({ modelName }) => modelName);
  const column = measureWidest(["model", ...names], Math.floor(width * 0.45));
  const renderLine = (name: string, configurations: string, bugs: string, about: string) => {
    const start = `${padToWidth(name, column)}  ${configurations.padStart(7)}  ${bugs.padStart(4)}`;
    const room = width - measureWidth(start) - 2;
    return room < MIN_DESCRIPTION_WIDTH || about === ""
      ? start
      : `${start}  ${style.dim(truncateToWidth(about, room))}`;
  };
  const rows = models.map(({ modelName: name, about, configurations }) =>
    renderLine(
      name,
      formatCount(configurations.length),
      formatCount(configurations.filter(isPlantedBug).length),
      toPrintable(about),
    ),
  );
  const all = models.flatMap(({ configurations }) => configurations);
  const bugs = pluralise(all.filter(isPlantedBug).length, "planted bug");
  const footer = [
    `${pluralise(models.length, "model")} with ${pluralise(all.length, "configuration")}, including ${bugs}`,
    "synod list <model> shows its properties, parameters and configurations",
  ];
  const header = style.bold(renderLine("model", "configs", "bugs", "description"));
  return [header, ...rows, "", ...wrapUnindented(footer, width)].join("\n");
}

/** A model with more entries than this gets only their names, unless the layout is verbose. */
const MAX_DESCRIBED_ENTRIES = 30;

type ListingSections = Readonly<Record<string, readonly ListingRow[]>>;

export function renderModelDetails(defined: Model, layout: TextLayout): string {
  const model = toModelListing(defined);
  const { name, about, source, configurations, properties, bounds } = model;
  const listRowsOfKind = (...kinds: readonly string[]) =>
    properties.flatMap((each): ListingRow[] => (kinds.includes(each.kind) ? [[each.name, each.about]] : []));
  const definition: ListingSections = {
    properties: listRowsOfKind("always", "step", "ending"),
    "goals (must remain reachable)": listRowsOfKind("possible"),
    "liveness properties": listRowsOfKind("eventually"),
    "must happen in some run": listRowsOfKind("sometimes"),
    ...groupParameters(defined),
  };
  const details: ListingSections = {
    ...definition,
    bounds: bounds.map((bound) => [bound.name, String(bound.limit)]),
    configurations: configurations.filter((each) => !isPlantedBug(each)).map(toConfigurationRow),
    "planted bugs (must fail)": configurations.filter(isPlantedBug).map(toConfigurationRow),
  };
  const isBrief = !layout.verbose && Object.values(details).flat().length > MAX_DESCRIBED_ENTRIES;
  const sections = isBrief ? { ...definition, ...groupConfigurations(model) } : details;
  const renderRows = isBrief ? renderNames : renderTable;
  const nonEmpty = Object.entries(sections).filter(([, rows]) => rows.length > 0);
  return [
    layout.style.bold(name),
    ...renderParagraph(about, layout),
    ...renderParagraph(source, layout, layout.style.dim),
    ...nonEmpty.flatMap(([title, rows]) => ["", `  ${title}`, ...renderRows(rows, layout)]),
    ...(isBrief ? ["", ...renderParagraph("add --verbose for a description of each", layout)] : []),
  ].join("\n");
}

type ListedConfiguration = ModelListing["configurations"][number];
type ListingRow = readonly [name: string, about: string];

function groupParameters({ parameters }: Model): ListingSections {
  const sections = new Map<string, ListingRow[]>();
  for (const [name, { default: value, about, accepts, needs, group }] of Object.entries(parameters)) {
    const title = `parameters${group ? `: ${toPrintable(group, 40)}` : ""} (--set name=value)`;
    const needed = formatParameters(needs ?? {});
    sections
      .getOrInsert(title, [])
      .push([formatParameter(name, value), `${about} (${accepts}${needed && `; needs ${needed}`})`]);
  }
  return Object.fromEntries(sections);
}

/** Each of the declared `runs` is a batch, whose size depends on the model (random/simulate/plan.ts). */
const describeDeclaredRuns = (runs: number) => `\`runs: ${runs}\`, each of which makes up to hundreds of random runs`;

function toConfigurationRow({ name, about, expect, full, simulateOnly, runs }: ListedConfiguration): ListingRow {
  const remarks = compact(
    expect && `must violate ${expect.violates}`,
    full && "only with --full",
    simulateOnly && (runs === undefined ? SIMULATE_ONLY : describeDeclaredRuns(runs)),
  );
  return [name, remarks.length === 0 ? about : `${about} (${remarks.join("; ")})`];
}

/** Groups the configurations by how they are run, and omits the model's name from theirs. */
function groupConfigurations({ name: model, configurations }: ModelListing): ListingSections {
  const toRows = (some: readonly ListedConfiguration[]) =>
    some.map(({ name, about }): ListingRow => [name.slice(model.length + 1) || "(unnamed)", about]);
  // A `simulateOnly` configuration is never searched. `synod check` makes its random runs if it declares `runs`, and
  // otherwise skips it. A `full` one is checked only on request.
  const withoutBugs = configurations.filter((each) => !isPlantedBug(each));
  const searched = withoutBugs.filter(({ simulateOnly }) => !simulateOnly);
  return {
    [`configurations (${model}/NAME)`]: toRows(searched.filter(({ full }) => !full)),
    "only by name or with --full": toRows(
      withoutBugs.filter(({ full, simulateOnly, runs }) => full && (!simulateOnly || runs)),
    ),
    "checked by random runs": toRows(withoutBugs.filter(({ runs, full }) => runs !== undefined && !full)),
    [SIMULATE_ONLY]: toRows(withoutBugs.filter(({ simulateOnly, runs }) => simulateOnly && runs === undefined)),
    "planted bugs (must fail)": toRows(configurations.filter(isPlantedBug)),
  };
}

function renderNames(rows: readonly ListingRow[], { width }: TextLayout): string[] {
  const names = rows.map(([name]) => toPrintable(name, 100));
  return wrapIndented(flowParts(names, ",", width - 4), width);
}

function renderTable(rows: readonly ListingRow[], layout: TextLayout): string[] {
  const { width } = layout;
  const names = rows.map(([name]) => toPrintable(name, 100));
  const column = measureWidest(names, Math.floor(width * 0.45));
  return rows.flatMap(([, about], at) => {
    const meaning = wrapUnindented([toPrintable(about)], width - column - 6);
    return renderBesideName(names[at] ?? "", meaning, column, layout);
  });
}

const renderParagraph = (text: string, { width }: TextLayout, paint?: Paint): string[] =>
  wrapIndented([toPrintable(text)], width, paint, 2);
