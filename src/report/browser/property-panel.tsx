/**
 * The property panel of the trace viewer. It lists the violated properties in order, with their messages in the
 * selected state. Properties that hold throughout the run, and `sometimes` conditions, are collapsed into one line.
 *
 * The `marks` of a property have one letter per state: (h)olds, (v)iolated, (t)hrew, (r)eached, not reached (y)et, or
 * not ev(a)luated.
 */

import { exclude } from "../../base/lists.ts";
import { findFirstViolation, isUnchecked, type PageEvaluation } from "../page/run-page-data.ts";
import { listViolatedProperties } from "./landmarks.ts";
import { type SelectedStepProps, StepLink, useRunView } from "./run-view.tsx";
import { BoldText, ShortText, Text } from "./value.tsx";

export function PropertyPanel({ at }: SelectedStepProps) {
  const { run } = useRunView();
  const { judgements } = run;
  if (judgements.length === 0) return null;
  const checked = judgements.filter(({ kind }) => kind !== "sometimes");
  const violated = listViolatedProperties(run);
  const unviolated = exclude(checked, violated);
  const holding = unviolated.filter((each) => !isUnchecked(each));
  // Whether some property was evaluated in only a part of the states, so that "in every state" would claim too much.
  const isSampled = holding.some(({ marks }) => marks.includes("a"));
  const witnesses = judgements.filter(({ kind }) => kind === "sometimes");
  const reachedCount = witnesses.filter(({ marks }) => marks.includes("r")).length;
  const more = violated.length > 0 ? "more " : "";
  const verb = holding.length === 1 ? "holds" : "hold";
  const summary = [
    holding.length > 0 && `${holding.length} ${more}${verb} in every state${isSampled ? " that was checked" : ""}`,
    holding.length < unviolated.length && `${unviolated.length - holding.length} not checked`,
    witnesses.length > 0 && `${reachedCount} of ${witnesses.length} "sometimes" conditions happened`,
  ];
  return (
    <section aria-labelledby="rules">
      <h2 id="rules">Properties in this run</h2>
      <ol class="rules">
        {violated.map((each) => (
          <ViolatedProperty key={each.name} {...each} at={at} />
        ))}
      </ol>
      {unviolated.length + witnesses.length > 0 && (
        <details>
          <summary>{summary.filter(Boolean).join(" · ")}</summary>
          <ul class="others">
            {unviolated.map(({ name, kind, about, marks }) => (
              <li key={name}>
                {marks.includes("a") ? "?" : "✓"} <BoldText text={name} />{" "}
                {marks.includes("a") ? describeUnchecked(kind, marks) : <Text text={about} />}
              </li>
            ))}
            {witnesses.map(({ name, marks }) => {
              const step = marks.indexOf("r");
              return (
                <li key={name}>
                  {step < 0 ? "◇" : "◆"} <BoldText text={name} />{" "}
                  {step < 0 ? "did not happen" : <StepLink step={step}>happened in step {step}</StepLink>}
                </li>
              );
            })}
          </ul>
        </details>
      )}
    </section>
  );
}

function describeUnchecked(kind: PageEvaluation["kind"], marks: string): string {
  const checked = marks.replaceAll("a", "").length;
  if (checked === 0 && kind !== "always") return "cannot be checked on a single run";
  return `was checked in ${checked} of ${marks.length} states`;
}

function ViolatedProperty({ name, about, marks, findings, at }: PageEvaluation & SelectedStepProps) {
  const isSubject = name === useRunView().run.property;
  const first = findFirstViolation(marks);
  const mark = marks[at];
  const isViolated = mark === "v" || mark === "t";
  const finding = findings.findLast(({ step }) => step <= at);
  // Before its first violation, a property is shown as "will be violated", and never as passing.
  const isAhead = at < first;
  const violatedVerb = isAhead ? "will be violated" : "violated";
  const verb = marks[first] === "t" ? "throws" : violatedVerb;
  const since = first === 0 ? "from the start" : `in step ${first}`;
  const holdsAgain = !isAhead && mark === "h";
  return (
    <li class={isAhead ? "" : "broken"}>
      <span class="mark" aria-hidden="true">
        {isAhead ? "○" : "✗"}
      </span>
      <span class={isSubject ? "subject" : ""}>
        <ShortText text={name} />
      </span>
      <StepLink step={first}>{`${verb} ${since}${holdsAgain ? ", holds again" : ""}`}</StepLink>
      <p>
        {isViolated && finding !== undefined ? (
          <Text text={finding.message} limit={400} />
        ) : (
          <small>
            <ShortText text={about} limit={400} />
          </small>
        )}
      </p>
    </li>
  );
}
