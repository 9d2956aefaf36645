/** Times each row of rows.ts at its usual size and at ten times that. See bench/README.md. */
import { rmSync } from "node:fs";
import { matching } from "../lib/arguments.ts";
import { BenchFailure } from "../lib/failure.ts";
import { main, type Settings } from "../lib/main.ts";
import { runIn } from "../lib/project.ts";
import { count, digits } from "../lib/units.ts";
import { createProject } from "./project.ts";
import { FACTOR, formatReport, type MeasuredRow, type Sample } from "./report.ts";
import { ROWS_BY_INTERFACE, type Row } from "./rows.ts";

const LIMIT_SECONDS = 60;

const ROWS = Object.entries(ROWS_BY_INTERFACE).flatMap(([via, rows]) =>
  rows.map((row) => ({ ...row, name: `${via}: ${row.feature}`, title: `${via}: ${row.feature}, ${row.size[1]}` })),
);

/** Runs a row once, in a new project. Throws BenchFailure if it ends otherwise than expected. */
async function takeSample(row: Row, size: number, { folder, seconds = LIMIT_SECONDS }: Settings): Promise<Sample> {
  const [exitCode, expected] = row.ends;
  const project = createProject(folder);
  await row.prepare?.(project, size);
  const line = row.command(size);
  const lacksWorkers = /synod (check|simulate|mutants) (?!.*--workers)/.test(line);
  const command = `NO_COLOR=1 ${line}${lacksWorkers ? " --workers 1" : ""}`;
  const { cost, end, printed, stderr } = await runIn(project, command, { exitCodes: [exitCode], limit: seconds });
  rmSync(project, { recursive: true });
  if (end !== "limit" && !expected.test(printed + stderr))
    throw new BenchFailure(`${command} did not print ${expected}:\n${printed}${stderr}`);
  return { ...cost, isStopped: end === "limit" };
}

async function measure(row: (typeof ROWS)[number], settings: Settings): Promise<MeasuredRow> {
  const { runs = 1, quick } = settings;
  const [size] = row.size;
  const usual: Sample[] = [];
  const large: Sample[] = [];
  for (let run = 0; run < runs; run++) {
    usual.push(await takeSample(row, size, settings));
    if (!quick) large.push(await takeSample(row, FACTOR * size, settings));
  }
  console.error(`${row.title} ${count(size)}  ${[...usual, ...large].map(({ cpu }) => digits(cpu)).join(" ")} s`);
  return { ...row, usual, large };
}

async function measureAll(settings: Settings): Promise<void> {
  const measured: MeasuredRow[] = [];
  const failed: string[] = [];
  for (const row of matching(settings.row, ROWS, ({ title }) => title))
    try {
      measured.push(await measure(row, settings));
    } catch (failure) {
      if (!(failure instanceof BenchFailure)) throw failure;
      console.error(failure.message);
      failed.push(row.title);
    }
  console.log(formatReport(measured));
  if (failed.length > 0) throw new BenchFailure(`These rows have failed:\n${failed.join("\n")}`);
}

await main({ all: measureAll }, ["row", "runs", "seconds", "quick"]);
