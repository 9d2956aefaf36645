/** Lists what `synod init` could not adapt to a project, each in one line with its remedy. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Placement } from "./placement.ts";
import { remarkOnPnpm } from "./pnpm.ts";
import type { Project } from "./project.ts";
import { TSCONFIG } from "./type-check.ts";
import { WORKFLOW } from "./workflow.ts";

export function remarksOn(project: Project, place: Placement): string[] {
  const { folder, top, manager, runner, types } = project;
  const isBun = ["bun.lock", "bun.lockb"].some((file) => existsSync(join(manager.root, file)));
  // sh reads ** as *. It passes on a pattern that matches nothing, but one that matches the new test hides the others.
  const unquoted = runner.name === "node:test" && runner.args.find((arg) => /^[^"']*\*\*/.test(arg));
  return [
    remarkOnTest(project, place),
    unquoted && `Put ${unquoted} in the test script in quotes, or the shell may expand it to only some of the tests.`,
    types.problem,
    !types.checks(place.model) && `tsc does not check ${place.directory}/: add it to "include" in ${TSCONFIG}.`,
    remarkOnPnpm(folder, manager),
    isBun && `The workflow installs with ${manager.name}: change that step if you use Bun.`,
    top !== folder && `GitHub reads workflows only from ${join(top, dirname(WORKFLOW))}: move synod.yml there.`,
  ].filter((remark) => typeof remark === "string");
}

function remarkOnTest({ manager, runner, tests }: Project, { test }: Placement): string | undefined {
  if (!runner.isInScript)
    return `The test script starts none of Vitest, Jest and node:test: add "vitest run ${test}" to it.`;
  if (tests.runs === undefined)
    return `Cannot read the test patterns in ${tests.source}: make sure that they include ${test}.`;
  return tests.runs(test) ? undefined : `${manager.name} test does not run ${test}: add it to ${tests.source}.`;
}
