/**
 * Mutation testing for the built-in models: does `npm run check` notice a missing protocol rule? Each condition, update
 * and message is disabled in turn, and the default configurations are checked, cheapest first, until one fails.
 *
 *     nice node --conditions=synod-source --import tsx bench/rules.ts [raft] [multi-paxos/learner.ts:40]
 *
 * A surviving mutant fails the run, unless the comment above the rule explains it with "otherwise" or "without it".
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { rolldown } from "rolldown";
import { check, type Model } from "synod";
import { ROOT } from "./root.ts";
import { marked, type Rule, rulesIn } from "./rules/rules-in.ts";

/** Files that hold no protocol logic: properties, configurations, wiring and views of the state. */
const OTHERS = [
  /\/(?:bugs|configurations|costs|index|parameters|properties|scenes)\b/,
  /^multi-paxos\/(?:application|membership\/spares|nodes|post|protocol|variants\/(?:choices|partition))\b/,
  /\/(?:history|last-delivery|recounted|seen|view)\b/,
];

/** State-count thresholds. Smaller configurations are tried first. */
const SIZES = [1000, 10_000, 100_000, Number.POSITIVE_INFINITY];
/** This many rule evaluations without a progress callback from the search indicate an infinite loop. */
const ENDLESS = 3e6;

/** State shared with the instrumented models: the disabled rule, the rules reached, and the evaluation count. */
const run = { without: -1, reached: new Set<number>(), asked: 0 };
Object.assign(globalThis, {
  isWithout(rule: number): boolean {
    if (++run.asked > ENDLESS) throw new Error("infinite loop");
    run.reached.add(rule);
    return rule === run.without;
  },
});

const wanted = process.argv.slice(2);
const rules: (Rule & { readonly place: string })[] = [];
const folder = mkdtempSync(join(tmpdir(), "synod-rules-"));
await writeMarked();
const sound = await load();
const whenLoaded = run.reached;
for (const model of sound) {
  const own = [...rules.keys()].filter((rule) => isWanted(model, rule));
  if (own.length > 0) await testRules(model, own);
}
rmSync(folder, { recursive: true });

function isWanted({ modelName }: Model, rule: number): boolean {
  const place = rules[rule]?.place ?? "";
  return place.startsWith(`${modelName}/`) && (wanted.length === 0 || wanted.some((each) => place.startsWith(each)));
}

/** Bundles all models into one file, instrumented so that each rule can be disabled. The sources are not modified. */
async function writeMarked(): Promise<void> {
  const external = (path: string) => ({ id: pathToFileURL(join(ROOT, path)).href, external: true });
  const harness = new Map([
    ["synod", external("src/index.ts")],
    ["synod/properties", external("properties/index.ts")],
  ]);
  const transform = (source: string, path: string) => {
    const place = relative(join(ROOT, "models"), path);
    if (place.startsWith("..") || !place.includes("/") || OTHERS.some((names) => names.test(place))) return source;
    const first = rules.length;
    const found = rulesIn(path, source);
    rules.push(...found.map((rule) => ({ ...rule, place: `${place}:${rule.line}` })));
    return marked(source, found, (rule) => `globalThis.isWithout(${first + rule})`);
  };
  const bundle = await rolldown({
    input: join(ROOT, "models/index.ts"),
    platform: "node",
    plugins: [{ name: "rules", resolveId: (id) => harness.get(id) ?? null, transform }],
  });
  await bundle.write({ file: join(folder, "models.mjs"), format: "esm" });
}

/** Imports a fresh copy of the models, because some rules are evaluated at load time. */
async function load(): Promise<readonly Model[]> {
  return (await import(`${pathToFileURL(join(folder, "models.mjs")).href}?${run.without}`)).models;
}

interface Candidate {
  readonly name: string;
  readonly states: number;
  readonly reached: ReadonlySet<number>;
  noticed: number;
}

/** Skips configurations that are expected to fail, because they may fail in the same way with a rule disabled. */
async function testRules(model: Model, own: readonly number[]): Promise<void> {
  let unknown = model.configurations.filter(
    ({ full, simulateOnly, expect }) => !full && !simulateOnly && expect === undefined,
  );
  let open = own;
  for (const size of SIZES) {
    // Explained rules are allowed to survive, so do not spend the large configurations on them.
    if (size > 10_000) open = open.filter((rule) => !rules[rule]?.isExplained);
    const candidates: Candidate[] = [];
    for (const { name } of open.length === 0 ? [] : unknown) {
      const { states, noticed } = await outcomeOf(model, name, -1, size);
      if (noticed !== undefined) throw new Error(`${model.modelName}/${name} fails without any mutation: ${noticed}`);
      if (states < size) candidates.push({ name, states, reached: run.reached, noticed: 0 });
    }
    unknown = unknown.filter(({ name }) => !candidates.some((candidate) => candidate.name === name));
    const left: number[] = [];
    for (const rule of open) if (!(await isNoticed(model, rule, candidates))) left.push(rule);
    open = left;
    console.log(`${model.modelName}: ${open.length} of ${own.length} mutants survive up to ${size} states`);
  }
  for (const rule of open) console.log(`✗ ${textOf(rule)}`);
  if (open.length > 0) process.exitCode = 1;
}

function textOf(rule: number): string {
  const { place, text, instead } = rules[rule] as (typeof rules)[number];
  return `${place}  ${text.replaceAll(/\s+/g, " ")} → ${instead}`;
}

/** Tries the most promising configurations first: small ones that have already caught many mutants. */
async function isNoticed(model: Model, rule: number, candidates: readonly Candidate[]): Promise<boolean> {
  const cost = ({ states, noticed }: Candidate) => (1000 + states) / (1 + noticed);
  const reaching = candidates.filter(({ reached }) => reached.has(rule) || whenLoaded.has(rule));
  for (const candidate of reaching.sort((a, b) => cost(a) - cost(b))) {
    const most = 3 * candidate.states + 20 * Math.min(candidate.states, 5000) + 1000;
    const { states, noticed } = await outcomeOf(model, candidate.name, rule, most);
    const isEndless = states >= most && most > 20 * candidate.states;
    if (noticed === undefined && !isEndless) continue;
    candidate.noticed++;
    console.log(`  ${textOf(rule)}: ${model.modelName}/${candidate.name}, ${noticed ?? "unbounded state space"}`);
    return true;
  }
  return false;
}

/**
 * Checks one configuration. `noticed` describes an unexpected result; it is absent if the check passes or hits the
 * state limit.
 */
async function outcomeOf(
  { modelName }: Model,
  name: string,
  without: number,
  maxStates: number,
): Promise<{ readonly states: number; readonly noticed?: string }> {
  Object.assign(run, { without, reached: new Set(), asked: 0 });
  try {
    const models = whenLoaded.has(without) ? await load() : sound;
    const model = models.find((each) => each.modelName === modelName) as Model;
    const onProgress = () => {
      run.asked = 0;
    };
    const limits = maxStates < Number.POSITIVE_INFINITY ? { maxStates } : {};
    const result = await check(model.configured(name), { ...limits, onProgress });
    const { asExpected, distinct: states, inconclusive, properties, verdict } = result;
    if (asExpected || inconclusive?.kind === "limit") return { states };
    const violated = properties.filter(({ status }) => status === "violated").map((each) => each.name);
    return { states, noticed: violated.join(", ") || JSON.stringify(inconclusive ?? verdict) };
  } catch (thrown) {
    return { states: 0, noticed: `throws: ${String(thrown).split("\n")[0]}` };
  }
}
