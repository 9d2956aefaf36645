// Further samples of the table of verdicts.
import { describe } from "vitest";
import { testVerdicts } from "../../e2e/verdicts/routes.ts";
import { sampleOf } from "../../e2e/verdicts/table.ts";

describe.for([2, 3, 4, 5])("sample %i", (seed) => testVerdicts(sampleOf(seed)));
