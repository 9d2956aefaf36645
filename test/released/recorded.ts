/** Reads what a released commit printed, and finds what today's version lacks. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ReleasedModel } from "./models.ts";

export const RELEASES = [
  "55d9db7",
  "511fa53",
  "1075dcb0",
  "2b02b5a2",
  "7e4e5635",
  "e3dbeff8",
  "870fd77b",
  "8647db45",
  "106f809a",
  "182baf4b",
  "e1926203",
  "031d9908",
  "023ea128",
];

interface Recorded {
  readonly models: Readonly<Record<string, ReleasedModel>>;
  readonly program: string;
  readonly printed: string;
  readonly command: string;
  readonly code: number;
  readonly json?: unknown;
  readonly files: readonly string[];
  readonly file: string;
  readonly text: string;
}

export function recordedAt(commit: string): Partial<Recorded>[] {
  const text = readFileSync(join(import.meta.dirname, `${commit}.jsonl`), "utf8");
  return text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}

/** Returns the parameters, configurations and state fields that the models have lost since a commit. */
export function lostByModels(commit: string, today: Readonly<Record<string, ReleasedModel>>): string[] {
  const [{ models = {} } = {}] = recordedAt(commit);
  return Object.entries(models).flatMap(([name, { parameters, configurations, fields }]) => {
    const now = today[name];
    const goneFields = Object.entries(now?.fields ?? {}).flatMap(([place, names]) =>
      (fields[place] ?? []).filter((field) => !names.includes(field)).map((field) => `${name}: ${place} ${field}`),
    );
    const goneNames = configurations.filter((each) => !now?.configurations.includes(each));
    return [...missing(parameters, now?.parameters, name), ...goneNames, ...goneFields];
  });
}

/**
 * Returns the paths of everything that `before` had and `now` lacks. If only a type was recorded, any value of that
 * type matches. An array of named items, such as the properties of a built-in model, may gain items.
 */
export function missing(before: unknown, now: unknown, path: string): string[] {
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

/** Evidence and omissions are compared literally, apart from the phrases that Synod itself has reworded. */
const REWORDED = [
  ["nothing can happen any more", "no step is enabled"],
  ["stuck for good", "stuck forever"],
  [/^takeovers$/, "leader changes"],
] as const;

const reworded = (value: unknown) =>
  typeof value === "string" ? REWORDED.reduce((text, [old, now]) => text.replace(old, now), value) : value;

/** Fields with sentences for people, which may be reworded. */
const SENTENCES = new Set(["about", "source", "notReduced", "covered"]);

/** Whether a parameter's new range includes its old range. */
function isWider(now: unknown, before: unknown): boolean {
  const [is, was] = [now, before].map((text) => /^a whole number from (\d+) to (\d+)$/.exec(String(text)));
  return !!is && !!was && Number(is[1]) <= Number(was[1]) && Number(is[2]) >= Number(was[2]);
}

/** Properties that share a name now have a numeric suffix. */
const withoutNumber = (value: unknown) => (typeof value === "string" ? value.replace(/ \(\d+\)$/, "") : value);
