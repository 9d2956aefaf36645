/** Tests that start the CLI, a worker thread or a user project run against the build output. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { TestProject } from "vitest/node";

export function setup(project: TestProject): void {
  // Every project inherits this setup, but one build serves them all.
  if (!project.isRootProject()) return;
  build(project.config.root);
  project.onTestsRerun(() => build(project.config.root));
}

export function build(repository: string): void {
  execFileSync(process.execPath, [join(repository, "build.mjs")], { stdio: "inherit" });
}
