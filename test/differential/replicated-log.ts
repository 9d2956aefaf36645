/**
 * Draws the parameters of the replicated log, and checks its safety and progress on random runs. The configurations
 * cover only a few combinations of them.
 */
import assert from "node:assert/strict";
import fc from "fast-check";
import { type Parameter, simulate } from "synod";
import { losesVotes, type Options, parameters, sizesOf } from "../../models/replicated-log/checking/parameters.ts";
import { replicatedLog } from "../../models/replicated-log/index.ts";

/** A case takes about two seconds. */
const RUNS = 16;

const between = (min: number, max: number) => fc.integer({ min, max });
const mostly = <T>(usual: T, others: readonly T[]) => fc.oneof(fc.constant(usual), fc.constantFrom(...others));
const valuesOf = <T extends string>({ accepts }: Parameter<T>) => accepts.split(", ") as T[];

const drawn = fc.record(
  {
    servers: mostly(3, [1, 2, 2, 4, 5]),
    clients: between(1, 3),
    requests: between(1, 4),
    outstanding: between(1, 3),
    window: fc.constantFrom(1, 2, 3, 9),
    extension: fc.constantFrom(...valuesOf(parameters.extension)),
    ownVotes: fc.constantFrom(...valuesOf(parameters.ownVotes)),
    syncs: mostly(false, [false, true]),
    unknownCommand: mostly(false, [false, true]),
    late: mostly("nothing", valuesOf(parameters.late)),
    impatient: mostly("all", valuesOf(parameters.impatient)),
    timeouts: between(0, 9),
    retries: between(0, 2),
    restarts: between(0, 2),
    losses: between(0, 3),
    duplications: between(0, 2),
    partitions: between(0, 2),
    diskLosses: between(0, 1),
    progress: fc.constantFrom("all up", "minority down"),
  },
  { noNullPrototype: true },
);

/** Whether the protocol claims to work with these parameters. */
function isSupported(set: Partial<Options>): boolean {
  const { servers, extension, impatient, late, progress, unknownCommand } = set;
  // A replacement needs an answer from every other server, and nothing survives the disk of the only member.
  const canReplace = progress === "all up" && sizesOf(set as Options).first.length > 1;
  if (losesVotes(set as Options) && !canReplace) return false;
  const isCutOff = late === "request to server 0";
  const needsServer1 = extension === "members" || impatient === "server 1" || isCutOff;
  if (servers === 1 && needsServer1) return false;
  // These need forwarding and refusals.
  return extension === "served" || !(isCutOff || unknownCommand);
}

export const logParameters: fc.Arbitrary<Partial<Options>> = fc.noBias(drawn).filter(isSupported);

export async function logHolds(set: Partial<Options>, seed: number): Promise<void> {
  const model = replicatedLog.configured("", set);
  // A few runs need not reach every witness.
  const properties = model.properties.filter(({ kind }) => kind === "always" || kind === "step");
  const result = await simulate({ ...model, properties }, { runs: RUNS, seed });
  const failure = result.failures[0]?.counterexample;
  if (failure !== undefined) assert.fail(`${failure.property}: ${failure.evidence.message}`);
  const progress = result.properties.find(({ name }) => name === "progress");
  assert.ok(progress !== undefined && progress.undecided === undefined, "progress is undecided");
  // A few runs need not reach every handler either.
  if (result.inconclusive?.kind !== "vacuous") assert.equal(result.inconclusive, undefined);
}
