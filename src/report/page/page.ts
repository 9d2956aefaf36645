/**
 * Builds self-contained HTML files by embedding data in the page template that ships with Synod. They load no other
 * resources.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PACKAGE } from "../../base/site.ts";
import type { Exploration } from "./exploring.ts";
import type { Picture } from "./picture.ts";
import { type Drawn, RESTRICTED, type Survey } from "./survey.ts";

export const pageOf = (run: Picture): string => pageText(`${run.property} – ${run.model}`, { run });

export function surveyPage(check: Survey): string {
  const isPartial = check.verdict === "held" && check.configurations.some(({ status }) => status === "partial");
  return pageText(`Synod: ${check.verdict}${isPartial ? `, partly ${RESTRICTED}` : ""}`, { check });
}

export const explorePage = (of: Exploration): string => pageText(`${of.model} – Synod`, { exploration: of });

/** Fills in the template. Text from the model is escaped so that it cannot close the title or script element. */
function pageText(title: string, data: Drawn): string {
  const [start = "", middle = "", end = ""] = readFileSync(join(PACKAGE, "dist/page.html"), "utf8").split(
    /<!--(?:title|data)-->/,
  );
  const safeTitle = title.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
  const safeData = JSON.stringify(data).replaceAll("<", "\\u003c");
  const island = `<script type="application/json" id="data">${safeData}</script>`;
  return `${start}<title>${safeTitle}</title>${middle}${island}${end}`;
}
