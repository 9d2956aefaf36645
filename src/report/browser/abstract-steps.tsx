/**
 * The panel of the trace viewer for a violated refinement, which requires each step of the model to match an abstract
 * step of a specification. It lists the abstract steps that were allowed in place of the violating step.
 */

import type { PossibleAbstractSteps } from "../page/run-page-data.ts";
import { Paragraph } from "./value.tsx";

/** The number of steps that are visible at first. */
const INITIALLY_VISIBLE = 5;

export function AbstractSteps({ listed, count }: PossibleAbstractSteps) {
  const unlisted = count - listed.length;
  return (
    <section class="possible" aria-labelledby="possible">
      <h2 id="possible">Possible abstract steps{count > 1 && ", closest first"}</h2>
      {count === 0 ? (
        <p>The specification allows no change in the state before this step.</p>
      ) : (
        renderList(0, INITIALLY_VISIBLE)
      )}
      {count > INITIALLY_VISIBLE && (
        <details>
          <summary>{count - INITIALLY_VISIBLE} more</summary>
          {renderList(INITIALLY_VISIBLE)}
          {unlisted > 0 && <p>{unlisted} not listed</p>}
        </details>
      )}
    </section>
  );

  function renderList(start: number, end?: number) {
    return (
      <ul>
        {listed.slice(start, end).map((step, at) => (
          <Paragraph key={at} tag="li" text={step} limit={300} />
        ))}
      </ul>
    );
  }
}
