/** The pages that the tests of the HTML report open. */

import { expect } from "vitest";
import { renderRunPage } from "../../../src/report/page/page.ts";
import { walk } from "../../modelling/trace/walk.ts";
import type { Look, Screen } from "./browser.ts";
import { drawn, ring } from "./runs.ts";

export const goesRound = (servers: number, steps: number): string => {
  const model = ring({ servers });
  return renderRunPage(drawn(model, walk(model.system, 1, steps)));
};

export async function openRunPage(screen: Screen, html: string, look?: Look) {
  const { page, requests, complaints } = await screen.open(html, look);
  const selected = async () => Number(await page.locator("[role=option][aria-selected=true] .number").innerText());
  /** The page renders asynchronously after a key press. */
  const isAt = async (step: number) => await expect.poll(selected).toBe(step);
  const says = async (text: string) => await expect.poll(() => page.locator("output").innerText()).toBe(text);
  return { page, requests, complaints, isAt, says };
}
