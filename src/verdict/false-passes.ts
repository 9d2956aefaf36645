/**
 * Finds the properties that a job was asked to check, but that none of its configurations has checked.
 *
 * Skipping a property is fine if another configuration checks it, or if the user's own selection leaves it out.
 * Otherwise it gives a warning, or an error if no configuration of the model could check it.
 */
import { groupBy, sortByDescending } from "../base/lists.ts";
import { createWarning } from "../base/warning.ts";
import { createDefinitionError, createUndecidedError } from "../errors.ts";
import type { JobPart } from "../modelling/define/job-part.ts";
import { describeSkipReason } from "../modelling/define/unchecked.ts";
import { type FalsePass, isExamined, type Ledger, type LedgerEntry, type SkipEntry, UNEXERCISED } from "./ledger.ts";
import { findVacuities, getTentativeWarnings, hasExercisedProperty } from "./vacuity.ts";

/**
 * Warns about the properties that the simulator has stopped checking. Another configuration cannot make up for that,
 * since its bounds differ.
 */
export function findAbandonedProperties(ledger: Ledger): FalsePass[] {
  if (ledger.outcome !== "passed" || ledger.hasSeededBug) return [];
  return ledger.records
    .filter(({ status }) => status === "abandoned")
    .map(({ name }) => {
      const sentence =
        `the simulator has given up ${name}, so most runs did not check it; ` +
        "look for a property or a handler that relies on the identity or the order of objects, and use sameValue";
      return { ledger, warning: createWarning("unconfirmed-run", [name], sentence) };
    });
}

/** Returns the false passes in the ledgers of one model. They matter only if all of those ledgers have passed. */
export function findFalsePasses(ledgers: readonly Ledger[]): FalsePass[] {
  if (ledgers.some(({ outcome }) => outcome !== "passed")) return [];
  const checks = ledgers.filter(({ method }) => method !== "replay");
  return [...findVacuities(checks), ...findUncheckedProperties(checks)];
}

/** A property that one configuration has not really checked. */
interface Omission {
  readonly ledger: Ledger;
  readonly record: SkipEntry | Extract<LedgerEntry, { readonly status: "unexercised" }>;
}

/**
 * Returns a key that identifies a property across ledgers. Properties may share a name, each with its own `where`, so
 * the key includes the position among those. A property that is turned off has no position.
 */
function getEntryKey(record: LedgerEntry): string {
  if (record.status !== "skipped") return `0 ${record.name}`;
  return `${record.reason === "turned-off" ? "off" : (record.nth ?? 0)} ${record.name}`;
}

/** Returns a false pass for each property that some configuration omits, and that no other one checks. */
function findUncheckedProperties(ledgers: readonly Ledger[]): FalsePass[] {
  // A planted bug says nothing about the protocol.
  const sound = ledgers.filter(({ hasSeededBug }) => !hasSeededBug);
  const omissions = sound.flatMap(listOmissions);
  // Each group has the omissions of one property, in all the configurations that omit it.
  return groupBy(omissions, ({ record }) => getEntryKey(record)).flatMap((group) => {
    const [mostRelevant] = sortByDescending(group, getRank);
    if (mostRelevant === undefined || sound.some((ledger) => hasChecked(ledger, mostRelevant.record))) return [];
    const isLeftOut = group.some((each) => isLeftOutByUser(each, ledgers));
    const reason = getSkipReason(mostRelevant);
    // "not-drawn" means that the property applies only to some values of the drawn parameters, and no run had them.
    // These very runs should have checked it, so it is reported whatever else the user has left out.
    // No selection exempts a job that is left with nothing that could have failed, unless it has asked for a witness.
    const mayBeLeftOut = reason === "not-selected" || (reason !== "not-drawn" && hasExercisedProperty(sound));
    if (isLeftOut && mayBeLeftOut) return [];
    const isCertain = !isLeftOut && group.every((each) => isCertainlyUnchecked(each, ledgers));
    return [createFalsePass(mostRelevant, isCertain)];
  });
}

function listOmissions(ledger: Ledger): Omission[] {
  return ledger.records.flatMap((record): Omission[] => {
    if (record.status === "skipped") return [{ ledger, record }];
    // An unexercised entry with tentative warnings is left to vacuity.ts.
    if (record.status === "unexercised" && getTentativeWarnings(record).length === 0) return [{ ledger, record }];
    return [];
  });
}

const getSkipReason = ({ record }: Omission) => (record.status === "skipped" ? record.reason : undefined);

/** If configurations skip a property for different reasons, the one with the highest rank says what to do. */
const RANKS: Partial<Record<SkipEntry["reason"], number>> = { "not-drawn": 2, "needs-search": 1, "simulate-only": -1 };
const getRank = (omission: Omission): number => RANKS[getSkipReason(omission) ?? "does-not-apply"] ?? 0;

/** Returns whether a ledger makes up for an entry that another configuration has omitted. */
function hasChecked({ records }: Ledger, wanted: LedgerEntry): boolean {
  const isSkipped = records.some((each) => each.status === "skipped" && getEntryKey(each) === getEntryKey(wanted));
  // An entry with tentative warnings counts although it was not examined, because those warnings report it.
  const counts = (each: LedgerEntry) => isExamined(each) || getTentativeWarnings(each).length > 0;
  return (
    !isSkipped &&
    records.some((each) => ["property", "witness"].includes(each.of) && each.name === wanted.name && counts(each))
  );
}

/** Returns whether it is the user's own choice that leaves a property out of the job. */
function isLeftOutByUser({ ledger: { part }, record }: Omission, ledgers: readonly Ledger[]): boolean {
  const unselected = findUnselected(part, ledgers);
  if (record.status === "unexercised") return part?.hasSettings === true || unselected.configuration;
  // The user has given the wrapped model the values with which it skips the property.
  if (record.origin === "wrapped model") return true;
  // An unselected configuration may check a property of the model's definition, but not one added to this very check.
  const isOfDefinition = record.origin === undefined;
  const isOutsideBounds = record.isBySet === true || (isOfDefinition && unselected.configuration);
  const byReason: Record<SkipEntry["reason"], boolean> = {
    "turned-off": true,
    "not-selected": true,
    "removed-by-set": true,
    "needs-search": isOfDefinition && unselected.search,
    "simulate-only": isOfDefinition && unselected.runs,
    "does-not-apply": isOutsideBounds,
    "no-progress": isOutsideBounds,
    idealised: isOutsideBounds,
    "not-drawn": false,
  };
  return byReason[record.reason];
}

/** Says whether a plain `synod check` has a configuration, a search, or random runs that these ledgers lack. */
function findUnselected(part: JobPart | undefined, ledgers: readonly Ledger[]) {
  // A model without a definition could be searched, and with other bounds, but it declares no runs.
  if (part === undefined) return { configuration: true, search: true, runs: false };
  const lacks = (name: string, method?: JobPart["method"]) =>
    !ledgers.some((each) => each.part?.configuration === name && (method === undefined || each.method === method));
  const { search, runs } = part.job;
  return {
    configuration: part.configuration === undefined || [...search, ...runs].some((name) => lacks(name)),
    search: search.some((name) => lacks(name, "search")),
    runs: runs.some((name) => lacks(name, "runs")),
  };
}

/** Returns whether the ledgers show that no other configuration could check a property. */
function isCertainlyUnchecked({ ledger, record }: Omission, ledgers: readonly Ledger[]): boolean {
  if (record.status !== "skipped" || record.reason === "needs-search") return false;
  // A copy such as `{ ...model(), properties }` has no other configurations.
  if (record.origin === "copy") return true;
  // The numbers of all the model's configurations, including those that a plain check skips.
  const { search = 0, runs = 0 } = ledger.part?.configurations ?? {};
  if (record.reason === "simulate-only" && runs === 0) return true;
  const checkedConfigurations = new Set(ledgers.flatMap(({ part }) => part?.configuration ?? []));
  return checkedConfigurations.size === search + runs && !ledgers.some((each) => hasChecked(each, record));
}

/** This ends the label, so that accepting the warning silences no other one about the property. */
const SKIPPED_LABEL = "skipped";

/** Creates the warning for an omission. If no configuration could check the property (`isCertain`), adds an error. */
function createFalsePass({ ledger, record }: Omission, isCertain: boolean): FalsePass {
  const { name } = record;
  const why = record.status === "skipped" ? describeSkipReason(record) : UNEXERCISED;
  const mayNeedFull = record.status === "skipped" && record.reason === "does-not-apply" && !record.origin;
  const sentence = `nothing has checked ${name} (${why})${mayNeedFull ? "; it may need --full" : ""}`;
  const falsePass = { ledger, warning: createWarning("unchecked-property", [name, SKIPPED_LABEL], sentence) };
  if (!isCertain || record.status !== "skipped") return falsePass;
  if (record.reason === "not-drawn")
    return { ...falsePass, error: createUndecidedError(`nothing has checked ${name}`, `${why}.`) };
  const hint = `It is skipped (${why}). ${suggestRemedy(record)}`;
  return {
    ...falsePass,
    error: createDefinitionError(`no configuration checks the property ${name}`, hint),
  };
}

function suggestRemedy({ name, reason, origin }: SkipEntry): string {
  if (origin === "copy")
    return "A property in a copy such as { ...model(), properties } has no configurations, so use withProperties.";
  if (reason === "simulate-only") return "Add a configuration with `runs`, or remove `simulateOnly`.";
  const entry = `acceptWarnings: { ${JSON.stringify(`unchecked-property: ${name}: ${SKIPPED_LABEL}`)}: "<why>" }`;
  return `Change its options, or add a configuration in which it applies. If it is only for a variant that you check with --set, return from build: ${entry}`;
}
