// Each addition or removal of an export must show in the diff of the golden file.
import { expect, test } from "vitest";
import { entryPoints, exportsOf } from "./entry-points.ts";

test("the entry points export exactly the pinned values and types", async () => {
  const sections = entryPoints.map(({ name: entryPoint, source }) => {
    const lines = exportsOf(source).map(({ name, isType }) => `  ${isType ? "type" : "value"} ${name}\n`);
    return `${entryPoint}\n${lines.sort().join("")}`;
  });
  await expect(sections.join("\n")).toMatchFileSnapshot("exports.golden.txt");
});

test.each(entryPoints)("the pinned values of $name are those that it exports at run time", async ({ source }) => {
  const values = exportsOf(source).filter(({ isType }) => !isType);
  expect(values.map(({ name }) => name).sort()).toEqual(Object.keys(await import(source.href)).sort());
});
