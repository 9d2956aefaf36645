// Doc comments ship in the type declarations, so their examples must run. They run here without a type check.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { transformSync } from "esbuild";
import * as fc from "fast-check";
import * as synod from "synod";
import { type PaxosView, paxos } from "synod/models/paxos";
import { raft } from "synod/models/raft";
import { replicatedLog } from "synod/models/replicated-log";
import { twoPhaseCommit } from "synod/models/two-phase-commit";
import * as properties from "synod/properties";
import { expect, test } from "vitest";
import { consensus } from "../../models/consensus/index.ts";
import "../../src/testing/vitest.ts";

const root = join(import.meta.dirname, "../..");

const comments = ["src", "properties", "models"]
  .flatMap((top) => readdirSync(join(root, top), { recursive: true, encoding: "utf8" }).map((name) => join(top, name)))
  .filter((file) => file.endsWith(".ts"))
  .flatMap((file) =>
    [...readFileSync(join(root, file), "utf8").matchAll(/^ *\/\*\*([\s\S]*?)\*\//gm)].map(([, body = ""]) => {
      return { file, text: body.replaceAll(/^ *\* ?/gm, "") };
    }),
  );

const models = { raft, replicatedLog, twoPhaseCommit };

/** Matches an `@example` block, an indented statement, and inline code that calls a model. */
const EXAMPLE = new RegExp(
  [
    /(?<=^@example\n)(?:(?!@).*\n)+/.source,
    /(?<=^ {4})\w.*\);$/.source,
    `(?<=\`)[^\`\\s]*\\b(?:${Object.keys(models).join("|")})\\([^\`]*(?=\`)`,
  ].join("|"),
  "gm",
);

const examples = comments.flatMap(({ file, text }) => (text.match(EXAMPLE) ?? []).map((code) => ({ file, code })));

const idle = synod.defineNode<{ count: number }, never>({ name: "idle", initial: () => ({ count: 0 }), on: {} });

/** What the examples leave to the reader to import or define. */
const scope = {
  ...synod,
  ...properties,
  ...models,
  fc,
  expect,
  paxos,
  // Vitest cannot define tests inside a test.
  testModel: (model: unknown) => expect(model).toHaveProperty("configurations"),
  consensus: consensus().system,
  nodes: { idle: [idle] },
  network: synod.bag({ noop: "leave" }),
  quorum: 2,
  noNegativeSlot: synod.always<PaxosView>("no-negative-slot", ({ nodes }) =>
    nodes.server.some(({ executed }) => executed < 0) ? synod.violation("a slot is negative") : undefined,
  ),
};

test("every @example tag begins an example that is run", () => {
  const tagged = comments.filter(({ text }) => text.includes("@example")).map(({ file }) => file);
  expect(tagged).not.toEqual([]);
  expect(examples.map(({ file }) => file)).toEqual(expect.arrayContaining(tagged));
});

test.each(examples)("example %$ runs: $file", async ({ code }) => {
  const bodies: (() => unknown)[] = [];
  const given = { ...scope, test: (_: string, body: () => unknown) => bodies.push(body) };
  const source = transformSync(`return (async () => {\n${code}\n})();`, { loader: "ts" }).code;
  await new Function(...Object.keys(given), source)(...Object.values(given));
  for (const body of bodies) await body();
});
