/**
 * Adds a source location such as `service.ts:14` to the steps of a printed trace. Only steps of sequential code have
 * one, which is the place where the user's code made the call.
 */

import { sep } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { dedupe } from "../../base/lists.ts";
import type { Site } from "../../base/site.ts";
import { measureWidest, measureWidth, type TextLayout, toPrintable } from "./layout.ts";

/** Returns `file:line` for each site. A file is named with only as many directories as it takes to be unique. */
export function formatSourceSites(sites: readonly (Site | undefined)[]): (string | undefined)[] {
  const files = dedupe(sites.flatMap((site) => site?.file ?? []));
  const getPathSuffix = (file: string, parts: number) => file.split(sep).slice(-parts).join("/");
  const formatFileName = (file: string) => {
    let parts = 1;
    while (files.some((other) => other !== file && getPathSuffix(other, parts) === getPathSuffix(file, parts))) parts++;
    return toPrintable(getPathSuffix(file, parts));
  };
  const names = new Map(files.map((file) => [file, formatFileName(file)]));
  return sites.map((site) => site && `${names.get(site.file)}:${site.line}`);
}

/** The lines that one step takes up in a listing. */
export interface RenderedStep {
  readonly lines: readonly string[];
  readonly source?: string | undefined;
}

const GAP = 2;

/** Returns the number of columns that a source takes up at the end of a line if its file is left out. */
export const measureShortSource = (source: string | undefined): number =>
  source === undefined ? 0 : GAP + source.length - source.lastIndexOf(":");

const measureStyledLine = (line: string): number => measureWidth(stripVTControlCharacters(line));

/**
 * Adds each step's source at the right margin, on the first of its lines that has room. To save a line, the file is
 * left out if it is the same as for the previous source.
 */
export function appendSources(steps: readonly RenderedStep[], { style, width }: TextLayout): string[] {
  const sources = steps.flatMap(({ source }) => source ?? []);
  const longest = steps.reduce((most, { lines: [first = ""] }) => Math.max(most, measureStyledLine(first)), 0);
  const margin = Math.min(width, longest + GAP + measureWidest(dedupe(sources)));
  const appendAtMargin = (line: string, text: string) =>
    line + " ".repeat(Math.max(GAP, margin - measureStyledLine(line) - measureWidth(text))) + style.dim(text);
  let previous: string | undefined;
  return steps.flatMap(({ lines, source }) => {
    if (source === undefined) return lines;
    const file = source.slice(0, source.lastIndexOf(":"));
    const forms = file === previous ? [source, source.slice(file.length)] : [source];
    previous = file;
    for (const [at, line] of lines.entries()) {
      const form = forms.find((each) => measureStyledLine(line) + GAP + measureWidth(each) <= margin);
      if (form !== undefined) return lines.with(at, appendAtMargin(line, form));
    }
    return [...lines, appendAtMargin("", source)];
  });
}
