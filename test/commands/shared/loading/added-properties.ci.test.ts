// `--with FILE` adds properties to a model, and `synod.models` may list several files.
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../../support/folder.ts";
import { run } from "../../../support/run-cli.ts";
import { root } from "../../../support/started.ts";

const parent = temporaryFolder("with", IN_REPOSITORY);
const fixture = (name: string) =>
  `export * from ${JSON.stringify(join(import.meta.dirname, "../../../fixtures", name))};`;

const IMPORTS = 'import { always, alwaysEach, leadsTo, sometimes, violation } from "synod";\n';
const invariant = (name: string, isBad: string) =>
  `always("${name}", ({ nodes }) => (${isBad} ? violation("${name} fails") : undefined))`;
const IS_ACTIVE = '({ phase }) => phase === "waiting" || phase === "holding"';
/** With the seeded bug, it fails as soon as the second request arrives: two steps before mutual exclusion does. */
const EARLY = `always("one-grant", ({ nodes, network }) =>
  network.ofType("grant").length + nodes.client.filter(({ phase }) => phase === "holding").length > 1
    ? violation("two grants") : undefined)`;
const WRONG = invariant("one-at-a-time", `nodes.client.filter(${IS_ACTIVE}).length > 1`);

let projects = 0;

/** Creates a project with the lock model and these files, and returns a function that runs a command in it. */
function projectWith(files: Readonly<Record<string, string>>, models: unknown = "./lock.ts") {
  const folder = join(parent, String(projects++));
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  symlinkSync(join(import.meta.dirname, "../../../.."), join(folder, "node_modules/synod"));
  const all = { "lock.ts": fixture("lock.ts"), "package.json": JSON.stringify({ synod: { models } }) };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(folder, name), text);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), IMPORTS + text);
  const synod = (line: string, ...more: string[]) =>
    run(folder, [...line.split(" "), ...more], { env: { COLUMNS: "200" } });
  return Object.assign(synod, { folder });
}

const replayIn = (text: string) => /synod (replay \S+\.json.*)/.exec(text)?.[1] ?? "no command";

describe("check", () => {
  test.each(["explicit", "diagrams"])("keeps the configurations and their expectations (%s)", async (engine) => {
    const synod = projectWith({ "mine.ts": `export const mine = ${EARLY};` });
    const { code, stdout } = await synod(`check --with mine.ts --engine ${engine} --reporter json`);
    const results = JSON.parse(stdout).models.map((each: { name: string; properties: Record<string, string>[] }) => [
      each.name,
      each.properties.find(({ name }) => name === "one-grant")?.status,
    ]);
    expect(results).toEqual([
      ["lock", "held"],
      ["lock/three", "held"],
      ["lock/double-grant", "violated"],
    ]);
    expect(code).toBe(0);
  });

  test("takes arrays, a default function of the parameters and several files, and ignores other exports", async () => {
    const synod = projectWith({
      "a.ts": `export const a = ${invariant("a", "false")};
        export const all = [a, ${invariant("b", "false")}];
        export const helper = () => { throw new Error("called"); };`,
      "b.ts": `export default ({ clients }) => clients > 2 ? ${invariant("c", "false")} : [];`,
    });
    const namesIn = async (name: string) => {
      const { stdout } = await synod(`check ${name} --with a.ts --with b.ts --reporter json`);
      return JSON.parse(stdout).models[0].properties.map((each: { name: string }) => each.name);
    };
    expect(await namesIn("lock/")).toEqual(["mutual-exclusion", "a", "b"]);
    expect(await namesIn("lock/three")).toEqual(["mutual-exclusion", "a", "b", "c"]);
  });

  test.each([
    ["const forgotten = 1; export const other = forgotten;", "SYN005: mine.ts exports no properties"],
    [`export const all = [${WRONG}, undefined];`, "SYN006: undefined cannot be added to lock as a property"],
    ["export default () => undefined;", "undefined cannot be added to lock as a property"],
    [
      `export const mine = ${invariant("mutual-exclusion", "false")};`,
      "already has a property called mutual-exclusion",
    ],
    ["export default () => [];", "SYN005: --with adds no property to the selected configurations"],
    ['throw new Error("broken");', "SYN005: cannot load mine.ts: broken"],
  ])("refuses %s", async (text, message) => {
    const { code, stderr } = await projectWith({ "mine.ts": text })("check lock/ --with mine.ts");
    expect(stderr).toContain(message);
    expect(code).toBe(2);
  });

  test("takes nested arrays and objects, and warns about a helper that it exports", async () => {
    const synod = projectWith({
      "mine.ts": `export const nested = [[${invariant("a", "false")}]];
        export const named = { b: ${invariant("b", "false")} };
        export default ${invariant("c", "false")};
        export const forSize = (size) => 2 * size;`,
    });
    const [result] = JSON.parse((await synod("check lock/ --with mine.ts --reporter json")).stdout).models;
    expect(result.properties.map(({ name }: { name: string }) => name).sort()).toEqual([
      "a",
      "b",
      "c",
      "mutual-exclusion",
    ]);
    expect(result.warnings).toEqual([expect.stringContaining("--with ignores forSize in mine.ts")]);
  });

  test("in CommonJS, does not blame a file for the properties of a module that it imports", () => {
    const { folder } = projectWith({
      "shared.ts": `export const most = 9; export const other = ${invariant("other", "false")};`,
      "mine.ts": `import { most } from "./shared.js"; export const mine = ${invariant("mine", "most < 0")};`,
    });
    // Only a process of its own uses `require`.
    const command = [
      join(root, "dist/cli.cjs"),
      ..."check raft/ --set servers=1 --with mine.ts --workers 1".split(" "),
    ];
    writeFileSync(join(folder, "package.json"), "{}");
    const { stdout } = spawnSync(process.execPath, command, { cwd: folder, encoding: "utf8" });
    expect(stdout).toContain("    added by mine.ts:\n    ✓ mine\n    from the model:\n");
    expect(stdout).not.toContain("other");
  });

  test("needs the name of a model if the project has several", async () => {
    const synod = projectWith({ "mine.ts": `export const mine = ${EARLY};` }, ["./lock.ts", "synod/models/raft"]);
    expect((await synod("check --with mine.ts")).stderr).toContain("--with needs the name of a model");
  });

  test("a command that cannot add properties refuses the option", async () => {
    expect((await projectWith({})("merge a.json --with mine.ts")).stderr).toContain("has no option --with");
  });
});

describe("traces", () => {
  const files = { "my file.ts": `export const mine = ${WRONG};`, "mine.ts": `export const mine = ${WRONG};` };

  test.each(["check lock/", "simulate lock/ --seed 1", "check lock.ts/three"])(
    "of %s replay as printed",
    async (line) => {
      const synod = projectWith(files);
      const command = replayIn((await synod(`${line} --with mine.ts`)).text);
      for (const name of ["replay", "shrink", "explain"]) {
        const { code, stdout } = await synod(command.replace("replay", name));
        expect(stdout).toContain("one-at-a-time fails");
        expect(code).toBe(name === "explain" ? 0 : 1);
      }
    },
  );

  test("quote the file, and name it if a replay lacks the option", async () => {
    const synod = projectWith(files);
    const command = replayIn((await synod("check lock/ --with", "my file.ts")).text);
    expect(command).toMatch(/\.json --with 'my file\.ts'$/);
    const { code, stderr } = await synod(command.replace(/ --with.*/, ""));
    expect(stderr).toContain("The trace was saved with more properties. Add --with 'my file.ts'");
    expect(code).toBe(2);
  });

  test("of merged shards replay as printed, and shards with other files are not merged", async () => {
    const synod = projectWith(files);
    const merge = "merge reports/shard-1-of-2.json reports/shard-2-of-2.json";
    for (const part of [1, 2]) await synod(`check --with mine.ts --shard ${part}/2`);
    const replay = replayIn((await synod(merge)).text);
    expect((await synod(replay)).code).toBe(1);
    const trace = JSON.parse(readFileSync(join(synod.folder, replay.split(" ")[1] ?? ""), "utf8"));
    expect(trace.isOfAddedProperty).toBe(true);
    await synod("check --shard 2/2");
    expect((await synod(merge)).stderr).toContain("are not shards of the same check");
  });

  test("that are saved as regression tests keep the file's name", async () => {
    const synod = projectWith(files);
    await synod("check lock/ --with mine.ts --save");
    const saved = await synod("check lock/ --with mine.ts --max-states 1");
    expect(saved.code).toBe(1);
    expect((await synod("check lock/")).text).toContain("it was saved using --with mine.ts");
    const trace = readFileSync(join(synod.folder, "reports/traces/lock.one-at-a-time.json"), "utf8");
    expect(JSON.parse(trace).with).toEqual(["mine.ts"]);
  });
});

describe("mutants", () => {
  const worthOf = (text: string, more = "") =>
    projectWith({ "mine.ts": text })(`mutants lock --with mine.ts --workers 1${more}`);

  test("says where an invariant holds, what it catches, and how much earlier", async () => {
    const { code, text } = await worthOf(`export const mine = [${EARLY}, ${invariant("useless", "false")}];`);
    expect(text).toMatchInlineSnapshot(`
      "✓ one-grant  holds in 2 sound configurations
          catches 1 of 1 planted bug
            lock/double-grant  4 steps, 2 earlier than mutual-exclusion

      ✓ useless  holds in 2 sound configurations
          catches 0 of 1 planted bug
      "
    `);
    expect(code).toBe(0);
  });

  test("gives no credit to an invariant that fails without a bug", async () => {
    const { code, text } = await worthOf(`export const mine = ${WRONG};`);
    expect(text).toMatchInlineSnapshot(`
      "✗ one-at-a-time  fails without a bug
          violated after 2 steps in lock
          one-at-a-time fails
          also violated in lock/three, lock/double-grant
          trace: synod check lock/ --with mine.ts --property one-at-a-time
      "
    `);
    expect(code).toBe(1);
  });

  test("notices that even if only a seeded bug is selected", async () => {
    const synod = projectWith({ "mine.ts": `export const mine = ${WRONG};` });
    const { code, text } = await synod("mutants lock/double-grant --with mine.ts");
    expect(text).toContain("in lock/double-grant, also without its bug");
    expect(code).toBe(1);
  });

  test.each([
    [
      "a witness that is missed",
      'sometimes("third", ({ nodes }) => nodes.client[2]?.phase === "done")',
      "",
      "never reached in lock",
    ],
    ["an invariant without members", 'alwaysEach("none", () => [], () => undefined)', "", "holds in 0 of 2 sound"],
    ["a trigger that never fires", 'leadsTo("idle", () => false, () => false)', "", "holds in 0 of 2 sound"],
    [
      "a witness beyond a limit",
      'sometimes("late", () => false)',
      " --max-states 5",
      "no verdict for lock (state limit)",
    ],
    ["a state limit", EARLY, " --max-states 30", "no verdict for lock (state limit), lock/three"],
  ])("is inconclusive with %s", async (_, property, more, message) => {
    const { code, text } = await worthOf(`export const mine = ${property};`, more);
    expect(text).toContain(message);
    expect(code).toBe(3);
  });

  test("is inconclusive if no sound configuration is selected", async () => {
    const synod = projectWith({ "mine.ts": `export const mine = ${EARLY};` });
    const { code, text } = await synod("mutants lock/double-grant --with mine.ts");
    expect(text).toContain("? one-grant  was not checked without a bug");
    expect(code).toBe(3);
  });

  test("does not call a witness unreachable if a violation has ended the search", async () => {
    const done = 'sometimes("done", ({ nodes }) => nodes.client[0].phase === "done")';
    const { text } = await worthOf(`export const mine = [${WRONG}, ${done}];`);
    expect(text).not.toContain("never reached");
  });

  test("skips the configurations to which nothing is added", async () => {
    const some = await worthOf(`export default ({ clients }) => (clients > 2 ? ${EARLY} : []);`);
    expect(some.text).toBe("✓ one-grant  holds in 1 sound configuration\n");
    expect((await worthOf("export default () => [];")).stderr).toContain("--with adds no property");
  });

  test("gives the same summary for merged shards", async () => {
    const synod = projectWith({ "mine.ts": `export const mine = ${EARLY};` });
    const whole = await synod("mutants lock --with mine.ts");
    for (const part of [1, 2]) await synod(`mutants lock --with mine.ts --shard ${part}/2`);
    const merged = await synod("merge reports/mutants-shard-1-of-2.json reports/mutants-shard-2-of-2.json");
    expect(merged.text).toBe(whole.text);
  });

  test("checks source mutants with the added properties", async () => {
    const counter = `import { defineModel, transitionSystem } from "synod";
      const next = ({ count }) => (count < 2 ? { count: count + 1 } : undefined);
      export const counter = defineModel({ name: "counter", about: "counts", build: () => ({
        system: transitionSystem({ initial: { count: 0 }, actions: [{ name: "up", reads: ["count"], next }] }),
        properties: [always("is-a-number", ({ count }) => (Number.isNaN(count) ? violation("NaN") : undefined))],
      }) });`;
    const mine = 'export const mine = always("small", ({ count }) => (count > 2 ? violation("large") : undefined));';
    const synod = projectWith({ "counter.ts": counter, "mine.ts": mine });
    const caughtBy = async (more: string) =>
      (await synod(`mutants counter.ts --only source --reporter json${more}`)).stdout;
    expect(await caughtBy("")).not.toContain('"small"');
    expect(await caughtBy(" --with mine.ts")).toContain('"by": "small"');
  });
});

test("source mutants leave the specification of a refinement alone", async () => {
  const model = `import { defineModel, refines, transitionSystem } from "synod";
    const specification = transitionSystem({
      initial: { n: 0 },
      actions: [{ name: "up", reads: ["n"], next: ({ n }) => (n < 9 ? { n: n + 1 } : undefined) }],
    });
    const system = transitionSystem({
      initial: { count: 0 },
      actions: [{ name: "up", reads: ["count"], next: ({ count }) => (count < 2 ? { count: count + 1 } : undefined) }],
    });
    const properties = [refines("counts", specification, ({ count }) => ({ n: count }))];
    export const counter = defineModel({ name: "counter", about: "counts", build: () => ({ system, properties }) });`;
  const { stdout } = await projectWith({ "counter.ts": model })("mutants counter.ts --reporter json");
  const lines = JSON.parse(stdout).source.mutants.map(({ start }: { start: { line: number } }) => start.line);
  expect([...new Set(lines)]).toEqual([9]);
});

describe("synod.models", () => {
  test("may list several files and packages, which may export the same model", async () => {
    const synod = projectWith({ "again.ts": fixture("lock.ts") }, ["./lock.ts", "synod/models/raft", "./again.ts"]);
    const { models } = JSON.parse((await synod("list --reporter json")).stdout);
    expect(models.map(({ name }: { name: string }) => name)).toEqual(["lock", "raft"]);
    expect((await synod("check lock/three")).code).toBe(0);
  });

  test("source mutants are taken from the file that exports the model", async () => {
    const synod = projectWith({}, ["synod/models/primary-backup", "./lock.ts", "synod/models/raft"]);
    const { stdout } = await synod(
      "mutants lock/ --only source --workers 1 --mutate",
      `${join(import.meta.dirname, "../../../fixtures/lock.ts")}:31`,
    );
    expect(stdout).toContain("1 mutant: 1 caught");
  });

  test.each([
    [[], "does not name files"],
    [["./lock.ts", 3], "does not name files"],
    [["./lock.ts", "./missing.ts"], "missing.ts, named by"],
    [["./lock.ts", "./other.ts"], "export two models called lock"],
  ])("refuses %j", async (models, message) => {
    const other = `import { lock } from "./lock.ts"; export const other = lock.withProperties(${WRONG});`;
    const { code, stderr } = await projectWith({ "other.ts": other }, models)("list");
    expect(stderr.replaceAll(/\s+/g, " ")).toContain(message);
    expect(code).toBe(2);
  });
});

describe("an added property with the name of a bundled one", () => {
  const SMALL = "check paxos/ --set servers=2 --set requests=1 --set timeouts=1 --property agreement --workers 1";
  const BROKEN = `${SMALL.replace("requests=1", "requests=2")} --set quorum=1`;
  const HAS_PROMISED = "nodes.server[1].promised > 0";
  const NEAR = "check --near reports/traces/paxos.agreement.json";
  const projectWhere = (isBad: string) =>
    projectWith({ "mine.ts": `export default ${invariant("agreement", isBad)};` }, "synod/models/paxos");

  test.each([
    ["failure", HAS_PROMISED],
    ["exception", `${HAS_PROMISED} && nodes.nobody[0]`],
  ])("its %s does not count as fixed if --with is forgotten", async (_, isBad) => {
    const synod = projectWhere(isBad);
    const { text } = await synod(`${SMALL} --with mine.ts --save`);
    for (const command of [replayIn(text).replace(" --with mine.ts", ""), NEAR]) {
      const forgotten = await synod(command);
      expect([forgotten.code, forgotten.text]).toEqual([2, expect.stringContaining("Add --with mine.ts")]);
    }
    const checked = await synod(SMALL);
    expect([checked.code, checked.text]).toEqual([3, expect.stringContaining("saved using --with mine.ts")]);
    expect(checked.text).not.toContain("no longer violates");
  });

  test("its failure does not count as fixed if the model gains the name later", async () => {
    const synod = projectWith({ "mine.ts": `export default ${WRONG};` });
    const { text } = await synod("check lock/ --with mine.ts");
    const gained = `import { lock } from "./lock.ts";
      import { agreement } from "synod/properties";
      import { defineModel } from "synod";
      const bundled = { ...agreement, name: "one-at-a-time" };
      export default defineModel({ name: "lock", about: "", parameters: lock.parameters,
        build: (values) => ({ system: lock(values).system, properties: [bundled] }) });`;
    writeFileSync(join(synod.folder, "gained.ts"), gained);
    const replayed = await synod(replayIn(text).replace("--with mine.ts", "gained.ts"));
    expect([replayed.code, replayed.text]).toEqual([2, expect.stringContaining("Add --with mine.ts")]);
  });

  test("its trace still replays once the property is moved into the model", async () => {
    const moved = `import { lock } from "./lock.ts";
      import { defineModel } from "synod";
      export default defineModel({ name: "lock", about: "", parameters: lock.parameters,
        build: (values) => ({ system: lock(values).system, properties: [${WRONG}] }) });`;
    const synod = projectWith({ "mine.ts": `export default ${WRONG};`, "moved.ts": moved });
    const { text } = await synod("check lock/ --with mine.ts");
    expect((await synod(replayIn(text).replace("--with mine.ts", "moved.ts"))).code).toBe(1);
  });

  test("it does not make an earlier failure of the bundled one pass", async () => {
    const synod = projectWhere("false");
    const { text } = await synod(`${BROKEN} --save`);
    for (const command of [replayIn(text), NEAR]) {
      const again = await synod(`${command} --with mine.ts`);
      expect([again.code, again.text]).toEqual([1, expect.stringContaining("agreement (bundled)")]);
    }
    expect((await synod(`${BROKEN} --with mine.ts`)).text).not.toContain("no longer violates");
  });
});

describe("a trace of a property that has a namesake", () => {
  /** Its `agreement` comes from Synod, and sees a second value once the node has counted to 2. */
  const counter = (action = "count", second = "1") => `
    import { actorSystem, bag, defineModel, defineNode, integer, over } from "synod";
    import { agreement } from "synod/properties";
    const view = ({ nodes }) => ({
      decisions: [{ by: "x", value: 0 }, { by: "y", value: nodes.node[0].n < 2 ? 0 : ${second} }],
    });
    const build = ({ top }) => {
      const actions = { ${action}: { enabled: ({ n }) => n < top, run: (self) => void self.n++ } };
      const node = defineNode({ name: "node", initial: () => ({ n: 0 }), on: {}, actions });
      const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) });
      return { system, properties: over(view, [agreement]) };
    };
    const parameters = { top: integer({ default: 1, min: 1, max: 9, about: "where it stops" }) };
    export default defineModel({ name: "counter", about: "", parameters, build });`;
  const TRACE = "reports/traces/counter.agreement.json";
  const projectOf = (model: string, isBad = "false") =>
    projectWith({ "model.ts": model, "mine.ts": `export default ${invariant("agreement", isBad)};` }, "./model.ts");

  test("--property selects it by the present name of its property", async () => {
    const synod = projectOf(counter());
    expect((await synod("check --set top=3 --save")).code).toBe(1);
    expect((await synod("check --with mine.ts --property", "agreement (bundled)")).code).toBe(1);
    expect((await synod("check --with mine.ts --property agreement")).code).toBe(0);
  });

  const BOTH_FAIL = "nodes.node[0].n > 1";
  /** The model gets a new file, since this process loads each file once. */
  const edit = ({ folder }: { folder: string }, model: string) =>
    writeFileSync(join(folder, "edited.ts"), IMPORTS + model);

  test.each(["agreement", "agreement (bundled)"])("--property %s selects it if both fail", async (name) => {
    const synod = projectOf(counter(), BOTH_FAIL);
    expect((await synod("check --set top=3 --save")).code).toBe(1);
    const { code, text } = await synod("check --with mine.ts --property", name);
    expect([code, text]).toEqual([1, expect.stringContaining(`✗ ${name}  counter`)]);
  });

  test("runs are made near it if the bundled property now fails a step later", async () => {
    const model = counter().replace("default: 1", "default: 3");
    const synod = projectOf(model);
    expect((await synod("check --save")).code).toBe(1);
    edit(synod, model.replace("n < 2", "n < 3"));
    expect((await synod("check edited.ts --max-states 1 --with mine.ts --property", "agreement (bundled)")).code).toBe(
      1,
    );
  });

  test("a stale one is reported under the present name of its property only", async () => {
    const withRuns = (model: string) =>
      model
        .replace("default: 1", "default: 3")
        .replace("build });", 'build, configurations: [{ name: "runs", about: "", runs: 2 }] });');
    const synod = projectOf(withRuns(counter()));
    expect((await synod("check --save")).code).toBe(1);
    edit(
      synod,
      withRuns(counter("count", "0")).replaceAll("nodes.node", "nodes.peer").replace("{ node: [", "{ peer: ["),
    );
    const simulate = "simulate edited.ts --runs 2 --seed 1 --with mine.ts --strict --property";
    const { code, text } = await synod(simulate, "agreement (bundled)");
    expect([code, text]).toEqual([2, expect.stringContaining("stale-trace")]);
    expect((await synod(simulate, "agreement")).text).not.toContain("can no longer be replayed");
  });

  test("if the user's saved run violates the bundled property, the new trace is the bundled one's", async () => {
    const synod = projectOf(counter(), BOTH_FAIL);
    expect((await synod("check --set top=3 --with mine.ts --property agreement --save")).code).toBe(1);
    const { text } = await synod("check");
    expect((await synod(replayIn(text))).code).toBe(1);
  });

  test.each([
    ["check", "check", BOTH_FAIL],
    ["shrink", `shrink ${TRACE}`, "nodes.node[0].n > 0"],
  ])("%s marks the new trace if an unmarked run violates the user's property", async (_, command, isBad) => {
    const synod = projectOf(counter(), isBad);
    expect((await synod("check --set top=3 --save")).code).toBe(1);
    edit(synod, counter("count", "0"));
    const replay = replayIn((await synod(`${command} edited.ts --with mine.ts`)).text);
    expect((await synod(replay)).code).toBe(1);
    const { code, text } = await synod(replay.replace(" --with mine.ts", ""));
    expect([code, text]).toEqual([2, expect.stringContaining("no property agreement (added)")]);
  });

  test("an exception of the bundled property does not count as fixed", async () => {
    const synod = projectOf(counter("count", "nodes.nobody[0]"));
    expect((await synod("check --set top=3")).code).toBe(2);
    const { code, text } = await synod(`replay ${TRACE} --with mine.ts`);
    expect([code, text]).toEqual([2, expect.stringContaining("agreement (bundled)")]);
  });

  test("a run that is no longer possible does not count as fixed while the bundled property fails", async () => {
    const synod = projectOf(counter());
    expect((await synod("check --set top=3")).code).toBe(1);
    edit(synod, counter("advance"));
    const { code, text } = await synod(`shrink ${TRACE} edited.ts --with mine.ts`);
    expect([code, text]).toEqual([2, expect.stringContaining("SYN022")]);
  });

  test.each([
    ["check", "check stricter.ts", []],
    ["explore", "explore stricter.ts --text", ["1", `save ${TRACE}`]],
  ])("%s marks that of a property from withProperties", async (_, command, typed) => {
    const synod = projectOf(counter(), "nodes.node[0].n > 0");
    const stricter = `import counter from "./model.ts";
      import mine from "./mine.ts";
      export default counter.withProperties(mine);`;
    writeFileSync(join(synod.folder, "stricter.ts"), stricter);
    async function* lines() {
      yield* typed;
    }
    await run(synod.folder, command.split(" "), { lines });
    expect((await synod(`replay ${TRACE} stricter.ts`)).code).toBe(1);
    const { code, text } = await synod(`replay ${TRACE} model.ts`);
    expect([code, text]).toEqual([2, expect.stringContaining("no property agreement (added)")]);
  });
});
