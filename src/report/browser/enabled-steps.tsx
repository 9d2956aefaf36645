/**
 * The lists from which the user of `synod explore` picks an initial state or the next step. Each enabled step is
 * labelled with the worst outcome that the server's lookahead (a search from that state) has found behind it.
 */

import {
  type ChoiceLabel,
  describeLookahead,
  type EnabledChoice,
  type ExploredState,
  labelChoice,
} from "../page/exploring.ts";
import { BoldText, Paragraph, ShortText } from "./value.tsx";
import { useWindowEvent } from "./window-event.ts";

interface EnabledStepsProps {
  readonly state: ExploredState;
  /** The choice that the run takes in this state, or undefined at the end of the run. */
  readonly taken: number | undefined;
  readonly choose: (choice: number) => void;
}

export function EnabledSteps({ state: { choices, outlook }, taken, choose }: EnabledStepsProps) {
  useWindowEvent("keydown", ({ key, target, ctrlKey, metaKey, altKey }) => {
    if (ctrlKey || metaKey || altKey || target instanceof HTMLInputElement || !/^[1-9]$/.test(key)) return;
    if (Number(key) <= choices.length) choose(Number(key) - 1);
  });
  if (outlook === undefined) return <p class="nothing">The exception has ended this run.</p>;
  return (
    <>
      <h2>Enabled steps</h2>
      {choices.length === 0 && <p class="nothing">None. This is a terminal state.</p>}
      <ol class="choices">
        {choices.map((choice, at) => (
          <li key={at}>
            <button type="button" class={at === taken ? "taken" : ""} onClick={() => choose(at)}>
              <span class="number">{at < 9 ? at + 1 : ""}</span>
              <span class="words">
                {choice.who !== "" && <ShortText text={choice.who} limit={80} />}{" "}
                <BoldText text={choice.what} limit={60} />{" "}
                <small>
                  <ShortText text={formatDetails(choice)} limit={choice.kind === "restart" ? 300 : 120} />
                </small>
              </span>
              {choice.throws === undefined ? (
                <ChoiceBadge label={labelChoice(choice.outlook, outlook)} />
              ) : (
                <span class="prospect bad">
                  throws: <ShortText text={choice.throws} limit={200} />
                </span>
              )}
            </button>
          </li>
        ))}
      </ol>
      <Paragraph class="extent" text={describeLookahead(outlook)} limit={600} />
    </>
  );
}

/** Returns the details of a step. A crash also gets its changes, which may be all that sets it apart from another. */
function formatDetails({ kind, details, changes }: EnabledChoice): string {
  if (details !== "" && kind !== "restart") return details;
  return [details, ...changes].filter((text) => text !== "").join("; ");
}

export function InitialStates({
  starts,
  taken,
  choose,
}: Omit<EnabledStepsProps, "state"> & { readonly starts: readonly string[] }) {
  return (
    <>
      <h2>Initial states</h2>
      <ol class="choices">
        {starts.map((text, at) => (
          <li key={at}>
            <button type="button" class={at === taken ? "taken" : ""} onClick={() => choose(at)}>
              <ShortText text={text} limit={160} />
            </button>
          </li>
        ))}
      </ol>
    </>
  );
}

function ChoiceBadge({ label }: { readonly label: ChoiceLabel | undefined }) {
  if (label === undefined) return null;
  const { isGood, name, words } = label;
  return (
    <span class={`prospect ${isGood ? "good" : "bad"}`}>
      {name !== "" && <ShortText text={name} limit={40} />} {words}
    </span>
  );
}
