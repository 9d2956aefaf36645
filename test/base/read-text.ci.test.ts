// Results must not change when a Windows editor or shell re-saves any of the JSON files that commands read.
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";
import { settled } from "../support/settled.ts";

const fixture = join(import.meta.dirname, "../fixtures/lock.ts");
const temp = temporaryFolder("saved-again");
const plain = join(temp, "plain");

/** Each command reads a different kind of file: package.json and saved traces, a trace, costs, or shards. */
const COMMANDS = [
  ["check", "lock", "--set", "bug=double-grant", "--max-states", "2"],
  ["replay", "reports/traces/lock.double-grant.mutual-exclusion.json"],
  ["check", "--shard", "1/2", "--costs", "reports/costs.json"],
  ["merge", "reports/shard-1-of-2.json", "reports/shard-2-of-2.json"],
];

beforeAll(async () => {
  cpSync(join(import.meta.dirname, "../fixtures"), join(plain, "fixtures"), { recursive: true });
  writeFileSync(join(plain, "lock.ts"), `export * from ${JSON.stringify(fixture)};\n`);
  writeFileSync(join(plain, "package.json"), '{\n  "synod": { "models": "./lock.ts" }\n}\n');
  await run(plain, ["check", "lock", "--set", "bug=double-grant", "--save"]);
  await run(plain, ["check", "--reporter", "costs"]);
  for (const shard of ["1/2", "2/2"]) await run(plain, ["check", "--shard", shard, "--costs", "reports/costs.json"]);
});

const FORMS: Readonly<Record<string, (text: string) => Uint8Array>> = {
  "with a byte-order mark": (text) => Buffer.from(`\ufeff${text}`),
  "with Windows line endings": (text) => Buffer.from(text.replaceAll("\n", "\r\n")),
  "in UTF-16": (text) => Buffer.from(`\ufeff${text}`, "utf16le"),
  "in UTF-16 without a byte-order mark": (text) => Buffer.from(text, "utf16le"),
  "in big-endian UTF-16": (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
};

async function answersIn(folder: string): Promise<string[]> {
  const answers: string[] = [];
  for (const command of COMMANDS) {
    const { code, stdout, stderr } = await run(folder, command);
    answers.push(settled(`${code} ${stdout}${stderr}`, folder));
  }
  return answers;
}

test.each(Object.entries(FORMS))("reads JSON saved %s", async (form, saved) => {
  const folder = join(temp, form);
  cpSync(plain, folder, { recursive: true });
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(".json"));
  for (const path of files) writeFileSync(join(folder, path), saved(readFileSync(join(folder, path), "utf8")));
  const answers = await answersIn(folder);
  expect(answers).toEqual(await answersIn(plain));
  expect(answers.map((answer) => answer[0])).toEqual(["1", "1", "0", "0"]);
});

test("rejects other encodings instead of misreading their characters", async () => {
  const folder = join(temp, "latin-1");
  cpSync(plain, folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), Buffer.from('{ "author": "Ångström" }', "latin1"));
  expect(await run(folder, ["list"])).toMatchObject({
    code: 2,
    stderr: `error SYN024: cannot read ${join(folder, "package.json")}: it is not UTF-8\n      Save it again as UTF-8.\n`,
  });
});
