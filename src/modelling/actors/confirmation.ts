/**
 * Builds `System.confirmation`, which checks a run against the real objects of a system's object nodes.
 *
 * An object node (`defineObjectNode`) wraps an object such as a library's document, and its state is only a view of
 * that object. To confirm a run is to give each such node its events again, on a new object. The node throws unless the
 * object behaves as the engines computed from the views (../objects/view-table.ts).
 */

import { dedupe } from "../../base/lists.ts";
import { COMPLETE_VIEW, CONFIRM, FAKES, type NodeConfirmation, type SystemScope } from "../define/host.ts";
import type { System } from "../define/system.ts";
import type { ActorNode } from "./actors.ts";

const getConfirmHook = ({ definition }: ActorNode): NodeConfirmation | undefined => Reflect.get(definition, CONFIRM);

export const isObjectNode = (node: ActorNode): boolean => getConfirmHook(node) !== undefined;

const listRoles = (nodes: readonly ActorNode[]) => dedupe(nodes.map(({ role }) => role));

/** Returns the `confirmation` field of a system, or no field if the system has no object nodes. */
export function createConfirmation(
  nodes: readonly ActorNode[],
  scope: SystemScope,
): Pick<System<unknown>, "confirmation"> {
  const objectNodes = nodes.filter(isObjectNode);
  if (objectNodes.length === 0) return {};
  const listRolesFaking = (fake: string) =>
    listRoles(objectNodes.filter(({ definition }) => Reflect.get(definition, FAKES)?.includes(fake)));
  return {
    confirmation: {
      scope,
      roles: listRoles(objectNodes),
      assumedViews: listRoles(objectNodes.filter(({ definition }) => !Reflect.get(definition, COMPLETE_VIEW))),
      faked: { clock: listRolesFaking("clock"), random: listRolesFaking("random") },
      confirm(start, all, extent = "run") {
        for (const node of objectNodes) {
          const { address } = node.identity;
          const events = all.filter((event) => "node" in event && event.node === address);
          getConfirmHook(node)?.({ scope, address, state: start[node.local], events, extent });
        }
      },
    },
  };
}
