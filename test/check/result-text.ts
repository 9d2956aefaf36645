/** Prints a result on one line, so that a test need not know where it wraps. */
import type { check } from "synod";
import { PAGE } from "../../src/report/parts/layout.ts";
import { resultText } from "../../src/report/text.ts";

export const textOf = (result: Awaited<ReturnType<typeof check>>) =>
  resultText({ result, replays: new Map() }, { ...PAGE, width: 80, verbose: false }).replace(/\s+/g, " ");
