/** The progress that a task reports, in whichever thread it runs. */
import type { Progressing } from "../analysis/result.ts";
import type { SimulationProgress } from "../simulate/simulate.ts";

export type Covered = Progressing | SimulationProgress;
export type OnProgress = (covered: Covered, seconds: number) => void;
