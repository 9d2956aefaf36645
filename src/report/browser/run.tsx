/**
 * The trace viewer, which is the HTML page of one run. It shows the violation at the top, the steps with a sequence
 * diagram on the left, and the state after the selected step on the right. `synod explore` embeds it too.
 *
 * Each node has a lane (a column) in the diagram, in which coloured bands show the values of one chosen field.
 */

import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { roleOf } from "../../modelling/define/event.ts";
import { describeOutages, type MessageFlight, type RunPageData } from "../page/run-page-data.ts";
import { PageValuePool } from "../page/value-pool.ts";
import { AbstractSteps } from "./abstract-steps.tsx";
import { type Completer, createCompleter } from "./autocomplete.ts";
import { type BandFields, chooseDefaultFields, computeBands } from "./bands.ts";
import { CausePanel } from "./cause.tsx";
import { CodePanel } from "./code.tsx";
import { getRoleColour } from "./colours.ts";
import { searchRun } from "./find.ts";
import { RunHeader } from "./head.tsx";
import { listViolatedProperties } from "./landmarks.ts";
import { Minimap } from "./minimap.tsx";
import { PropertyPanel, type PropertyPanelProps, StepLink } from "./property-panel.tsx";
import { SearchBox } from "./search-box.tsx";
import { StatePanel } from "./state.tsx";
import { StepList } from "./steps.tsx";
import { type EventSymbol, Legend } from "./symbols.tsx";
import { ObserverTable } from "./tables.tsx";
import { readStepFromUrl, writeToUrl } from "./url-fragment.ts";
import { Text } from "./value.tsx";

interface RunPageProps {
  readonly run: RunPageData;
  /** The fields that the lanes show initially. */
  readonly shown?: BandFields;
  /** Called when the user chooses other fields for the lanes. */
  readonly onShow?: (chosen: BandFields) => void;
  /** Renders additional content for the selected step. */
  readonly beside?: (selected: number, complete: Completer) => ComponentChildren;
}

export function RunPage({ run, beside, shown, onShow }: RunPageProps) {
  const last = run.steps.length;
  const { cause, breaks = [] } = run.explanation ?? {};
  // A failure opens at the step that causes it, or else at its first violation. An explored run opens at its end.
  const isExplored = beside !== undefined;
  const openingStep = isExplored ? undefined : (cause ?? breaks[0])?.step;
  const [selected, setSelected] = useState(() => readStepFromUrl(last) ?? openingStep ?? last);
  const [query, setQuery] = useState("");
  const search = useRef<HTMLInputElement>(null);
  const values = useMemo(() => new PageValuePool(run.pool), [run]);
  const complete = useMemo(() => createCompleter(run, values), [run, values]);
  const [chosen, setChosen] = useState<BandFields>(() => ({ ...chooseDefaultFields(run, values), ...shown }));
  const choose = (next: BandFields) => {
    setChosen(next);
    onShow?.(next);
  };
  const bands = useMemo(() => computeBands(run, values, chosen), [run, values, chosen]);
  const found = useMemo(() => searchRun(run, values, query), [run, values, query]);
  const foundRows = useMemo(() => new Set(found.rows), [found]);
  // Key presses can arrive faster than the page renders, so they read the selection from here, not from `selected`.
  const latest = useRef(selected);
  const select = (row: number) => {
    const next = Math.max(0, Math.min(last, row));
    latest.current = next;
    setSelected(next);
    writeToUrl("step", String(next));
  };
  useKeys({ latest, select, last, loop: run.loop, search });
  useEffect(() => {
    const followUrl = () => {
      latest.current = readStepFromUrl(last) ?? latest.current;
      setSelected(latest.current);
    };
    addEventListener("hashchange", followUrl);
    return () => removeEventListener("hashchange", followUrl);
  }, [last]);
  // Preact skips unchanged elements, so memoise the ones that are constant for the whole run.
  const head = useMemo(() => <RunHeader run={run} select={select} />, [run]);
  const legend = useMemo(() => renderLegend(run, chosen), [run, chosen]);
  return (
    <>
      {head}
      <main class={run.timers.length > 0 ? "with-timers" : undefined}>
        <section class="left" aria-label="The run">
          <SearchBox
            input={search}
            complete={complete}
            text={query}
            setQuery={setQuery}
            found={found}
            selected={selected}
            select={select}
          />
          <Minimap run={run} bands={bands} selected={selected} select={select} />
          <StepList run={run} selected={selected} select={select} found={foundRows} bands={bands} />
          {legend}
        </section>
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it has to be scrolled, also with keys */}
        <section class="right" aria-label="The state" tabIndex={0}>
          <SelectedStep run={run} at={selected} select={select} />
          {cause?.step === selected && <CausePanel {...cause} />}
          <CodePanel run={run} at={selected} />
          {selected === last && <Afterwards sections={run.afterwards} />}
          {selected === last && run.abstractSteps && <AbstractSteps {...run.abstractSteps} />}
          {beside?.(selected, complete)}
          {run.tables.map((tables) => (
            <ObserverTable key={tables.name} tables={tables} at={selected} select={select} />
          ))}
          <StatePanel run={run} values={values} at={selected} chosen={chosen} choose={choose} />
          <PropertyPanel run={run} at={selected} select={select} />
        </section>
      </main>
    </>
  );
}

function renderLegend(run: RunPageData, chosen: BandFields) {
  const { steps, flights, verdict, loop, lanes, requestLanes } = run;
  const signs = new Set<EventSymbol>(steps.map(({ kind }) => kind));
  if (["violated", "threw"].includes(verdict) && loop === undefined) signs.add("violation");
  if (flights.some(({ isDropped }) => isDropped)) signs.add("lose");
  // The number of the first step that the failure message refers to, or 0 if there is none.
  const cause = steps.findIndex(({ isCause }) => isCause) + 1;
  const hasViolations = listViolatedProperties(run).length > 0;
  const roles = [...new Set(lanes.map(roleOf))].filter((role) => chosen[role] !== undefined);
  const fields = roles.map((role) => ({
    name: `shaded by ${[role, ...(chosen[role] ?? [])].join(".")}`,
    colour: getRoleColour(run, role),
  }));
  const requests = requestLanes.map(({ lane, about }) => `${lanes[lane]} = ${about}`);
  return (
    <Legend
      fields={fields}
      requests={requests}
      signs={signs}
      timers={run.timers}
      hasInFlight={flights.some(isStillInFlight)}
      hasViolations={hasViolations}
      cause={cause}
    />
  );
}

function isStillInFlight({ isReceived, goneIn }: MessageFlight): boolean {
  return !isReceived && goneIn === undefined;
}

/** Shows what happens after the last step, such as a fault-free run that misses its goal. */
function Afterwards({ sections }: { readonly sections: RunPageData["afterwards"] }) {
  if (sections.length === 0) return null;
  return (
    <section class="afterwards" aria-labelledby="afterwards">
      <h2 id="afterwards">Afterwards</h2>
      {sections.map(({ title, lines }) => (
        <div key={title}>
          <p>
            <Text text={title} limit={400} />
          </p>
          {lines.length > 0 && (
            <ul>
              {lines.map((line, at) => (
                <li key={at}>
                  <Text text={line} limit={1000} />
                </li>
              ))}
            </ul>
          )}
        </div>
      ))}
    </section>
  );
}

/** Describes the selected step. */
function SelectedStep({ run, at, select }: PropertyPanelProps) {
  const { steps, start } = run;
  const step = steps[at - 1];
  const { sentIn = 0 } = run.flights[step?.flight ?? -1] ?? {};
  const time = step?.time === undefined ? "" : `, at time ${step.time}`;
  const origin = [step?.request && `in ${step.request}`, step?.source && `at ${step.source}`].filter(Boolean).join(" ");
  return (
    <div class="now" aria-live="polite">
      <h2>{at === 0 ? "Before the first step" : `After step ${at} of ${steps.length}${time}`}</h2>
      {step === undefined ? (
        <p>{start === undefined ? "the initial state" : <Text text={start} />}</p>
      ) : (
        <p>
          <Text text={step.who} />{" "}
          <b>
            <Text text={step.what} />
          </b>{" "}
          <Text text={step.details} limit={400} />{" "}
          {sentIn > 0 && sentIn < at && (
            <small>
              <StepLink step={sentIn} select={select}>
                sent in step {sentIn}
              </StepLink>
            </small>
          )}
          {origin !== "" && (
            <small class="origin">
              <Text text={origin} limit={200} />
            </small>
          )}
          {step.internal !== undefined && step.internal.length > 0 && (
            <small class="internal">
              <Text text={step.internal.join("; ")} limit={400} />
            </small>
          )}
          {step.recorded.length > 0 && (
            <small class="recorded">
              <Text text={step.recorded.join("; ")} limit={400} />
            </small>
          )}
          {step.throws !== undefined && (
            <span class="throws">
              throws: <Text text={step.throws} limit={400} />
            </span>
          )}
        </p>
      )}
      {describeOutages(run, at).map((text) => (
        <p key={text} class="outage">
          <Text text={text} limit={400} />
        </p>
      ))}
    </div>
  );
}

interface KeyboardOptions {
  readonly latest: { readonly current: number };
  readonly select: (row: number) => void;
  readonly last: number;
  readonly loop: number | undefined;
  readonly search: { readonly current: HTMLInputElement | null };
}

/** The number of rows that Page Up and Page Down move by. */
const PAGE_ROWS = 10;

function useKeys({ latest, select, last, loop, search }: KeyboardOptions): void {
  // Attach the listener before the first paint so that no key press is missed.
  useLayoutEffect(() => {
    const handleKey = (event: KeyboardEvent) => {
      if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event.target)) return;
      if (event.key.length > 1 && isScrollable(event.target)) return;
      if (event.key === "/") search.current?.focus();
      else {
        const row = findRowForKey(event.key, { selected: latest.current, last, loop });
        if (row === undefined) return;
        select(row);
      }
      event.preventDefault();
    };
    addEventListener("keydown", handleKey);
    return () => removeEventListener("keydown", handleKey);
  });
}

function isTyping(target: EventTarget | null): boolean {
  return target instanceof HTMLInputElement;
}

/** Returns whether an element is a panel that the arrow keys must scroll while it has the focus. */
function isScrollable(target: EventTarget | null): boolean {
  return target instanceof Element && target.matches(".right, .source") && target.scrollHeight > target.clientHeight;
}

interface RowCursor extends Pick<KeyboardOptions, "last" | "loop"> {
  readonly selected: number;
}

function findRowForKey(key: string, { selected, last, loop }: RowCursor): number | undefined {
  switch (key) {
    case "ArrowDown":
    case "j":
      // In an infinite run, the last step is followed by the first step of the loop.
      return selected === last && loop !== undefined ? loop + 1 : selected + 1;
    case "ArrowUp":
    case "k":
      return selected - 1;
    case "PageDown":
      return selected + PAGE_ROWS;
    case "PageUp":
      return selected - PAGE_ROWS;
    case "Home":
      return 0;
    case "End":
      return last;
    default:
      return undefined;
  }
}
