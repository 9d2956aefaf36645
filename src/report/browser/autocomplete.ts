/**
 * Autocompletes a condition such as `any server.role = leader` in the trace viewer: first the state fields, then the
 * values that they take in the run. page/condition.ts defines the syntax.
 */

import { dedupe, sortByDescending } from "../../base/lists.ts";
import { groupPartsByRole } from "../page/condition.ts";
import { isLane, type RunPageData, type StatePart } from "../page/run-page-data.ts";
import type { PageValuePool } from "../page/value-pool.ts";
import { listTableFields } from "./fields.ts";

/** Returns the completions of the input. Each one includes the input itself. */
export type Completer = (text: string) => readonly string[];

const MAX_COMPLETIONS = 80;
/** The maximum length of a suggested value, in characters. */
const MAX_VALUE_LENGTH = 40;

export function createCompleter({ parts, states }: RunPageData, values: PageValuePool): Completer {
  const byRole = groupPartsByRole(parts, ({ kind }) => kind !== "budget");
  // Every field that a condition can name, such as `any server.role`, with the nodes that it refers to.
  const knownFields = [...byRole].flatMap(([role, places]) => {
    const fields = sortByDescending(listTableFields(values, states, places), ({ changes }) => Number(changes));
    const anyNode = { name: `any ${role}`, places };
    const singleNodes = places.map((place) => ({ name: parts[place]?.name ?? "", places: [place] }));
    const hasAny = places.length > 1 && places.every((place) => isLane(parts[place] as StatePart));
    return (hasAny ? [anyNode, ...singleNodes] : singleNodes).flatMap((subject) =>
      fields.map(({ path }) => ({ text: [subject.name, ...path].join("."), path, places: subject.places })),
    );
  });
  const listValues = (subject: string): readonly string[] => {
    const { path, places } = knownFields.find(({ text }) => text === subject) ?? { path: [], places: [] };
    const texts = places.flatMap((place) =>
      states.map((state) => values.formatAtPath(values.getAtPath(state[place], path), []) ?? "–"),
    );
    return dedupe(texts).filter((text) => text.length <= MAX_VALUE_LENGTH);
  };
  return (text) => {
    // `before` is the text up to the last `and`, `or` or opening bracket, and `last` is the comparison being typed.
    const [, before = "", last = ""] = /^(.*(?:\s(?:and|or)\s+|\())?(.*)$/is.exec(text) ?? [];
    // If that comparison has its operator already, `subject` is its field and `prefix` is all that precedes the value.
    const [, prefix = "", subject = ""] = /^((.+?)\s*(?:!?=|\swas\s.+\snow\s|\swas\s)\s*)[^=]*$/i.exec(last) ?? [];
    const next =
      subject === "" ? knownFields.map((each) => each.text) : listValues(subject).map((value) => prefix + value);
    return next
      .filter((each) => each.includes(last) && each !== last)
      .slice(0, MAX_COMPLETIONS)
      .map((each) => before + each);
  };
}
