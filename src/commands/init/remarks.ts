/** Lists what `synod init` could not adapt to a project, each in one line with its remedy. */

import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { compact } from "../../report/parts/layout.ts";
import type { StarterPlacement } from "./placement.ts";
import { findPnpmRemark } from "./pnpm.ts";
import type { InitProject } from "./project.ts";
import { TSCONFIG } from "./type-check.ts";
import { WORKFLOW } from "./workflow.ts";

export function listRemarks(project: InitProject, placement: StarterPlacement): string[] {
  const { folder, repositoryRoot, manager, runner, types } = project;
  const isBun = ["bun.lock", "bun.lockb"].some((file) => existsSync(join(manager.root, file)));
  // sh reads an unquoted ** as *. While the pattern matches no file, sh passes it to Node, which expands it properly.
  // Once it matches the new test, sh passes only its own matches, and the other tests no longer run.
  const unquoted = runner.name === "node:test" && runner.args.find((arg) => /^[^"']*\*\*/.test(arg));
  return compact(
    findTestRemark(project, placement),
    unquoted && `Put ${unquoted} in the test script in quotes, or the shell may expand it to only some of the tests.`,
    types.problem,
    !types.checks(placement.model) && `tsc does not check ${placement.directory}/: add it to "include" in ${TSCONFIG}.`,
    findPnpmRemark(folder, manager),
    isBun && `The workflow installs with ${manager.name}: change that step if you use Bun.`,
    repositoryRoot !== folder &&
      `GitHub reads workflows only from ${join(repositoryRoot, dirname(WORKFLOW))}: move synod.yml there.`,
  );
}

/** Returns advice if the project's test command may not run the new test. */
function findTestRemark({ manager, runner, tests }: InitProject, { test }: StarterPlacement): string | undefined {
  if (!runner.isInScript)
    return `The test script starts none of Vitest, Jest and node:test: add "vitest run ${test}" to it.`;
  if (tests.runs === undefined)
    return `Cannot read the test patterns in ${tests.source}: make sure that they include ${test}.`;
  return tests.runs(test) ? undefined : `${manager.name} test does not run ${test}: add it to ${tests.source}.`;
}
