/**
 * Decides whether the code of a model may write the very field that a property reads, and not just another one with the
 * same name. tentative-warnings.ts uses this to tell a field that is meant to stay unchanged from a misread one.
 */

import { mentions } from "../../base/rewrite/source-files.ts";
import { roleOf } from "../../modelling/define/event.ts";
import type { System } from "../../modelling/define/system.ts";
import { EACH, type FieldPath } from "./field-paths.ts";
import type { ModelSource } from "./misspelt-fields.ts";

/**
 * Returns whether some handler may write the field at a path, which begins at `view`. Within a node, only top-level
 * fields count, since a name in the source says nothing about depth.
 */
export function mayBeWritten(path: FieldPath, view: unknown, system: System<unknown>, source: ModelSource): boolean {
  const field = path.at(-1) ?? "";
  const [root, role, element] = path;
  const listRolesThatMention = (name: string) =>
    system.components
      .filter(({ definition }) => definition !== undefined && mentions(printHandlers(definition), name))
      .map((component) => roleOf(component.name));
  if (root === "observed" && path.length === 2 && listRolesThatMention("record").length > 0) return true;
  if (!source.changes(field)) return false;
  if (!("nodes" in Object(view)) || root === "observed") return true;
  // The path must have the form `nodes.<role>[].<field>`.
  if (root !== "nodes" || element !== EACH || path.length !== 4) return false;
  const writers = listRolesThatMention(field);
  // If no handler names the field, a function that they call does, and that may serve any role.
  return writers.length === 0 || writers.includes(role ?? "");
}

/** Returns the source of the functions in a node's definition, apart from the one that creates its first state. */
function printHandlers(definition: unknown, depth = 0): string {
  if (typeof definition === "function") return String(definition);
  // The deepest function is the `run` of an action or a timer.
  if (typeof definition !== "object" || definition === null || depth > 2) return "";
  const parts = Object.entries(definition).filter(([key]) => depth > 0 || key !== "initial");
  return parts.map(([, part]) => printHandlers(part, depth + 1)).join("\n");
}
