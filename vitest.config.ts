import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { defaultExclude, defineConfig, type Plugin } from "vitest/config";
import { alone, apart, starting } from "./test/apart.ts";
import { fullOnly } from "./test/full-only.ts";
import { LongestFirst } from "./test/longest-first.ts";

/**
 * In the default suite, most code runs too briefly for optimization to pay off. Later Node versions lack the second
 * flag.
 */
const briefRuns = [
  "--no-turbo-inlining",
  ...(process.versions.node.startsWith("20.") ? ["--interrupt-budget=1000000"] : []),
];

const execArgv = [
  // Most objects die young, and there is no idle core to help collect them.
  "--min-semi-space-size=32",
  "--initial-old-space-size=512",
  "--single-threaded-gc",
  // Keep the bytecode, because the next test file runs the same sources.
  "--no-flush-bytecode",
];

/** Import resolution also depends on package.json. Files that tests generate get new names on every run. */
const cacheKeys: Plugin = {
  name: "cache-keys",
  configureVitest({ experimental_defineCacheKeyGenerator: defineKey }) {
    const root = import.meta.dirname;
    const manifest = readFileSync(`${root}/package.json`, "utf8");
    defineKey(({ id }) => id.startsWith(`${root}/`) && !id.startsWith(`${root}/reports/`) && manifest);
  },
};

/** Each project evaluates this file again without the mode, so the mode is kept in the environment. */
function isFull(mode: string): boolean {
  if (mode === "full") process.env.SYNOD_FULL = "1";
  return process.env.SYNOD_FULL !== undefined;
}

export default defineConfig(({ mode }) => ({
  // Inside this repository, `import "synod"` resolves to src/ rather than a build (see "exports" in package.json). This
  // option replaces Vite's default server conditions, so they are repeated here. Vitest passes them to its workers.
  ssr: { resolve: { conditions: ["synod-source", "module", "node", "development|production"] } },
  plugins: [cacheKeys],
  test: {
    // Sources are transformed once for all projects, and again only when they change.
    experimental: { fsModuleCache: true },
    globalSetup: "test/built.ts",
    // Each project adds its own exclusions to these.
    exclude: [...defaultExclude, ...(isFull(mode) ? [] : fullOnly)],
    projects: [
      { extends: true, test: { name: "starting", include: starting, isolate: false } },
      { extends: true, test: { name: "alone", include: alone } },
      {
        extends: true,
        test: {
          name: "together",
          include: ["test/**/*.test.ts"],
          exclude: apart,
          isolate: false,
        },
      },
    ],
    sequence: { sequencer: LongestFirst },
    reporters: ["default"],
    env: {
      // The long searches run only if SYNOD_FULL is set, either directly or by `npm run test:full`.
      ...(mode === "full" && { SYNOD_FULL: "1" }),
      // Failures are compared with HEAD. Hide this repository, so that no test depends on uncommitted changes.
      GIT_CEILING_DIRECTORIES: import.meta.dirname,
    },
    // Server and browser tests mostly wait, so one worker per core would leave some cores idle.
    maxWorkers: availableParallelism() + 1,
    execArgv: isFull(mode) ? execArgv : [...briefRuns, ...execArgv],
    // A long search may have to share its core with two others.
    testTimeout: isFull(mode) ? 3_600_000 : 60_000,
    hookTimeout: isFull(mode) ? 600_000 : 60_000,
    // The default of one second is too short for a browser on a busy machine.
    expect: { poll: { timeout: 30_000 } },
  },
}));
