/**
 * Saves the trace and the HTML page of a failed test, and builds the commands that replay and shrink it. The Vitest
 * matchers and the fast-check adapter both use it.
 *
 * A command such as `synod replay` must load the model from a file, and cannot load a test. So this file inspects the
 * call stacks at which the model and the property were defined, to find a file that exports them.
 */

import { relative, resolve } from "node:path";
import { findByName } from "../base/lists.ts";
import { detectPackageManager } from "../base/package-manager.ts";
import { quoteForShell } from "../base/shell.ts";
import {
  findBundledModelFile,
  isInstalled,
  isProjectFile,
  isSynodDefinition,
  isUserCode,
  type LazyCallStack,
  listDefiningSites,
  PACKAGE_ROOT,
  type Site,
} from "../base/site.ts";
import { summariseError } from "../errors.ts";
import { findDefiningFile } from "../job/saved/origin.ts";
import { stripConfiguration } from "../modelling/define/configuration.ts";
import { type Checkable, listAddedNames } from "../modelling/define/model.ts";
import { computeShortDigest } from "../modelling/trace/encoding.ts";
import { recordLatestFailure } from "../modelling/trace/latest-failure.ts";
import { replay } from "../modelling/trace/replay.ts";
import { type Trace, type TraceSourceFiles, writeAtomically, writeTrace } from "../modelling/trace/trace-file.ts";
import { canonicalText } from "../modelling/values/value.ts";
import { explainException } from "../report/explanation.ts";
import { buildRunPageData } from "../report/page/build-run-page-data.ts";
import { renderRunPage } from "../report/page/page.ts";
import { HTML_REPORT, type TraceView } from "../report/parts/trace-text.ts";
import { explainInChildProcess, explainWithoutCode } from "../report/test-failure.ts";
import { formatReplayCommand, formatTraceFileName } from "../report/trace/build-trace.ts";
import type { RunningTest } from "./running-test.ts";

const REPORTS_FOLDER = "reports";
/** The trace folder, relative to the tests' working folder. */
export const TRACE_FOLDER = `${REPORTS_FOLDER}/traces`;

/** Whether Synod runs from its TypeScript source, where its commands are npm scripts. */
const isSynodCheckout = import.meta.url.endsWith(".ts");

/** What to change so that a command can load a model or a property. */
const ADVICE = {
  model: "export the model from a file that is not a test",
  property: "export the property from a file that is not a test, and pass that with --with",
};

/** A saved trace has either commands, or a note on why it has none. */
interface SavedTestTrace {
  readonly path: string;
  readonly commands?: { readonly replay: string; readonly shrink: string };
  readonly note?: string;
  /** The files from which to load the model, if it is the user's own. */
  readonly files?: TraceSourceFiles | undefined;
}

/**
 * Saves a trace. `identity` is any text that tells it from other traces of the same model and property, such as the
 * parameter values. Its digest is part of the file name, so that tests do not overwrite the traces of others.
 */
export function saveTestTrace(
  model: Checkable,
  trace: Trace,
  identity: string,
  test: RunningTest = {},
): SavedTestTrace {
  const path = `${TRACE_FOLDER}/${formatTraceFileName(model.name, trace.property, computeShortDigest(identity))}`;
  const files = findLoadableFiles(model, trace.property, test);
  // If `files` is a string, it names what no command can load: the model or the property.
  const origin = typeof files === "string" ? {} : { ...files, definedIn: findDefiningFile(model, process.cwd()) };
  const isAdded = listAddedNames(model).includes(trace.property);
  writeTrace(resolve(path), { ...trace, ...origin, ...(isAdded && { isOfAddedProperty: true }) });
  if (typeof files === "string")
    return { path, note: `The trace: ${path}. To use \`synod replay\`, ${ADVICE[files]}.` };
  // A run that `wasFine` has failed only the test's predicate. Any other becomes the default of `synod replay`.
  if (!trace.wasFine) recordLatestFailure(process.cwd(), REPORTS_FOLDER, path, files);
  const formatCommand = (command: string) =>
    formatReplayCommand(
      isSynodCheckout ? `npm run ${command} --` : `${getExecCommand()} synod ${command}`,
      path,
      files,
    );
  return {
    path,
    files: findUserFiles(model, files, test),
    commands: { replay: formatCommand("replay"), shrink: formatCommand("shrink") },
  };
}

/**
 * Returns the user's files from which to load the model, or undefined if it has none. A library function such as
 * `logModel` may have defined the model on behalf of the user's file.
 */
function findUserFiles(
  { definedAt }: Checkable,
  files: TraceSourceFiles,
  test: RunningTest,
): TraceSourceFiles | undefined {
  if (files.file !== undefined && isProjectFile(resolve(files.file))) return files;
  const file = findDefiningModule(() => listDefiningSites(definedAt).filter((site) => isProjectFile(site.file)), test);
  return file === undefined ? undefined : { ...files, file };
}

/** What the reports call the function that `fc.property` is given. */
export const PREDICATE = "your predicate";

interface TestFailureExplanation extends Pick<TraceView, "explanation"> {
  readonly page?: string;
}

/**
 * Explains a saved failure as a command would, within `seconds`, and writes its page next to the trace. `checked` are
 * the properties that the assertion names, which need not belong to the model.
 */
export function writeFailurePage(
  fullModel: Checkable,
  trace: Trace,
  saved: SavedTestTrace,
  seconds: number,
  checked: Checkable["properties"] = [],
): TestFailureExplanation {
  const { path, commands } = saved;
  const { initial, steps, loop, evidence, wasFine } = trace;
  const name = wasFine ? PREDICATE : trace.property;
  const modelProperty = findByName(fullModel.properties, name);
  const testOnlyProperties = modelProperty ? [] : checked.filter((each) => each.name === name);
  const model = { ...fullModel, properties: [...fullModel.properties, ...testOnlyProperties] };
  try {
    const run = replay(model.system.fresh("trusting"), initial, steps, loop);
    const property = modelProperty ?? testOnlyProperties[0] ?? { name, about: "" };
    const basicPage = buildRunPageData({
      model,
      run,
      property,
      verdict: "violated",
      evidence,
      replay: commands?.replay,
    });
    // The cause is shown only for the model's own properties. Only the test can evaluate a predicate or any other one.
    const { explanation } = basicPage;
    const explained = modelProperty
      ? addCodeToExplanation(explanation, model, trace, saved, seconds)
      : { explanation: explanation && { ...explanation, cause: undefined } };
    const pageData = { ...basicPage, ...explained };
    const page = path.replace(/json$/, "html");
    writeAtomically(resolve(page), renderRunPage(pageData));
    return { explanation: pageData.explanation, page };
  } catch {
    // Drawing runs more of the model's code than a search does, and must not hide the failure.
    return {};
  }
}

/** Explains a saved exception as a command would, within `seconds`. */
export function explainTestException(
  model: Checkable,
  trace: Trace,
  saved: SavedTestTrace,
  seconds: number,
): TestFailureExplanation {
  return { explanation: addCodeToExplanation(explainException(trace), model, trace, saved, seconds).explanation };
}

/**
 * Adds to an explanation the code that the failing steps ran. That needs a child process, which loads the model from
 * its files.
 */
function addCodeToExplanation(
  explanation: TestFailureExplanation["explanation"],
  model: Checkable,
  trace: Trace,
  saved: SavedTestTrace,
  seconds: number,
) {
  const { files, commands } = saved;
  if (files !== undefined)
    return explainInChildProcess({ explanation, files, sites: model.definedAt?.() ?? [], trace }, seconds);
  // A model that a command can load, but that has no file of the user's, is a bundled one.
  return commands === undefined ? explainWithoutCode({ explanation }, "only the test can load it") : { explanation };
}

/** Returns the command that runs a test again. That repeats a search, but not the random runs of fast-check. */
export function formatRerunCommand({ name, file }: RunningTest): string | undefined {
  if (name === undefined || file === undefined) return undefined;
  const command = `${getExecCommand()} vitest run ${quoteForShell(relative(process.cwd(), file.filepath))}`;
  // Vitest takes a regular expression. A wildcard for every other character suits any shell and any terminal.
  return `${command} -t ${quoteForShell(name.replace(/^-|[^\w ,:-]/g, "."))}`;
}

const getExecCommand = () => detectPackageManager(process.cwd(), process.env).exec;

/**
 * Returns the files from which a command loads a property and its model, since the project may not declare them. If no
 * command can load one of the two, returns which.
 */
function findLoadableFiles(
  model: Checkable,
  violated: string,
  test: RunningTest,
): TraceSourceFiles | keyof typeof ADVICE {
  const { name, definedAt, properties, addedAt } = model;
  if (isAltered(model)) return "model";
  if (hasReplaced(model, violated)) return "property";
  const property = findByName(properties, violated);
  // If a file of the project has added the property with `withProperties`, that file has both.
  const extended = property?.isAdded ? findDefiningModule(addedAt, test) : undefined;
  if (extended !== undefined) return { file: extended };
  // A bare system, or an object that does not come from `defineModel`, has no definition.
  if (definedAt === undefined) return "model";
  const stack = skipReadyMadeModel(definedAt());
  if (isMadeByTest(stack, test)) return "model";
  const [definition] = stack;
  const isShipped = definition?.file.startsWith(PACKAGE_ROOT);
  const file =
    toProjectPath(definition) ??
    (isShipped ? findBundledModelFile(process.cwd(), stripConfiguration(name)) : undefined);
  // One of the model's own properties is loaded with it. An added one must come from its own file, through `--with`.
  if (!property?.isAdded) return { file };
  const propertyFile = findDefiningModule(property.definedAt, test);
  return propertyFile === undefined ? "property" : { file, with: [propertyFile] };
}

/**
 * Drops Synod's own frames from the top of a stack, since a function such as `crdtModel` defines the model on behalf of
 * its caller.
 */
function skipReadyMadeModel(stack: readonly Site[]): readonly Site[] {
  const caller = stack.findIndex((site) => !isSynodDefinition(() => [site]));
  return stack.slice(Math.max(0, caller));
}

/** Returns whether a command that loads the model's definition would get another system, or not find it. */
function isAltered({ asBuilt, name, parameters, system }: Checkable): boolean {
  if (asBuilt === undefined) return false;
  return system !== asBuilt.system || name !== asBuilt.name || parameters !== asBuilt.parameters;
}

/** Returns whether a property was put into the model after it was built, perhaps under the name of one of its own. */
function hasReplaced({ asBuilt, properties }: Checkable, name: string): boolean {
  const findProperty = (wanted: string) => findByName(properties, wanted);
  // The companion properties that a refinement adds are created anew for every check, so the refinement itself is
  // compared.
  const property = findProperty(findProperty(name)?.companionOf ?? name);
  return asBuilt !== undefined && property !== undefined && !asBuilt.properties.includes(property);
}

/** Returns the project's file in which something is defined, unless a test has made it. */
function findDefiningModule(sites: LazyCallStack | undefined, test: RunningTest): string | undefined {
  const stack = sites?.() ?? [];
  const first = stack.findIndex(({ file }) => isUserCode(file));
  return first < 0 || isMadeByTest(stack.slice(first), test) ? undefined : toProjectPath(stack[first]);
}

/**
 * Returns whether a test has made a definition, either itself or by calling a function of the project. No command can
 * load a test. The process's main script counts as one, because loading it would run it again.
 */
function isMadeByTest(stack: readonly Site[], test: RunningTest): boolean {
  for (const { file } of stack) {
    if (!isUserCode(file)) return false;
    if (/\.(?:test|spec)\.\w+$/.test(file) || file === test.file?.filepath || file === process.argv[1]) return true;
  }
  return false;
}

/** Returns the path of a file relative to the working folder, if it belongs to the project. */
function toProjectPath(site: Site | undefined): string | undefined {
  const place = site === undefined ? "" : relative(process.cwd(), site.file);
  return place !== "" && !place.startsWith("..") && !isInstalled(place) ? place : undefined;
}

/** The seconds that an explanation may take if the timeout of the test is unknown. */
const DEFAULT_EXPLANATION_SECONDS = 15;

/**
 * Saves the trace of a fast-check run. Its seed is not enough, because it would produce a different run once the model
 * changes.
 */
export function saveFollowUp(model: Checkable, trace: Trace): Pick<TraceView, "notes" | "commands" | "explanation"> {
  const { parameters, initial, steps } = trace;
  const run = [parameters, initial, steps.map(({ event, choice }) => ({ event, choice }))];
  try {
    const saved = saveTestTrace(model, trace, canonicalText(run));
    const { commands, note } = saved;
    const isException = trace.verdict !== "violated" && !trace.wasFine;
    const explain = isException ? explainTestException : writeFailurePage;
    const { explanation, page } = explain(model, trace, saved, DEFAULT_EXPLANATION_SECONDS);
    return { explanation, commands: { ...commands, [HTML_REPORT]: page }, notes: note === undefined ? [] : [note] };
  } catch (failure) {
    return { notes: [`the trace could not be saved: ${summariseError(failure)}`] };
  }
}
