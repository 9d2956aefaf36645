/**
 * Runs the slowest test files of each project first, so that no worker is left running one alone at the end. Vitest
 * normally orders files by the timings of its last run, but a fresh checkout has none.
 */
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { nameOf, readDurations } from "./durations.ts";

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const durations = readDurations();
    const secondsOf = ({ moduleId }: TestSpecification) => durations[nameOf(moduleId)] ?? 0;
    // A worker is reused only for consecutive files of one project.
    const placeOf = ({ project }: TestSpecification) => this.ctx.projects.indexOf(project);
    return files.toSorted((a, b) => placeOf(a) - placeOf(b) || secondsOf(b) - secondsOf(a));
  }
}
