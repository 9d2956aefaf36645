// The annotation is on the faulty line, whatever else is usual in a project.
import { transformSync } from "esbuild";
import { expect, test } from "vitest";
import { annotationIn, MODEL, RULES, withBug } from "../commands/shared/revision/seats.ts";
import { type Files, gitProject } from "../support/git-project.ts";

function committed(files: Files) {
  const project = gitProject(files);
  project.commit();
  async function annotated(model: string, env: NodeJS.ProcessEnv = {}) {
    const args = ["check", model, "--workers", "1", "--reporter", "github"];
    const { stdout } = await project.synod(args, { GITHUB_WORKSPACE: project.folder, ...env });
    return annotationIn(stdout);
  }
  return { ...project, annotated };
}

test("a licence header", async () => {
  const rules = `/**\n * @license\n * Copyright Example\n */\n${RULES}`;
  const { write, annotated } = committed({ "model.ts": MODEL, "rules.ts": rules });
  write({ "rules.ts": withBug(rules) });
  expect(await annotated("model.ts")).toBe("rules.ts:7");
});

test("a harmless edit in the same step", async () => {
  const { write, synod, folder } = committed({ "model.ts": MODEL, "rules.ts": RULES });
  write({ "model.ts": MODEL.replace("taken + 1", "1 + taken"), "rules.ts": withBug(RULES) });
  const { stdout } = await synod(["check", "model.ts", "--reporter", "github"], { GITHUB_WORKSPACE: folder });
  expect(stdout.match(/file=[^,]+,line=\d+/g)?.sort()).toEqual(["file=model.ts,line=5", "file=rules.ts,line=3"]);
});

test("a renamed file", async () => {
  const { git, write, annotated } = committed({ "model.ts": MODEL, "rules.ts": RULES });
  git("mv", "rules.ts", "limits.ts");
  write({ "limits.ts": withBug(RULES), "model.ts": MODEL.replace("rules.js", "limits.js") });
  expect(await annotated("model.ts")).toBe("limits.ts:3");
});

test.each(["c#", "fix%2Fseats"])("a folder called %s", async (folder) => {
  const { write, annotated } = committed({ [`${folder}/model.ts`]: MODEL, [`${folder}/rules.ts`]: RULES });
  write({ [`${folder}/rules.ts`]: withBug(RULES) });
  expect(await annotated(`${folder}/model.ts`)).toBe(`${folder.replace("%", "%25")}/rules.ts:3`);
});

test("context lines in GIT_DIFF_OPTS", async () => {
  const { write, annotated } = committed({ "model.ts": MODEL, "rules.ts": RULES });
  write({ "rules.ts": withBug(RULES) });
  expect(await annotated("model.ts", { GIT_DIFF_OPTS: "-u3" })).toBe("rules.ts:3");
});

test("a source map with a sourceRoot", async () => {
  const source = MODEL.replace('import { hasRoom } from "./rules.js";', "const hasRoom = (taken) => taken <= 2;");
  const { code, map } = transformSync(source, { sourcemap: true, sourcefile: "model.ts", sourceRoot: "../src" });
  const compiled = { "dist/model.js": `${code}//# sourceMappingURL=model.js.map\n`, "dist/model.js.map": map };
  const { annotated } = committed({ "src/model.ts": source, ...compiled });
  expect(await annotated("dist/model.js")).toBe("src/model.ts:9");
});

test("Bun is told to use Node", async () => {
  const { synod, write } = committed({});
  write({ "bun.cjs": 'process.versions.bun = "1.5.0";' });
  expect(await synod(["list"], { NODE_OPTIONS: "--require ./bun.cjs" })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("Synod needs Node"),
  });
});
