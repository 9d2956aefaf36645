/**
 * The switches of the heuristics that steer random runs. docs/decisions/0023-guided-runs.md explains each of them. They
 * exist so that the benchmark can measure what each one contributes, and are no part of the public interface.
 */
import { SynodError } from "../../errors.ts";

const ALL_HEURISTICS = {
  // Guided runs.
  corpus: true,
  waits: true,
  sweeps: true,
  forgottenStates: true,
  lateDuplicates: true,
  // The runs of the simulator.
  simulator: true,
};

export type Heuristics = Readonly<typeof ALL_HEURISTICS>;

/**
 * Returns all heuristics except those in a comma-separated list. The default list is in the environment, which reaches
 * every command and thread. Throws SYN004 for an unknown name.
 */
export function selectHeuristicsExcept(list = process.env.SYNOD_WITHOUT_HEURISTICS): Heuristics {
  if (!list) return ALL_HEURISTICS;
  const names = list.split(",");
  const unknown = names.find((name) => !Object.hasOwn(ALL_HEURISTICS, name));
  if (unknown === undefined) return { ...ALL_HEURISTICS, ...Object.fromEntries(names.map((name) => [name, false])) };
  throw new SynodError("badParameter", `there is no heuristic ${JSON.stringify(unknown)}`, {
    hint: `SYNOD_WITHOUT_HEURISTICS may list ${Object.keys(ALL_HEURISTICS).join(", ")}.`,
  });
}
