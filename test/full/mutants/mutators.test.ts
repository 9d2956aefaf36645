// The mutation operators keep all of the project's own files valid.
import { test } from "vitest";
import { expectValidEditsIn } from "../../e2e/mutants/valid-edits.ts";

test.each(["models", "properties", "extras", "src"])(
  "the files in %s/ stay valid with probes, and with any one edit",
  expectValidEditsIn,
);
