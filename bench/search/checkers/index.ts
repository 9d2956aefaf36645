/** All checkers and yardsticks, by name. */
import type { Checker, CheckerName } from "./checker.ts";
import { rumur } from "./rumur.ts";
import { spin } from "./spin.ts";
import { diagrams, fromSource, plain, synod } from "./synod.ts";
import { node, yardstick } from "./yardsticks.ts";

export const CHECKERS: Readonly<Record<CheckerName, Checker>> = {
  synod,
  "from source": fromSource,
  diagrams,
  plain,
  spin,
  rumur,
  node,
  yardstick,
};
