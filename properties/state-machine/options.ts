/** The options of `replicatedStateMachine`, and their validation. Termination and round trips validate theirs. */
import { SynodError } from "synod";
import { requestList, type SequentialProgram } from "./sequential.ts";

export const GUARANTEES = ["agreement", "integrity", "in-order-execution", "exactly-once", "gc-safety"] as const;

export type Guarantee = (typeof GUARANTEES)[number];

export interface SafetyOptions<State = unknown, Command = never> {
  /** What the replicas execute. The default is `requestList`. */
  readonly program?: SequentialProgram<State, Command>;
  /** The number of the first slot. The default is 0. */
  readonly firstSlot?: 0 | 1;
  /**
   * Whose snapshots must cover a slot before a node may discard it. The default is `"own"`. Acceptors that are separate
   * from the learners need `"any"` or `"majority"`.
   */
  readonly snapshots?: "own" | "any" | "majority";
  /** The number of nodes that take snapshots. It is needed for `snapshots: "majority"`. */
  readonly replicas?: number;
  /**
   * Lets a node record a decision in a later step than the one in which the slot is executed. An execution or a
   * snapshot is checked then, and if no decision follows, executions are only compared with each other. A reply must
   * have its decision when a run ends, which the added property `exactly-once-at-the-end` checks.
   */
  readonly lateDecisions?: boolean;
  /** Allows reads that take no slot, which are `submitted` with `readOnly: true`. A stale one violates exactly-once. */
  readonly reads?: boolean;
  /**
   * Allows `refused` in `executed`. The outcome of a slot is then known only once a replica has executed it, so a reply
   * must not come earlier.
   */
  readonly refusals?: boolean;
  /**
   * The number of nodes that must keep each decided entry, in their log or in a snapshot, as their `stored` and
   * `truncated` facts show. Deciding an entry that fewer keep violates agreement, and dropping one so that fewer do
   * violates gc-safety. If one of the two is left out, the other takes its place. A replaced disk is a fault and not a
   * mistake of the protocol, so what it held still counts.
   */
  readonly quorum?: number;
  /** How many slots these bounds can fill. With only one, no run is required to execute two. */
  readonly slots?: number;
  /**
   * The guarantees that are not reported, such as `gc-safety` in a protocol without snapshots. A mistake that also
   * breaks another guarantee is then reported under that one. Without `integrity`, requests need not be `submitted`,
   * and the program gets the id of one that is not.
   */
  readonly without?: readonly Guarantee[];
}

/** The options with their defaults. A `quorum` of 0 means that storage is not recorded. */
export interface MachineSettings extends Required<SafetyOptions> {
  /** Whether every request is recorded as `submitted`. A model without clients says so by leaving out integrity. */
  readonly hasClients: boolean;
  /** Set if Synod's own client records `submitted` and `answered`, so that advice on those facts is of no use. */
  readonly isClientSupplied?: boolean;
  /** How many slots a correct protocol may fill before it discards one. */
  readonly slotsToDiscard?: number;
}

const DEFAULTS: Required<SafetyOptions> = {
  program: requestList,
  firstSlot: 0,
  snapshots: "own",
  replicas: 1,
  lateDecisions: false,
  reads: false,
  refusals: false,
  quorum: 0,
  slots: Number.POSITIVE_INFINITY,
  without: [],
};

const OPTION_NAMES = [...Object.keys(DEFAULTS), "termination", "roundTrips"];

const USAGE_EXAMPLE = 'replicatedStateMachine({ program: { initial, apply }, firstSlot: 1, without: ["gc-safety"] })';

/** Fills in the defaults. Throws SYN006 for an unknown option or a wrong value. */
export function resolveSettings(options: SafetyOptions, others: readonly unknown[]): MachineSettings {
  const createOptionError = (problem: string, hint = `Write it as in: ${USAGE_EXAMPLE}`) =>
    new SynodError("badDefinition", `replicatedStateMachine ${problem}`, { hint });
  if (typeof options !== "object" || options === null || Array.isArray(options) || others.length > 0)
    throw createOptionError("takes one object of options");
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  const [unknown] = given.find(([name]) => !OPTION_NAMES.includes(name)) ?? [];
  if (unknown !== undefined)
    throw createOptionError(
      `has no option ${unknown}`,
      `It has ${OPTION_NAMES.join(", ")}. Write it as in: ${USAGE_EXAMPLE}`,
    );
  const settings: Required<SafetyOptions> = { ...DEFAULTS, ...Object.fromEntries(given) };
  const { program, firstSlot, snapshots, replicas, reads, quorum, without } = settings;
  if (typeof program?.apply !== "function" || program.initial === undefined)
    throw createOptionError("needs a program with `initial` and `apply`");
  if (firstSlot !== 0 && firstSlot !== 1) throw createOptionError("needs a `firstSlot` of 0 or 1");
  if (!["own", "any", "majority"].includes(snapshots))
    throw createOptionError('needs "own", "any" or "majority" as `snapshots`');
  if (!Number.isInteger(replicas) || replicas < 1 || (snapshots === "majority" && options.replicas === undefined))
    throw createOptionError("needs the number of `replicas`", 'Write it as in: { snapshots: "majority", replicas: 3 }');
  for (const name of ["lateDecisions", "reads", "refusals"] as const)
    if (typeof settings[name] !== "boolean") throw createOptionError(`needs true or false as \`${name}\``);
  if (options.quorum !== undefined && !(Number.isInteger(quorum) && quorum > 0))
    throw createOptionError("needs a number of nodes as `quorum`", "Write it as in: { quorum: 2 }");
  if (options.slots !== undefined && !(Number.isInteger(options.slots) && options.slots > 0))
    throw createOptionError("needs a positive integer as `slots`", "Write it as in: { slots: clients * requests }");
  if (!Array.isArray(without) || !without.every((name) => GUARANTEES.includes(name)))
    throw createOptionError("needs an array of guarantees as `without`", `Choose from ${GUARANTEES.join(", ")}.`);
  if (GUARANTEES.every((name) => without.includes(name))) throw createOptionError("leaves out every guarantee");
  if (reads && without.includes("exactly-once"))
    throw createOptionError("cannot check `reads` without exactly-once", "Remove it from `without`.");
  if (quorum > 0 && without.includes("gc-safety") && without.includes("agreement"))
    throw createOptionError("needs gc-safety or agreement to check `quorum`", "Remove one of them from `without`.");
  return { ...settings, hasClients: !without.includes("integrity") };
}
