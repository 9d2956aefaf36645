// A defect never passes unless its property is named as skipped, and a correct model always passes.
import { testVerdicts } from "./routes.ts";
import { sampleOf } from "./table.ts";

testVerdicts(sampleOf(1));
