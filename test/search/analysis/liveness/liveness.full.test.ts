// A long series of the comparison with the naive algorithm for liveness.
import { test } from "vitest";
import { compareRandomGraphs, lastingGraph } from "./random-graphs.ts";

test("verdicts and loop lengths match the naive algorithm on 300 random graphs", () => compareRandomGraphs(300));

test("so do those of eventuallyAlways", () => compareRandomGraphs(300, lastingGraph));
