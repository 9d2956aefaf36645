// The fast and the reduced search agree with the naive explorer on every small configuration of every model.
import { models } from "../../../models/index.ts";
import { testSmallConfigurations } from "../../e2e/models/small-models.ts";

const sizes = { configurations: Number.POSITIVE_INFINITY, small: 5_000, naive: 5_000, reduced: 5_000 };

for (const model of models) await testSmallConfigurations(model, sizes);
