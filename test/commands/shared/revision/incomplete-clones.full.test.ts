// Comparing with a revision in unusual clones, and with files that git converts, ignores or keeps in submodules.
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type Files, gitProject } from "../../../support/git-project.ts";
import {
  broken,
  CHECK,
  causeIn,
  expectPlainTrace,
  MODEL,
  modelWith,
  RIGHT,
  stampsIn,
  WRONG,
} from "./broken-counter.ts";
import { afterAdvice, against, branched } from "./clones.ts";

test("a branch that only the remote has is used, and A...B is the merge base", async () => {
  const { base, tip, clone } = branched();
  const { synod } = clone();
  expect((await synod(against("main"))).stdout).toContain(causeIn(`origin/main (${tip})`));
  expect((await synod(against("main...HEAD"))).stdout).toContain(causeIn(`origin/main...HEAD (${base})`));
});

test("a range with two dots is rejected", async () => {
  const hint = "      Name one commit, or write main...HEAD for the merge base.";
  expectPlainTrace(await branched().synod(against("main..HEAD")), `main..HEAD: it is a range of commits\n${hint}`);
});

test("a shallow clone says how to fetch a branch, a hash or a merge base", async () => {
  const { base, tip, git, clone } = branched();
  const hash = git("rev-parse", base);
  for (const [revision, label] of [
    ["main", `origin/main (${tip})`],
    ["origin/main~1", `origin/main~1 (${base})`],
    ["main...", `origin/main...HEAD (${base})`],
    [hash, base],
  ] as const)
    expect(await afterAdvice(clone("--depth=1"), revision, "this shallow clone has no such commit")).toContain(
      causeIn(label),
    );
  const tips = clone("--depth=1", "--no-single-branch");
  const stdout = await afterAdvice(tips, "main...HEAD", "this shallow clone has no merge base of the two commits");
  expect(stdout).toContain(causeIn(`origin/main...HEAD (${base})`));
});

test("the detached merge commit of a pull request says how to fetch its parent and the target branch", async () => {
  const { tip, git, clone } = branched();
  git("checkout", "--quiet", "--detach", "main");
  git("-c", "user.name=A", "-c", "user.email=a@example.com", "merge", "--quiet", "--no-edit", "topic");
  git("update-ref", "refs/pull/1/merge", "HEAD");
  git("checkout", "--quiet", "topic");
  for (const [revision, label] of [
    ["HEAD~1", "HEAD~1"],
    ["main...HEAD", "origin/main...HEAD"],
  ] as const) {
    const pulled = clone("--depth=1");
    pulled.git("fetch", "--quiet", "--depth=1", "origin", "refs/pull/1/merge");
    pulled.git("checkout", "--quiet", "--detach", "FETCH_HEAD");
    const stdout = await afterAdvice(pulled, revision, "this shallow clone has no such commit");
    expect(stdout).toContain(causeIn(`${label} (${tip})`));
  }
});

test("a sparse clone says how to add a directory that only the revision imports", async () => {
  const project = gitProject({
    "counter.js": MODEL,
    "next.js": 'export * from "./far/away.js";',
    "far/away.js": RIGHT,
  });
  const hash = project.commit();
  const { git, write, synod } = project.clone("--filter=blob:none", "--sparse");
  write({ "next.js": WRONG });
  expect((await synod(against("HEAD"))).stderr).toContain("run: git sparse-checkout add DIRECTORY\n");
  git("sparse-checkout", "add", "far");
  expect((await synod(against("HEAD"))).stdout).toContain(causeIn(`HEAD (${hash})`));
});

test("a sparse clone without blobs is compared with HEAD, and nothing is fetched", async () => {
  const { git, tip, clone } = branched();
  git("checkout", "--quiet", "main");
  const { folder, write, synod } = clone("--filter=blob:none", "--sparse");
  write({ "next.js": WRONG });
  const before = stampsIn(folder);
  expect((await synod(CHECK)).stdout).toContain(causeIn(`HEAD (${tip})`));
  expect(stampsIn(folder)).toEqual(before);
});

for (const filter of ["blob:none", "tree:0"])
  test(`a clone with the filter ${filter} says how to fetch the files of a revision`, async () => {
    const { tip, clone } = branched();
    const partial = clone(`--filter=${filter}`, "--sparse");
    const stdout = await afterAdvice(partial, "main", "this partial clone has not fetched all of its files");
    expect(stdout).toContain(causeIn(`origin/main (${tip})`));
  });

/**
 * Returns a `next.js` that is right only if it finds "1" and a line ending in a file. Otherwise its first step differs,
 * which a comparison must not blame.
 */
const reading = (path: string, next: string, ending = "\\n") => `
import { existsSync, readFileSync } from "node:fs";
const file = new URL("${path}", import.meta.url);
const step = existsSync(file) && readFileSync(file, "utf8").startsWith("1${ending}") ? 1 : 2;
${next.replace("n + 1", "n + step")}`;

/** Returns a project with an uncommitted bug, whose model reads a file before and after the change. */
const brokenReading = (path: string, committed: Files, changed: Files = {}, ending?: string) =>
  broken(
    { "next.js": reading(path, RIGHT, ending), ...committed },
    { "next.js": reading(path, WRONG, ending), ...changed },
  );

const CRLF = { ".gitattributes": "*.txt text eol=crlf\n", "step.txt": "1\r\n" };
const LARGE = `1\n${"-".repeat(2 ** 18)}`;

for (const [what, path, committed, changed, ending] of [
  ["has CRLF", "step.txt", CRLF, {}, "\\r\\n"],
  ["has CRLF and has changed", "step.txt", CRLF, { "step.txt": "1\r\nmore\r\n" }, "\\r\\n"],
  ["is in a directory without code", "data/step.txt", { "data/step.txt": "1\n" }, {}, "\\n"],
  ["is large and has changed", "step.txt", { "step.txt": LARGE }, { "step.txt": `${LARGE}-` }, "\\n"],
  ["is large", "step.txt", { "step.txt": LARGE }, {}, "\\n"],
] as const)
  test(`the revision sees a data file that ${what}`, async () => {
    const { folder, temporary, cause, synod } = brokenReading(path, committed, changed, ending);
    const before = stampsIn(folder);
    expect((await synod(CHECK)).stdout).toContain(cause);
    expect(stampsIn(folder)).toEqual(before);
    expect(readdirSync(temporary)).toEqual([]);
  });

test("the revision sees a data file through a link to a directory without code", async () => {
  const files = { "counter.js": MODEL, "next.js": reading("step.txt", RIGHT), "data/step.txt": "1\n" };
  const { write, link, commit, synod } = gitProject(files);
  link("step.txt", "data/step.txt");
  const hash = commit();
  write({ "next.js": reading("step.txt", WRONG) });
  expect((await synod(CHECK)).stdout).toContain(causeIn(`HEAD (${hash})`));
});

test("the revision's own attributes apply to it", async () => {
  const changed = { ".gitattributes": "*.txt text eol=lf\n", "step.txt": "1\n", "next.js": WRONG };
  const { cause, synod } = brokenReading("step.txt", CRLF, changed, "\\r\\n");
  expect((await synod(CHECK)).stdout).toContain(cause);
});

test("a smudge filter is applied, and there is no comparison if it fails", async () => {
  const files = { "counter.js": MODEL, "next.js": reading("step.txt", RIGHT), "step.txt": "1\n" };
  const { git, write, commit, synod } = gitProject({ ...files, ".gitattributes": "*.txt filter=code\n" });
  write({ "tools/decode.sh": "tr x 1\n" });
  git("config", "filter.code.clean", "tr 1 x");
  git("config", "filter.code.smudge", "sh tools/decode.sh");
  const hash = commit();
  write({ "next.js": reading("step.txt", WRONG), "step.txt": "1\nmore\n" });
  expect((await synod(CHECK)).stdout).toContain(causeIn(`HEAD (${hash})`));
  git("config", "filter.code.smudge", "cat > /dev/null; false");
  expectPlainTrace(await synod(against("HEAD")), "HEAD: external filter 'cat > /dev/null; false' failed 1");
});

test("an unchanged file is used as it is in the working tree, even if a checkout would convert it", async () => {
  const { cause, synod } = brokenReading("step.txt", { ...CRLF, "step.txt": "1\n" });
  expect((await synod(CHECK)).stdout).toContain(cause);
});

test("the revision does not see a data file that is new", async () => {
  const unlessNew = (next: string) => reading("data/step.txt", next).replace("? 1 : 2", "? 2 : 1");
  const { hash, write, synod } = broken({ "next.js": unlessNew(RIGHT), "data/notes.txt": "" });
  write({ "next.js": unlessNew(RIGHT).replace("n + step", "n + step * step"), "data/step.txt": "1\n" });
  expect((await synod(CHECK)).stdout).toContain(`step 1 is the cause; compared with HEAD (${hash}):`);
});

test("the revision can read its files after it has loaded", async () => {
  const lazily = (next: string) =>
    reading("step.txt", next).replace("step =", "step = () =>").replace("+ step", "+ step()");
  const { temporary, cause, synod } = broken(
    { "next.js": lazily(RIGHT), "step.txt": "1\n" },
    { "next.js": lazily(WRONG) },
  );
  expect((await synod(CHECK)).stdout).toContain(cause);
  expect(readdirSync(temporary)).toEqual([]);
});

test("an unchanged file that only the revision imports gets the revision's version of a changed one", async () => {
  const far = { "far/away.js": 'export * from "../next.js";' };
  const { cause, synod } = broken({ "counter.js": modelWith('import { next } from "./far/away.js";'), ...far });
  expect((await synod(CHECK)).stdout).toContain(cause);
});

test("there is no comparison if the revision imports a changed file through an ignored one", async () => {
  const { synod } = broken(
    {
      ".gitignore": "node_modules\nreports\ngenerated.js\n",
      "generated.js": 'export * from "./next.js";',
      "counter.js": modelWith('import { next } from "./generated.js";'),
    },
    { "counter.js": modelWith('import { next } from "./generated.js";') },
  );
  expectPlainTrace(await synod(against("HEAD")), "HEAD: it imports next.js from the working tree");
});

test("a change that git was told to overlook is still a change", async () => {
  const { git, cause, synod } = broken();
  git("update-index", "--assume-unchanged", "next.js");
  expect((await synod(against("HEAD"))).stdout).toContain(cause);
});

const LOCAL_SUBMODULES = ["-c", "protocol.file.allow=always", "submodule", "--quiet"];

/** Returns a project whose `next.js` is in a submodule, and the repository of that submodule. */
function withSubmodule() {
  const library = gitProject({ "next.js": RIGHT });
  library.commit();
  const project = gitProject({ "counter.js": modelWith('import { next } from "./library/next.js";') });
  project.git(...LOCAL_SUBMODULES, "add", `file://${library.folder}`, "library");
  return { ...project, library, hash: project.commit() };
}

test("a change inside a submodule is compared with the commit that the revision records", async () => {
  const { hash, write, synod } = withSubmodule();
  write({ "library/next.js": WRONG });
  expect((await synod(CHECK)).stdout).toContain(causeIn(`HEAD (${hash})`));
});

test("a shallow submodule says how to fetch the commit that the revision records", async () => {
  const { hash, library, git, commit, clone } = withSubmodule();
  library.write({ "next.js": WRONG });
  library.commit();
  git(...LOCAL_SUBMODULES, "update", "--remote");
  commit();
  const cloned = clone();
  cloned.git(...LOCAL_SUBMODULES, "update", "--init", "--depth=1");
  const problem = "the submodule library lacks the commit that the revision records";
  expect(await afterAdvice(cloned, "HEAD~1", problem)).toContain(causeIn(`HEAD~1 (${hash})`));
});

test("a submodule that is not checked out does not matter unless the model needs it", async () => {
  const { folder, write, commit, synod } = withSubmodule();
  write({ "counter.js": MODEL, "next.js": RIGHT });
  const hash = commit();
  rmSync(join(folder, "library"), { recursive: true });
  write({ "next.js": WRONG });
  expect((await synod(CHECK)).stdout).toContain(causeIn(`HEAD (${hash})`));
});
