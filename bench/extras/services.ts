/**
 * Measures the CPU time of checks of sequential code, in turns with another checkout of Synod that has been built.
 *
 * Usage: node --import tsx bench/extras/services.ts OTHER_CHECKOUT [RUNS]
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { run } from "../process.ts";
import { ROOT } from "../root.ts";

const [other, runs = "5"] = process.argv.slice(2);
if (other === undefined) throw new Error("name a checkout to compare with");

/** Copies the models into a checkout, where `synod` resolves to its build. */
function prepared(root: string) {
  mkdirSync(join(root, "reports"), { recursive: true });
  const folder = mkdtempSync(join(root, "reports", "services-"));
  process.on("exit", () => rmSync(folder, { recursive: true }));
  cpSync(join(ROOT, "bench/extras/services"), folder, { recursive: true });
  cpSync(join(ROOT, "starter/services"), join(folder, "async"), { recursive: true });
  const shop = join(folder, "async/shop.ts");
  const fix = readFileSync(join(ROOT, "docs/extras/services.md"), "utf8").match(/```ts\n(await db\.transaction[^`]*)/);
  writeFileSync(shop, readFileSync(shop, "utf8").replace(/const left =[\s\S]*(?=await queue\.delete)/, `${fix?.[1]}`));
  return (model: string, settings: readonly string[]) => {
    const args = [join(root, "dist/cli.cjs"), "check", join(folder, model), "--workers", "1", ...settings];
    const { cost, printed } = run({ program: process.execPath, args }, folder);
    return { cpu: cost.cpu, states: /([\d,]+) states/.exec(printed)?.[1] };
  };
}

const [here, there] = [prepared(ROOT), prepared(resolve(other))];
const median = (values: number[]) => values.toSorted((a, b) => a - b)[values.length >> 1] as number;

const ROWS = [
  { name: "concurrent flows", ours: "plans.ts", theirs: "plans.ts", settings: [] },
  { name: "tickets, async", ours: "async/tickets.ts", theirs: "tickets.ts", settings: [] },
  { name: "tickets, async, a crash", ours: "async/tickets.ts", theirs: "tickets.ts", settings: ["--set", "crashes=1"] },
];

for (const { name, ours, theirs, settings } of ROWS) {
  // The first run of each fills the cache of compiled TypeScript.
  const pairs = Array.from(
    { length: Number(runs) + 1 },
    () => [here(ours, settings), there(theirs, settings)] as const,
  );
  const measured = pairs.slice(1);
  const [now, before] = ([0, 1] as const).map((side) => {
    const cpu = median(measured.map((pair) => pair[side].cpu));
    return `${pairs[0]?.[side].states} states in ${cpu.toFixed(2)} s`;
  });
  const ratio = median(measured.map(([one, another]) => one.cpu / another.cpu));
  console.log(`${name}: ${now}, against ${before}; ratio ${ratio.toFixed(2)}`);
}
