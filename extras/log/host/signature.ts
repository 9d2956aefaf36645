/**
 * A process that does not know the identity of its system yet, such as a new client, has only its code to go by. A
 * signature summarises that code, so that another version of an application can be told from another application.
 */
import { sameValue } from "../../internal.ts";

export interface Signature {
  /** The name that the application has given the system. */
  readonly name?: string | undefined;
  /** A digest of the initial state. */
  readonly initial?: string | undefined;
  /** A digest of the source text of each command. */
  readonly commands: Readonly<Record<string, string>>;
}

/** The number of versions that a node remembers. */
const MAX_VERSIONS = 20;

/** Returns the signatures of the versions that a node has run, once it starts with another. */
export const addSignature = (earlier: readonly Signature[], latest: Signature): readonly Signature[] =>
  [...earlier.filter((each) => !sameValue(each, latest)), latest].slice(-MAX_VERSIONS);

const findName = (versions: readonly Signature[]) => versions.findLast(({ name }) => name !== undefined)?.name;

/** Describes the system of which a node has run these versions, if its name is not the application's. */
export function findOtherName({ name }: Signature, versions: readonly Signature[]): string | undefined {
  const theirs = findName(versions);
  if (name === undefined || theirs === undefined || name === theirs) return undefined;
  return `the log ${JSON.stringify(theirs)}, not to ${JSON.stringify(name)}`;
}

/** Describes the system of which a node has run these versions, unless it may be the application's. */
export function findMismatch(own: Signature, versions: readonly Signature[]): string | undefined {
  if (own.name !== undefined && findName(versions) !== undefined) return findOtherName(own, versions);
  if (versions.length === 0 || versions.some((each) => areVersions(own, each) || areVersions(each, own)))
    return undefined;
  return "a log with other commands or another initial state";
}

/**
 * Returns whether one signature may result from adding commands to the other. A new version may change the initial
 * state, and a bundler may change the source text, but if both differ, nothing suggests that they are related.
 */
function areVersions(smaller: Signature, larger: Signature): boolean {
  const names = Object.keys(smaller.commands);
  if (!names.every((name) => Object.hasOwn(larger.commands, name))) return false;
  return smaller.initial === larger.initial || names.every((name) => smaller.commands[name] === larger.commands[name]);
}
