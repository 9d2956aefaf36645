// Backward compatibility tests. Each directory holds programs written for a released commit, and the file next to it
// holds that commit's output (see record.ts). Commands and programs may add to their output, but must not change it
// otherwise. `npm run types` checks that the programs still compile.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import { temporaryFolder } from "../../folder.ts";
import { run } from "../../run-cli.ts";
import { writeCommandFiles } from "./files.ts";
import { modelsAsTheyAre, type ReleasedModel } from "./models.ts";

interface Recorded {
  readonly models: Readonly<Record<string, ReleasedModel>>;
  readonly program: string;
  readonly printed: string;
  readonly command: string;
  readonly code: number;
  readonly json?: unknown;
  readonly files: readonly string[];
}

let today: Readonly<Record<string, ReleasedModel>> | undefined;

const RELEASES = ["55d9db7", "511fa53", "1075dcb0", "2b02b5a2"];

describe.each(RELEASES)("%s", (commit) => {
  const folder = temporaryFolder("released");
  const lines = readFileSync(join(import.meta.dirname, `${commit}.jsonl`), "utf8")
    .trim()
    .split("\n");
  const recorded = lines.map((line): Partial<Recorded> => JSON.parse(line));

  test.each(recorded.flatMap(({ program, printed }) => (program ? [[program, printed]] : [])))(
    "%s prints the same output",
    async (program, printed) => {
      const log = vi.spyOn(console, "log").mockImplementation(() => undefined);
      await import(join(import.meta.dirname, commit, program ?? ""));
      const text = log.mock.calls.map((words) => `${words.map(String).join(" ")}\n`).join("");
      log.mockRestore();
      expect(text).toBe(printed);
    },
  );

  test("commands keep their exit codes and all their fields", { timeout: 300_000 }, async () => {
    writeCommandFiles(join(import.meta.dirname, commit), folder);
    const lost: string[] = [];
    for (const { command, code, json } of recorded) {
      if (command === undefined) continue;
      const ran = await run(folder, command.split(" "));
      if (ran.code !== code) lost.push(`${command}: exit code ${ran.code}, not ${code}\n${ran.stderr}`);
      if (json !== undefined) lost.push(...missing(json, JSON.parse(ran.stdout), command));
    }
    expect(lost).toEqual([]);
    const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
    expect(files).toEqual(expect.arrayContaining(recorded.flatMap((line) => [...(line.files ?? [])])));
  });

  test("models keep their parameters, configurations and state fields", { timeout: 600_000 }, () => {
    today ??= modelsAsTheyAre(4);
    const [{ models = {} } = {}] = recorded;
    const lost = Object.entries(models).flatMap(([name, { parameters, configurations, fields }]) => {
      const now = today?.[name];
      const goneFields = Object.entries(now?.fields ?? {}).flatMap(([place, names]) =>
        (fields[place] ?? []).filter((field) => !names.includes(field)).map((field) => `${name}: ${place} ${field}`),
      );
      const goneNames = configurations.filter((each) => !now?.configurations.includes(each));
      return [...missing(parameters, now?.parameters, name), ...goneNames, ...goneFields];
    });
    expect(lost).toEqual([]);
  });
});

/**
 * Returns the paths of everything that `before` had and `now` lacks. If only a type was recorded, any value of that
 * type matches. An array of named items, such as the properties of a built-in model, may gain items.
 */
function missing(before: unknown, now: unknown, path: string): string[] {
  if (typeof before !== "object" || before === null)
    return before === now || before === typeof now || withoutNumber(now) === before || isWider(now, before)
      ? []
      : [`${path}: ${JSON.stringify(now)}, not ${JSON.stringify(before)}`];
  if (typeof now !== "object" || now === null) return [`${path}: ${JSON.stringify(now)}`];
  if (Array.isArray(before) && Array.isArray(now) && before.length !== now.length) {
    const known = now.filter(({ name }) => before.some((each) => each.name === withoutNumber(name)));
    if (known.length !== before.length) return [`${path}: ${now.length} members, not ${before.length}`];
    return missing(before, known, path);
  }
  return Object.entries(before).flatMap(([key, value]) => {
    const expected = SENTENCES.has(key) && typeof value === "string" ? "string" : reworded(value);
    return missing(expected, (now as Readonly<Record<string, unknown>>)[key], `${path} ${key}`);
  });
}

/** Evidence is compared literally, apart from the one phrase that Synod itself has reworded. */
const reworded = (value: unknown) =>
  typeof value === "string" ? value.replace("nothing can happen any more", "no step is enabled") : value;

/** Fields with sentences for people, which may be reworded. */
const SENTENCES = new Set(["about", "source", "notReduced"]);

/** Whether a parameter's new range includes its old range. */
function isWider(now: unknown, before: unknown): boolean {
  const [is, was] = [now, before].map((text) => /^a whole number from (\d+) to (\d+)$/.exec(String(text)));
  return !!is && !!was && Number(is[1]) <= Number(was[1]) && Number(is[2]) >= Number(was[2]);
}

/** Properties that share a name now have a numeric suffix. */
const withoutNumber = (value: unknown) => (typeof value === "string" ? value.replace(/ \(\d+\)$/, "") : value);
