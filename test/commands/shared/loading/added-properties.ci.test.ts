// `--with FILE` adds properties to a model, and `synod.models` may list several files.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { EARLY, fixture, IMPORTS, invariant, projectWith, replayIn, WRONG } from "./added-property-files.ts";

describe("check", () => {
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
});
