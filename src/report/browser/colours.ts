/**
 * Gives each role (a kind of node, such as `server`) its own colour in the trace viewer. The colour is used for the
 * bands that show a field in the columns of its nodes, and for their entry in the legend.
 */
import { dedupe } from "../../base/lists.ts";
import { roleOf } from "../../modelling/define/event.ts";
import type { RunPageData } from "../page/run-page-data.ts";

/** The hues run from yellow to magenta, which leaves red for violations. The first role is teal. */
const MIN_HUE = 70;
const HUE_RANGE = 280;
const FIRST_HUE = 190;

/** A style that sets the colour of the bands within an element. */
export type RoleColour = { readonly "--state": string };

/** Returns the colour of a role. Its lightness depends on the colour scheme. */
export function getRoleColour({ lanes }: Pick<RunPageData, "lanes">, role: string): RoleColour {
  const roles = dedupe(lanes.map(roleOf));
  const turn = (Math.max(0, roles.indexOf(role)) * HUE_RANGE) / Math.max(3, roles.length);
  const hue = MIN_HUE + ((FIRST_HUE - MIN_HUE + turn) % HUE_RANGE);
  return { "--state": `oklch(var(--lightness) 0.13 ${Math.round(hue)})` };
}
