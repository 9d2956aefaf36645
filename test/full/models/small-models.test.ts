// The fast and the reduced search agree with the naive explorer on every small configuration of every model.
import type { Model } from "synod";
import { models } from "../../../models/index.ts";
import { testSmallConfigurations } from "../../e2e/models/small-models.ts";

const sizes = { configurations: Number.POSITIVE_INFINITY, small: 5_000, reduced: 5_000 };

// Multi-Paxos has dozens of similar configurations, and states on which the naive explorer is slowest.
const naiveLimitFor = ({ modelName }: Model) => (modelName === "multi-paxos" ? 1_000 : 5_000);

for (const model of models) await testSmallConfigurations(model, { ...sizes, naive: naiveLimitFor(model) });
