// The diagrams in models/multi-paxos/README.md must match the runs that the checker currently finds.
import { readFileSync } from "node:fs";
import { check } from "synod";
import { expect, test } from "vitest";
import { multiPaxos } from "../models/multi-paxos/index.ts";
import { pictureOf } from "./e2e/models/multi-paxos/picture.ts";

const page = readFileSync(new URL("../models/multi-paxos/README.md", import.meta.url), "utf8");

const pictures = [...page.matchAll(/<!-- (\S+) -->\n(```mermaid\n.*?\n```)/gs)].map(
  ([, name = "", picture = ""]) => [name, picture] as const,
);

test.each(pictures)("the diagram of %s matches the run that the checker finds", async (name, picture) => {
  const { properties, expected } = await check(multiPaxos.configured(name));
  const { counterexample } = properties.find((property) => property.name === expected) ?? {};
  expect(picture).toBe(pictureOf(counterexample?.steps ?? []));
});

test("the page has three diagrams", () => {
  expect(pictures).toHaveLength(3);
});
