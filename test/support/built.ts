/** Tests that start the CLI, a worker thread or a user project run against the build output. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { TestProject } from "vitest/node";

declare module "vitest" {
  interface ProvidedContext {
    hasDeclarations?: true;
  }
}

/** Vitest calls this for the root project, and then for each project with tests to run. One build serves them all. */
export function setup(project: TestProject): void {
  const buildForEachRun = (step: (repository: string) => void) => {
    step(project.config.root);
    project.onTestsRerun(() => step(project.config.root));
  };
  if (project.isRootProject()) return buildForEachRun(build);
  // The core suite type-checks no user project.
  if (project.name.startsWith("core") || project.getProvidedContext().hasDeclarations) return;
  buildForEachRun(buildDeclarations);
  project.vitest.provide("hasDeclarations", true);
}

function buildDeclarations(repository: string): void {
  execFileSync(process.execPath, [join(repository, "build-declarations.mjs")], { stdio: "inherit" });
}

export function build(repository: string): void {
  execFileSync(process.execPath, [join(repository, "build.mjs")], { stdio: "inherit" });
}
