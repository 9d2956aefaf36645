// The tables of lecture topics are true: their files define the names beside them, and their properties have
// deliberate faults in that code. test/models/paxos/lecture-faults.full.test.ts shows that those are caught.
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { Edit } from "../../deliberate-faults/fault.ts";
import { faultsByTopic } from "../../deliberate-faults/lecture.ts";

interface LinkedFile {
  readonly url: URL;
  readonly names: readonly string[];
}

/** The headings of the lecture, without their prefixes "Optimization 1" and "Optimization 2". */
const HEADINGS = [
  "Review: Basic Paxos",
  "Acceptor and learner",
  "Elect a leader",
  "Multi Paxos",
  "Pipeline execution",
  "Failure recovery",
  "Garbage collection",
  "Implementation details",
];

const root = new URL("../../../", import.meta.url);

/** Returns the rows of the table that starts with the column "Topic". A row maps each heading to its cell. */
function readTable(page: URL): Record<string, string | undefined>[] {
  const [table = ""] = /^\| Topic \|.*\n(?:\|.*\n)+/m.exec(readFileSync(page, "utf8")) ?? [];
  const [headings = [], _rule, ...rows] = table
    .trimEnd()
    .split("\n")
    .map((line) => line.slice(1, -1).split("|"));
  return rows.map((cells) => Object.fromEntries(headings.map((heading, at) => [heading.trim(), cells[at]?.trim()])));
}

const namesIn = (cell = ""): string[] => cell.match(/(?<=`)[\w/-]+(?=`)/g) ?? [];

/** Parses a cell of the form "[file](path): `name`, `name`; [file](path)". */
function filesIn(cell: string | undefined, page: URL): LinkedFile[] {
  const links = [...(cell ?? "").matchAll(/\]\(([^)]+\.ts)\)(?:: (`[^;]+))?/g)];
  return links.map(([, path = "", names]) => ({ url: new URL(path, page), names: namesIn(names) }));
}

/**
 * Returns the line that defines a name, and the lines indented under it. An import, a call or a comment does not count,
 * because it stays behind when the definition moves.
 */
function definitionOf(source: string, name: string): string | undefined {
  const declaration = `(export )?(function|const|interface) ${name}\\b`;
  const member = `(?<= )(override )?${name}(: |\\(.*\\{$)`;
  return new RegExp(`^( *)(${declaration}|${member}).*(\\n+\\1 .*)*`, "m").exec(source)?.[0];
}

function expectDefinitions(files: readonly LinkedFile[]): void {
  expect(files).not.toEqual([]);
  for (const { url, names } of files) {
    const source = readFileSync(url, "utf8");
    const missing = names.filter((name) => definitionOf(source, name) === undefined);
    expect(missing, `not defined in ${url.pathname}`).toEqual([]);
  }
}

function contains({ url, names }: LinkedFile, { file, right }: Edit): boolean {
  if (url.href !== new URL(file, root).href) return false;
  const source = readFileSync(url, "utf8");
  return names.some((name) => definitionOf(source, name)?.includes(right));
}

describe("the page on Paxos", () => {
  const page = new URL("docs/protocols/paxos.md", root);
  const rows = readTable(page).map((row) => ({
    topic: row.Topic,
    heading: row.Heading,
    faults: faultsByTopic[row.Topic ?? ""] ?? [],
    files: filesIn(row.Code, page),
    properties: namesIn(row.Properties),
    configuration: namesIn(row.Configuration).join(),
  }));
  const ofLecture = rows.filter(({ heading }) => heading !== "");

  test("has a topic for every heading, in order", () => {
    expect([...new Set(ofLecture.map(({ heading }) => heading))]).toEqual(HEADINGS);
  });

  test("has a scenario for every topic of the lecture", () => {
    const scenarios = readFileSync(new URL("test/models/replicated-log/lecture.ci.test.ts", root), "utf8");
    const covered = scenarios.match(/(?<=^describe\(")[^":]+/gm)?.flatMap((title) => title.split("; "));
    expect(covered).toEqual(ofLecture.map(({ topic }) => topic));
  });

  test.each(rows)("$topic: the files define the names", ({ files }) => expectDefinitions(files));

  test("has the same topics as the deliberate faults", () => {
    expect(rows.map(({ topic }) => topic)).toEqual(Object.keys(faultsByTopic));
  });

  test.each(rows)("$topic: the properties are those that its faults violate", ({ properties, faults }) => {
    expect(properties).not.toEqual([]);
    expect(new Set(properties)).toEqual(new Set(faults.map(({ property }) => property)));
  });

  test.each(rows)("$topic: its faults are in its code and its configuration", ({ files, configuration, faults }) => {
    expect(faults.filter((fault) => !files.some((file) => contains(file, fault)))).toEqual([]);
    const [modelName, name] = configuration.split("/");
    for (const fault of faults)
      expect(fault).toMatchObject({ model: { file: `models/${modelName}/index.ts` }, configuration: name });
  });

  test.each(rows)("$topic: the files belong to the configuration's model", ({ files, configuration }) => {
    const [modelName] = configuration.split("/");
    for (const { url } of files) expect(url.href).toContain(`/models/${modelName}/`);
  });
});
