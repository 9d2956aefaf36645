// What a command loads at startup. Every unnecessary module slows down every check of a small model.
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";

const dist = join(import.meta.dirname, "../../../dist");

const IMPORT = /^import (?:.* from )?"([^"]+)"/gm;

/** Returns the transitive static imports of a file. */
function loadedWith(file: string, known = new Set<string>()): Set<string> {
  const imports = readFileSync(file, "utf8").matchAll(IMPORT);
  for (const [, name = ""] of imports) {
    if (known.has(name)) continue;
    known.add(name);
    if (name.startsWith(".")) loadedWith(join(dirname(file), name), known);
  }
  return known;
}

// A package may store a function of node:crypto when it loads, so a command must replace those before any model.
test("loads the server and fast-check only on demand", () => {
  const loaded = loadedWith(join(dist, "command-thread.js"));
  expect([...loaded]).toEqual(expect.arrayContaining(["immer", "node:fs", "node:crypto"]));
  for (const name of ["node:http", "fast-check"]) expect(loaded).not.toContain(name);
});

test("check does not load the simulator or other commands", () => {
  const names = [...loadedWith(join(dist, "command-thread.js"))];
  const chunks = names.flatMap((file) => /^\.\/(.+)-[\w-]{8}\.js$/.exec(file)?.[1] ?? []);
  expect(chunks.sort()).toEqual(["commands", "harness", "rolldown-runtime"]);
});

// The main thread only handles signals and writes output, and its imports delay everything else.
test("the main thread loads only a few Node modules", () => {
  const required = readFileSync(join(dist, "cli.cjs"), "utf8").matchAll(/\brequire\(["`](?:node:)?([^"`]+)/g);
  const names = new Set([...required].map(([, name]) => name));
  expect([...names].sort()).toEqual(["fs", "os", "path", "timers", "timers/promises", "url", "worker_threads"]);
});

test("the harness has no source map for a report to read, but the models and properties have theirs", () => {
  const chunks = readdirSync(dist).filter((name) => /^(?:harness|commands|properties|raft)-.*\.js$/.test(name));
  const mapped = chunks.filter((name) => /^\/\/# sourceMappingURL/m.test(readFileSync(join(dist, name), "utf8")));
  expect(mapped.map((name) => name.split("-")[0]).sort()).toEqual(["properties", "raft"]);
});

test("no line of the harness fills a screen, since Node prints the source line of an uncaught exception", () => {
  const harness = readdirSync(dist).find((name) => /^harness-.*\.js$/.test(name)) ?? "";
  const lines = readFileSync(join(dist, harness), "utf8").split("\n");
  expect(lines.filter((line) => /\bthrow /.test(line) && line.length > 1000)).toHaveLength(0);
});
