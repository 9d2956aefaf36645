/**
 * Finds the steps during which nodes are paused and links are cut, so that the page can draw them. A node is identified
 * by its index in `lanes`, which names the columns of the page's diagram.
 */
import { listCutLinks } from "../../modelling/define/event.ts";
import { isOfLastingFault } from "../../modelling/define/event-kinds.ts";
import type { RunPath } from "../../modelling/trace/interpret.ts";
import type { LinkCutPeriod, PausePeriod, RunPageData, StepPeriod } from "./run-page-data.ts";

export function collectOutages(
  { steps }: Pick<RunPath, "steps">,
  lanes: readonly string[],
): Pick<RunPageData, "pauses" | "cuts"> {
  let pauses: PausePeriod[] = [];
  let cuts: LinkCutPeriod[] = [];
  for (const [index, { event }] of steps.entries()) {
    if (!isOfLastingFault(event)) continue;
    const step = index + 1;
    const endOutage = <Some extends StepPeriod>(outage: Some): Some => ({ ...outage, until: outage.until ?? step });
    switch (event.kind) {
      case "pause":
        pauses.push({ lane: lanes.indexOf(event.node), since: step });
        break;
      case "resume":
        pauses = pauses.map((each) => (lanes[each.lane] === event.node ? endOutage(each) : each));
        break;
      case "partition":
        for (const link of listCutLinks(event)) {
          const [from, to] = link.map((node) => lanes.indexOf(node)) as [number, number];
          const isCut = cuts.some((cut) => cut.from === from && cut.to === to && cut.until === undefined);
          if (!isCut) cuts.push({ from, to, since: step });
        }
        break;
      case "heal":
        cuts = cuts.map(endOutage);
        break;
      default:
        event satisfies never;
    }
  }
  return { pauses, cuts };
}
