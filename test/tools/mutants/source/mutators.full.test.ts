// The mutation operators keep real files valid. src/check/ adds syntax that models rarely use, such as classes.
import { test } from "vitest";
import { expectValidEditsIn } from "./valid-edits.ts";

test.each(["models", "properties", "src/check"])(
  "the files in %s/ stay valid with probes, and with any one edit",
  expectValidEditsIn,
);
