// Runs a command with `--watch` in a temporary project.
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { root, watching } from "../../support/started.ts";

/** Returns a function that watches a project with the given files. `ending` is the extension of its model file. */
export const projectsIn =
  (projects: string) =>
  (type: string, ending: string, files: Readonly<Record<string, string>>, args = ["check"]) => {
    const folder = mkdtempSync(join(projects, "project-"));
    const write = (name: string, text: string) => {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    };
    const imports = { "#most": "./most.ts" };
    write("package.json", JSON.stringify({ type, imports, synod: { models: `./models.${ending}` } }));
    mkdirSync(join(folder, "node_modules"));
    symlinkSync(root, join(folder, "node_modules/synod"));
    for (const [name, text] of Object.entries(files)) write(name, text);
    const { child, until } = watching(folder, [...args, "--watch"]);
    onTestFinished(() => void child.kill("SIGKILL"));
    return { write, until, nextRound: () => until("watching") };
  };
