/** `synod explore`: serves a page on which a model can be explored, from its start or from the end of a saved run. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { clearInterval, setInterval } from "node:timers";
import { lookingAt } from "../../define/running.ts";
import { limitsFrom } from "../../engine/limits.ts";
import { SynodError } from "../../errors.ts";
import { explorePage } from "../../report/page/page.ts";
import { briefSettings } from "../../report/parts/story.ts";
import { fileName, traceText } from "../../trace/trace-file.ts";
import { EXIT, exitBy } from "../exit.ts";
import type { Options } from "../options.ts";
import { traceNamed } from "../replay.ts";
import { type Chosen, choose } from "../selection.ts";
import type { Terminal } from "../terminal.ts";
import { Explorer, type Path } from "./explorer.ts";
import { SearchAhead } from "./search-ahead.ts";
import { type Answers, OPEN, serve } from "./serve.ts";
import { talk } from "./talk.ts";

/** Default limits of the search ahead, which leave memory for a browser. */
const SEARCH = { maxStates: 3_000_000, time: 120 };

/** Milliseconds between two checks whether the parent process still runs. */
const LOOKS = 1000;

export async function exploreCommand(terminal: Terminal, options: Options): Promise<number> {
  const { signal, stdout } = terminal;
  const { model, about, trace } = await subjectOf(terminal.folder, options);
  lookingAt(model.name);
  const ahead = new SearchAhead(model);
  const explorer = new Explorer(model, ahead, `${about} ${briefSettings(model)}`.trim());
  const start = trace === undefined ? [0] : explorer.onwards([trace.initial], trace.steps);
  const stop = new AbortController();
  const ended = AbortSignal.any([signal, stop.signal]);
  const parent = process.ppid;
  const timer = setInterval(() => process.ppid !== parent && stop.abort(), LOOKS);
  const search = ahead.search(limitsFrom({ ...SEARCH, ...options.limits }), ended);
  const tell = (address: string) => stdout.write(`${model.name} is at ${address}  (Ctrl-C ends it)\n`);
  if (options.text) await talk(terminal, explorer, start, ended);
  else await serve(answersOf(model.name, explorer, start, ended), ended, tell);
  clearInterval(timer);
  stop.abort();
  await search;
  return options.text && !signal.aborted ? EXIT.held : exitBy(signal.reason ?? "SIGTERM");
}

/** A saved run with its model, or the first configuration that is named. Throws SYN001 to SYN005. */
async function subjectOf(folder: string, options: Options) {
  const [word, file, ...rest] = options.words;
  if (word === undefined || rest.length > 0 || (file !== undefined && !word.endsWith(".json")))
    throw new SynodError("unknownOption", "explore takes one model, one file with a model, or one trace", {
      hint: "As in: synod explore primary-backup",
    });
  if (word.endsWith(".json") && existsSync(resolve(folder, word))) {
    const { whole, trace } = await traceNamed("explore", folder, options);
    return { model: whole, about: "", trace };
  }
  const [chosen] = (await choose(folder, { ...options, full: true })) as [Chosen];
  return { model: chosen.build(), about: chosen.about?.findLast((text) => text !== "") ?? "", trace: undefined };
}

function answersOf<State>(name: string, explorer: Explorer<State>, start: Path, signal: AbortSignal): Answers {
  const data: Readonly<Record<string, (at: Path, query: URLSearchParams, file: string | undefined) => unknown>> = {
    "/run": (at) => explorer.picture(at),
    "/here": (at) => explorer.here(at),
    "/way": (at, query) => explorer.wayTo(query.get("to") ?? "", at, signal),
    "/property": (at, query) => explorer.property(query.get("of") ?? "", at),
    "/scenario": (at) => explorer.scenario(at),
    [OPEN]: (_at, _query, file) => (file === undefined ? undefined : explorer.open(file)),
  };
  return async (path, query, uploaded) => {
    const at = pathFrom(query.get("path") ?? "0");
    if (path === "/") return { type: "text/html", text: explorePage({ model: name, start }) };
    const file = `${fileName(name)}.json`;
    if (path === "/trace") return { type: "application/json", text: traceText(file, explorer.trace(at)), file };
    const answer = await data[path]?.(at, query, uploaded);
    return answer === undefined ? undefined : { type: "application/json", text: JSON.stringify(answer) };
  };
}

/** Reads a path from an address, such as `0.3.1`. */
function pathFrom(text: string): Path {
  if (/^\d{1,6}(\.\d{1,6})*$/.test(text)) return text.split(".").map(Number);
  throw new SynodError("badParameter", "a path consists of numbers, as in 0.3.1");
}
