// Extracts and checks the examples in the README, since they are what users try first.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { check, type Model, type Property } from "synod";
import { type MultiPaxosView, multiPaxos } from "synod/models/multi-paxos";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "./folder.ts";

const root = join(import.meta.dirname, "..");
const readme = readFileSync(join(root, "README.md"), "utf8");
const folder = temporaryFolder("readme", IN_REPOSITORY);

async function snippet(name: string): Promise<Record<string, unknown>> {
  const code = readme.split(`\`\`\`ts file=${name}\n`)[1]?.split("```")[0];
  if (code === undefined) throw new Error(`the README has no example ${name}`);
  writeFileSync(join(folder, name), code);
  return await import(pathToFileURL(join(folder, name)).href);
}

test("the README's example protocol has a 3-step counterexample", async () => {
  const { catchUp } = (await snippet("catch-up.ts")) as { catchUp: Model };
  const { verdict, properties } = await check(catchUp());
  expect(verdict).toBe("violated");
  expect(properties[0]?.counterexample?.steps).toHaveLength(3);
});

test("the README's invariant holds in Multi-Paxos, and catches a seeded bug", async () => {
  const { votesArePromised } = (await snippet("invariants.ts")) as { votesArePromised: Property<MultiPaxosView> };
  const stricter = multiPaxos.withProperties(votesArePromised);
  const statusIn = async (name: string) => {
    const { properties } = await check(stricter.configured(name), { until: ["votes-are-promised"] });
    return properties.find((each) => each.name === "votes-are-promised")?.status;
  };
  expect([await statusIn("duel"), await statusIn("accept-no-bump")]).toEqual(["held", "violated"]);
});

// This example is itself a test, which importing it adds to this file.
await snippet("multi-paxos.test.ts");
