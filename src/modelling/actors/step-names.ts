/**
 * Names the steps of nodes, as in `server: vote`. A search counts steps under these names, and requires that each is
 * enabled at least once.
 */
import type { ActorNode } from "./actors.ts";

/** The kinds of steps that a node can define. If names collide, the earlier kind keeps the unqualified name. */
export const STEP_KINDS = [
  ["message", "on"],
  ["timer", "timers"],
  ["action", "actions"],
] as const;
type NodeStepKind = (typeof STEP_KINDS)[number][0] | "fault";

/** Returns the name under which a step is counted. */
export type StepNamer = (role: string, kind: NodeStepKind, name: string) => string;

/**
 * Returns a function that names steps, as in `server: vote`. If steps of different kinds in one role share a name, all
 * but the first get their kind as a suffix so that they are counted separately.
 */
export function createStepNamer(nodes: readonly Pick<ActorNode, "role" | "definition">[]): StepNamer {
  const takenBy = new Map<string, NodeStepKind>();
  for (const [kind, field] of STEP_KINDS)
    for (const { role, definition } of nodes)
      for (const name of Object.keys(definition[field] ?? {})) takenBy.getOrInsert(`${role}: ${name}`, kind);
  return (role, kind, name) => {
    const plain = `${role}: ${name}`;
    return (takenBy.get(plain) ?? kind) === kind ? plain : `${plain} (${kind})`;
  };
}
