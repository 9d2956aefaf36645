// After a one-line edit, the cause that `synod check` shows should be a step that ran the edited line. Which steps did
// is determined separately, by replaying the trace with a probe on that line.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { parseModelArgument } from "../../../../src/commands/shared/cli/model-argument.ts";
import { loadModels } from "../../../../src/commands/shared/loading/models.ts";
import type { Model } from "../../../../src/modelling/define/model.ts";
import { listStepsForEvent, type StateVector } from "../../../../src/modelling/trace/interpret.ts";
import { replay } from "../../../../src/modelling/trace/replay.ts";
import { readTrace } from "../../../../src/modelling/trace/trace-file.ts";
import { EDITS, type Edit, edited } from "../../../edits/protocol-edits.ts";
import { gitProject } from "../../../support/git-project.ts";
import { root } from "../../../support/started.ts";

/** Returns the numbers of the steps of a trace that run the probe. */
async function stepsThatProbe(folder: string, { argument }: Edit, path: string): Promise<number[]> {
  const probe = vi.fn();
  vi.stubGlobal("probe", probe);
  const [model] = await loadModels(folder, parseModelArgument(folder, argument));
  const { parameters, initial, steps } = readTrace(join(folder, path));
  const build = () => (model as Model)(parameters).system;
  const { states } = replay(build(), initial, steps);
  return steps.flatMap(({ event }, at) => {
    // A new system has not memoised any reaction.
    const system = build();
    probe.mockClear();
    listStepsForEvent(system, states[at] as StateVector, event);
    return probe.mock.calls.length > 0 ? [at + 1] : [];
  });
}

async function outcomeOf(edit: Edit) {
  const { folder, commit, write, synod } = gitProject();
  for (const name of ["models", "properties", "starter/protocols"])
    cpSync(join(root, name), join(folder, name), { recursive: true });
  commit();
  write({ [edit.file]: edited(edit) });
  const { code, stdout } = await synod(["check", edit.argument, "--workers", "1"], { COLUMNS: "200" });
  expect(code, `${edit.quote}\n${stdout}`).toBe(1);
  // Only the first failure counts.
  const [failure = "", path = ""] = /^✗.*? replay (\S+\.json)/ms.exec(stdout) ?? [];
  const [, cause] = / {2}(?:▶ )?step (\d+) (?:is the cause|differs); compared with HEAD/.exec(failure) ?? [];
  write({ [edit.file]: edited(edit, "globalThis.probe()") });
  const ran = await stepsThatProbe(folder, edit, path);
  const steps = readTrace(join(folder, path)).steps.length;
  return { quote: edit.quote.slice(0, 40), steps, ran: ran.join(), cause, isRight: ran.includes(Number(cause)) };
}

test("the cause ran the edited line for at least 18 of 20 edits", async () => {
  onTestFinished(() => void vi.unstubAllGlobals());
  const outcomes = [];
  for (const edit of EDITS) outcomes.push(await outcomeOf(edit));
  console.table(outcomes);
  expect(outcomes).toHaveLength(20);
  expect(outcomes.filter(({ isRight }) => isRight).length).toBeGreaterThanOrEqual(18);
});
