// A user's project in a temporary git repository.
import { execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { onTestFinished } from "vitest";
import { ended, root } from "./started.ts";

export type Files = Readonly<Record<string, string>>;

/** Creates an ESM project in which Synod is installed. It is removed after the test. */
export function gitProject(files: Files = {}) {
  const home = realpathSync(mkdtempSync(join(tmpdir(), "synod-git-")));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  mkdirSync(join(home, "tmp"));
  const project = projectIn(home, join(home, "my project"));
  project.write({ "package.json": '{ "type": "module" }', ".gitignore": "node_modules\nreports\n", ...files });
  project.link("node_modules/synod", root);
  project.git("init", "--quiet", "--initial-branch=main");
  /** Clones the project with the given options of `git clone`, and installs Synod in the clone. */
  const clone = (...options: string[]) => {
    const cloned = projectIn(home, mkdtempSync(join(home, "clone-")));
    project.git("config", "uploadpack.allowFilter", "true");
    project.git("clone", "--quiet", ...options, pathToFileURL(project.folder).href, cloned.folder);
    cloned.link("node_modules/synod", root);
    return cloned;
  };
  return { ...project, clone };
}

function projectIn(home: string, folder: string) {
  const temporary = join(home, "tmp");
  // The developer's own git settings must not apply.
  const env = { PATH: process.env.PATH, HOME: home, GIT_CONFIG_NOSYSTEM: "1", GIT_CEILING_DIRECTORIES: home };
  const placeFor = (path: string) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    return join(folder, path);
  };
  const write = (more: Files) => {
    for (const [path, text] of Object.entries(more)) writeFileSync(placeFor(path), text);
  };
  const link = (path: string, target: string) => symlinkSync(target, placeFor(path));
  const git = (...args: string[]) =>
    execFileSync("git", args, { cwd: folder, env, encoding: "utf8", stdio: "pipe" }).trim();
  /** Commits all files and returns the short hash. */
  const commit = () => {
    git("add", "--all");
    git("-c", "user.name=Ada", "-c", "user.email=ada@example.com", "commit", "--quiet", "--message", "Change");
    return git("rev-parse", "--short=7", "HEAD");
  };
  const start = (args: readonly string[], { cwd = ".", ...more }: NodeJS.ProcessEnv = {}) =>
    spawn(process.execPath, [join(root, "dist/cli.cjs"), ...args], {
      cwd: join(folder, cwd),
      env: { ...env, COLUMNS: "80", TMPDIR: temporary, XDG_CACHE_HOME: process.env.XDG_CACHE_HOME, ...more },
    });
  const synod = (...args: Parameters<typeof start>) => ended(start(...args));
  return { folder, temporary, write, link, git, commit, start, synod };
}
