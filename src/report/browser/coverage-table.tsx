/** The coverage table for the passing configurations of a model, with a row per kind of step and a column per phase. */

import { pluralise } from "../../base/numbers.ts";
import type { CoveredPhases } from "../page/check-page-data.ts";
import { ScrollTable } from "./scroll-table.tsx";
import { ShortText } from "./value.tsx";

/** A row has a letter per phase: taken (x), missed (m), or not applicable (-), which leaves the cell empty. */
const MARKS: Readonly<Record<string, string>> = { x: "✓", m: "–" };

interface CoverageTableProps {
  readonly model: string;
  readonly covered: CoveredPhases;
}

export function CoverageTable({ model, covered: { phases, rows, never } }: CoverageTableProps) {
  const parts = [
    rows.length > 0 && `${rows.length} kinds of step in ${pluralise(phases.length, "phase")}`,
    never.length > 0 && `${pluralise(never.length, "action")} never enabled`,
  ];
  return (
    <details class="coverage">
      <summary>Coverage of passing configurations: {parts.filter(Boolean).join(" · ")}</summary>
      {never.length > 0 && (
        <p>
          Never enabled: <ShortText text={never.join(", ")} limit={2000} />
        </p>
      )}
      {rows.length > 0 && (
        <>
          <ScrollTable label={`Steps of ${model} by phase`} columns={phases}>
            {rows.map(({ sort, marks }) => (
              <tr key={sort}>
                <th scope="row">
                  <ShortText text={sort} limit={60} />
                </th>
                {[...marks].map((mark, at) => (
                  <td key={phases[at]}>{MARKS[mark]}</td>
                ))}
              </tr>
            ))}
          </ScrollTable>
          <p>
            <small>✓ had an effect in this phase · – had an effect in other phases only</small>
          </p>
        </>
      )}
    </details>
  );
}
