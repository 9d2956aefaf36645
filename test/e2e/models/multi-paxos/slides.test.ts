// The tables of lecture topics name files, identifiers and properties that exist.
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import * as library from "../../../../properties/index.ts";

const quotedIn = (text: string) => [...text.matchAll(/`([\w-]+)`/g)].map(([, name]) => name);

function topicsIn(file: string) {
  const page = new URL(`../../../../${file}`, import.meta.url);
  const [, table = ""] = /^\| Topic \|.*\n.*\n((?:\|.*\n)+)/m.exec(readFileSync(page, "utf8")) ?? [];
  return table
    .trimEnd()
    .split("\n")
    .map((row) => {
      const [, topic = "", code = "", properties = ""] = row.split("|");
      const links = [...code.matchAll(/\]\(([^)]+\.ts)\)(?:: (`[^;]+))?/g)];
      return {
        topic: topic.trim(),
        places: links.map(([, path = "", names = ""]) => ({ url: new URL(path, page), names: quotedIn(names) })),
        properties: quotedIn(properties),
      };
    });
}

const topics = topicsIn("docs/protocols/paxos.md");
const variants = topicsIn("models/multi-paxos/README.md");

test("the table lists every topic", () => {
  expect(topics).toHaveLength(21);
});

test.each([...topics, ...variants])("$topic: the linked files contain the identifiers", ({ places }) => {
  expect(places).not.toEqual([]);
  for (const { url, names } of places) {
    const text = readFileSync(url, "utf8");
    for (const name of names) expect(text).toMatch(new RegExp(`\\b${name}\\b`));
  }
});

test("every topic names properties that synod/properties exports", () => {
  const exported = Object.values(library).flatMap((each) =>
    typeof each === "object" && "kind" in each ? each.name : [],
  );
  for (const { properties } of topics) {
    expect(properties).not.toEqual([]);
    expect(exported).toEqual(expect.arrayContaining(properties));
  }
});
