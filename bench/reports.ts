/**
 * `npm run reports` regenerates the reports of a release, or the named ones. `--row` selects sections by title.
 * Each section names its own commit, and is saved as soon as it is finished.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { matching } from "./lib/arguments.ts";
import { BenchFailure } from "./lib/failure.ts";
import { machineText } from "./lib/machine.ts";
import { main, type Settings } from "./lib/main.ts";
import { REPORTS, ROOT } from "./lib/root.ts";
import { howToInstall, isInstalled, output } from "./lib/tools.ts";
import { ALL_REPORTS, OF_A_RELEASE, type Report, type Section } from "./sections.ts";

function origin(): string {
  const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const commit = output("git", ["rev-parse", "--short=8", "HEAD"], ROOT).trim();
  const isEdited = output("git", ["status", "--porcelain", "--", ".", ":!*.md"], ROOT) !== "";
  const date = new Date().toISOString().slice(0, 10);
  return `Synod ${version}, commit ${commit}${isEdited ? " with uncommitted changes" : ""}, ${date}.`;
}

/** The code was built just before, so a commit that is made during the measurements must not be named. */
const ORIGIN = origin();

/** Returns the text of the section, or undefined if its command fails. */
function measure({ title, about, command, needs = [] }: Section): string | undefined {
  console.error(`$ ${command}`);
  const { status, stdout } = spawnSync(process.execPath, command.split(" ").slice(1), {
    cwd: ROOT,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  if (status !== 0) return undefined;
  const source = `${ORIGIN}\n${machineText(needs)}`;
  return [`## ${title}`, source, about, `\`\`\`sh\n${command}\n\`\`\``, stdout.trim()].join("\n\n");
}

/** Replaces one section of a report, and keeps the others. */
function save({ name, title, sections }: Report, text: string): void {
  const path = join(REPORTS, `${name}.md`);
  const texts = [text, ...(existsSync(path) ? readFileSync(path, "utf8").split(/^(?=## )/m) : [])];
  const latest = sections.flatMap((section) => texts.find((each) => each.startsWith(`## ${section.title}\n`)) ?? []);
  writeFileSync(path, `${[`# ${title}`, ...latest.map((each) => each.trim())].join("\n\n")}\n`);
}

const failed: string[] = [];

function regenerate(report: Report, { row, names }: Settings): void {
  const all = ALL_REPORTS.filter(({ name }) => (names.length > 0 ? names : OF_A_RELEASE).includes(name)).flatMap(
    ({ sections }) => sections,
  );
  const sections = matching(row, all, ({ title }) => title);
  // The benchmark itself would skip a missing checker.
  const missing = sections.flatMap(({ needs = [] }) => needs).find((tool) => !isInstalled(tool));
  if (missing !== undefined) throw new BenchFailure(howToInstall(missing));
  for (const section of sections.filter((each) => report.sections.includes(each))) {
    const text = measure(section);
    if (text === undefined) failed.push(`npm run reports -- ${report.name} --row '^${section.title}$'`);
    else save(report, text);
  }
}

const parts = ALL_REPORTS.map((report) => [report.name, (settings: Settings) => regenerate(report, settings)]);
await main(Object.fromEntries(parts), ["row"], OF_A_RELEASE);
if (failed.length > 0) {
  console.error(`Some sections failed, and keep their old figures. Repeat them with:\n${failed.join("\n")}`);
  process.exitCode = 1;
}
