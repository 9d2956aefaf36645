// A transcript is a Markdown file with blocks of commands and their output. Each transcript runs in its own directory,
// and the result is the same Markdown with the current output filled in.
//
// - A `console` block holds commands, each prefixed with `$ `: either `synod …`, optionally piped into `| jq -c path`,
//   or `cat file`. `NAME=value` sets an environment variable.
// - A `json file=x.json` block creates a file for later commands to use.
//
// Files in fixtures/ can be referred to by name. Figures that vary between runs or seeds are masked.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type Ran, run } from "./run-cli.ts";
import { settledForAnySeed } from "./settled.ts";

type Environment = Readonly<Record<string, string>>;

const fixtures = join(import.meta.dirname, "../fixtures");

/**
 * Runs a transcript and returns it with the actual output. Files that import `synod` need a `near` that resolves it.
 */
export async function rerun(markdown: string, near = tmpdir()): Promise<string> {
  const folder = mkdtempSync(join(near, "synod-transcript-"));
  try {
    for (const name of readdirSync(fixtures))
      write(folder, name, `export * from ${JSON.stringify(join(fixtures, name))};\n`);
    let text = "";
    for (const part of markdown.split(/(^```[^\n]*\n[\s\S]*?^```\n)/m)) text += await partAgain(part, folder);
    return text;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function partAgain(part: string, folder: string): Promise<string> {
  const [, language, file, body = ""] = /^```(\w*)(?: file=(\S+))?\n([\s\S]*)```\n$/.exec(part) ?? [];
  if (file !== undefined) write(folder, file, body);
  if (language !== "console") return part;
  const commands = body.split("\n").filter((line) => line.startsWith("$ "));
  let text = "";
  for (const command of commands) text += `${command}\n${await outputOf(command.slice(2), folder)}`;
  // A fence in the output, as in a job summary, would end the block.
  return `\`\`\`console\n${text.replace(/^```/gm, "~~~")}\`\`\`\n`;
}

function write(folder: string, name: string, text: string): void {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
}

async function outputOf(command: string, folder: string): Promise<string> {
  const words = [...command.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g)].map(
    ([, double, single, plain]) => double ?? single ?? plain ?? "",
  );
  // Makes paths in the output relative to this directory, even if another test has already loaded the files.
  const env: Record<string, string> = { GITHUB_WORKSPACE: fixtures };
  while (/^[A-Z_]+=/.test(words[0] ?? "")) {
    const [name = "", value = ""] = words.shift()?.split("=") ?? [];
    env[name] = value;
  }
  const pipe = words.indexOf("|");
  const [program, ...args] = pipe < 0 ? words : words.slice(0, pipe);
  const { stdout, stderr, text, code } = await ran(program, args, env, folder);
  if (pipe >= 0) return settledForAnySeed(`${stderr}${picked(stdout, words.slice(pipe + 1))}\n`, folder);
  return settledForAnySeed(text, folder) + (code === 0 ? "" : `[exit ${code}]\n`);
}

async function ran(
  program: string | undefined,
  args: readonly string[],
  env: Environment,
  folder: string,
): Promise<Ran> {
  if (program === "synod") return await run(folder, args, { env });
  if (program !== "cat") throw new Error(`a transcript cannot run ${program}`);
  const text = readFileSync(join(folder, args[0] ?? ""), "utf8");
  return { stdout: text, stderr: "", text, code: 0 };
}

/** The subset of jq that transcripts need, such as `jq -c .models[0].inconclusive`. */
function picked(json: string, [program, option, path = ""]: readonly string[]): string {
  if (program !== "jq" || option !== "-c") throw new Error("a transcript can pipe into `jq -c` only");
  let value: unknown = JSON.parse(json);
  for (const key of path.match(/\w+/g) ?? []) value = (value as Readonly<Record<string, unknown>>)[key];
  return JSON.stringify(value);
}
