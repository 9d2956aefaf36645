/**
 * The configurations of the replicated log. Each one that is not `simulateOnly` is a bounded state space that is
 * searched exhaustively, so its verdict is conclusive, but only for that space. `about` describes what it covers.
 */

import { drawnConfiguration } from "./drawn.ts";
import { extensionsConfigurations } from "./extensions.ts";
import { factsConfigurations } from "./facts.ts";
import { largeConfigurations } from "./large.ts";
import { lectureConfigurations } from "./lecture.ts";
import { seededConfigurations } from "./seeded.ts";
import { servedConfigurations } from "./served.ts";

export const configurations = [
  ...lectureConfigurations,
  ...extensionsConfigurations,
  ...servedConfigurations,
  ...factsConfigurations,
  ...largeConfigurations,
  drawnConfiguration,
  ...seededConfigurations,
];
