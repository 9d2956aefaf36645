/**
 * Makes sure that a command which takes a trace has loaded the model in which the trace was found. A trace records its
 * model's file, but Synod never loads a file because a trace names it. The user has to pass that file.
 */

import { toProjectPath } from "../../../base/paths.ts";
import { SynodError } from "../../../errors.ts";
import type { ModelEntry } from "../../../job/job-item.ts";
import { findModelFiles, isOfOtherFile } from "../../../job/saved/origin.ts";
import { stripConfiguration } from "../../../modelling/define/configuration.ts";
import type { Model } from "../../../modelling/define/model.ts";
import type { Trace } from "../../../modelling/trace/trace-file.ts";
import { listModelFiles } from "./models.ts";

/**
 * Throws SYN001 if the trace names a model file, and `models` lacks its model. `where` tells the user where on the
 * command line to pass that file.
 */
export function requireTraceModel({ model, file }: Trace, models: readonly Model[], where: string): void {
  if (file === undefined || models.some(({ modelName }) => modelName === stripConfiguration(model))) return;
  throw new SynodError("unknownModel", `the project has no model ${model}, which was in ${file}`, {
    hint: `Pass that file ${where}.`,
  });
}

/**
 * Detects a model that has the same name as the trace's model, but comes from another file. Returns a sentence that
 * names both files if the user has passed the model's file, and otherwise throws that sentence as SYN001.
 */
export function findFileMismatch(
  trace: Trace,
  { model, file }: ModelEntry,
  folder: string,
  where: string,
): string | undefined {
  if (file === undefined && trace.file === undefined) return undefined;
  const files = findModelFiles(model.modelName, model, listModelFiles(folder, { file }), folder);
  if (!isOfOtherFile(trace, files, folder)) return undefined;
  const [origin, present] = [trace.file ?? trace.definedIn, toProjectPath(folder, file ?? files.defining.at(-1) ?? "")];
  const sentence = `the trace was found in ${origin}, but this ${model.modelName} is the model in ${present}`;
  if (file !== undefined) return sentence;
  throw new SynodError("unknownModel", sentence, { hint: `Pass ${origin} ${where}.` });
}
