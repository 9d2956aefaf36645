// The fix of each published bug holds in an exhaustive search.
import { check, type Model } from "synod";
import * as published from "synod/models/published";
import { expect, test } from "vitest";

const withFixed = Object.values<Model>(published).filter((model) =>
  model.configurations.some(({ name }) => name === "fixed"),
);

test.for(withFixed)("$modelName/fixed holds", async (model) => {
  expect(await check(model.configured("fixed"))).toMatchObject({ verdict: "held", warnings: [] });
});
