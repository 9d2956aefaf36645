/**
 * The panel of the trace viewer that shows the source of the functions that the selected step ran. It marks the lines
 * that ran, and the changed lines that the text report marks.
 */

import type { ComponentChildren } from "preact";
import { dedupe } from "../../base/lists.ts";
import { toPrintable } from "../../base/printable.ts";
import {
  type ChangedLine,
  type CodeChange,
  type ExecutedCode,
  type FunctionPlace,
  formatMoment,
  type PageSource,
  type SourcePlace,
} from "../../job/result/code.ts";
import { type SelectedStepProps, useRunView } from "./run-view.tsx";

export function CodePanel({ at }: SelectedStepProps) {
  const { source, steps, explanation } = useRunView().run;
  if (source === undefined) return null;
  const { changes = [], cause } = explanation ?? {};
  // `when` is a step number, or a word for code that ran outside the steps, which is shown at the last step.
  const isShown = ({ when }: ExecutedCode) => when === at || (at === steps.length && typeof when !== "number");
  // Changes to the setup code are shown at the step that causes the failure, or else at the initial state.
  const setupChanges = at === (cause?.step ?? 0) ? changes.filter(({ when }) => when === "setup") : [];
  return (
    <>
      {setupChanges.length > 0 && <SetupChanges changes={setupChanges} />}
      {source.executed.filter(isShown).map((ran) => (
        <ExecutedCodePane key={ran.when} ran={ran} files={source.files} changes={changes} />
      ))}
    </>
  );
}

/** Shows the changed lines of the setup, such as a constant, on which the failure depends. They belong to no step. */
function SetupChanges({ changes }: { readonly changes: readonly CodeChange[] }) {
  return (
    <CodeListing title="Changes on which the failure depends">
      {changes.map(({ file, line, lines }, number) => (
        <div key={number}>
          <h3>{toPrintable(`${file}:${line}`)}</h3>
          {lines.map((each, at) => (
            <CodeLine key={at} {...each} sign={each.line === undefined ? "-" : "+"} hasRun={each.line !== undefined} />
          ))}
        </div>
      ))}
    </CodeListing>
  );
}

interface ExecutedCodeProps extends Pick<PageSource, "files"> {
  readonly ran: ExecutedCode;
  readonly changes: readonly CodeChange[];
}

const contains = (outer: FunctionPlace, { file, line }: SourcePlace) =>
  outer.file === file && outer.line <= line && line <= outer.lastLine;

function ExecutedCodePane(props: ExecutedCodeProps) {
  const { when, functions } = props.ran;
  const moment = when === "next" ? "the differing step after the run" : formatMoment(when);
  if (functions.length === 0) return <p class="nothing">None of your code ran in {moment}.</p>;
  const outermost = functions.filter(
    (one) => !functions.some((other) => other.line < one.line && contains(other, one)),
  );
  // The functions with marked lines are listed first.
  const changed = props.changes.flatMap((change) => outermost.filter((each) => contains(each, change)));
  return (
    <CodeListing title={`The lines that ${moment} ran`}>
      {dedupe([...changed, ...outermost]).map((place, at) => (
        <FunctionBody key={at} place={place} {...props} />
      ))}
    </CodeListing>
  );
}

function CodeListing({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  return (
    <div class="code">
      <h2>{title}</h2>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it has to be scrolled, also with keys */}
      <section aria-label={title} tabIndex={0}>
        {children}
      </section>
    </div>
  );
}

function FunctionBody({ place, ran, files, changes }: ExecutedCodeProps & { readonly place: FunctionPlace }) {
  const { name, file, line: first, lastLine } = place;
  const texts = files[file];
  const fileChanges = changes.filter((change) => change.file === file);
  const added = fileChanges.flatMap(({ lines }) => lines.map(({ line }) => line));
  // `lastLine` is the last line with code. Also show the lines after it that contain only closing brackets.
  let end = lastLine;
  while (/^\s*[\]})][\]});,]*$/.test(texts?.[end] ?? "")) end++;
  return (
    <div>
      <h3>
        {toPrintable(name)} <small>{toPrintable(`${file}:${first}`)}</small>
      </h3>
      {texts === undefined && <p class="nothing">This file is too large to be included.</p>}
      {texts?.slice(first - 1, end).map((text, at) => {
        const line = first + at;
        const hasRun = ran.lines[file]?.includes(line) ?? false;
        return <CodeLine key={line} line={line} text={text} sign={added.includes(line) ? "+" : " "} hasRun={hasRun} />;
      })}
    </div>
  );
}

function CodeLine({ line, text, sign, hasRun }: ChangedLine & { readonly sign: string; readonly hasRun: boolean }) {
  const shown = toPrintable(text.replaceAll("\t", "  "));
  return (
    <div class={`line${hasRun ? " ran" : ""}${sign === "+" ? " added" : ""}`}>
      <span class="gutter">
        {line} {sign}
      </span>
      <code>{hasRun ? <mark>{shown}</mark> : shown}</code>
    </div>
  );
}
