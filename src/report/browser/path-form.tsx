/**
 * The form of `synod explore` for finding a shortest path. The target is a violation or witness that is known to be
 * reachable, or a property, witness or condition that the user enters.
 */
import { useId, useState } from "preact/hooks";
import { toPrintable } from "../../base/printable.ts";
import { formatDistance, type LookaheadResult, listReachableTargets } from "../page/exploring.ts";
import type { Completer } from "./autocomplete.ts";
import { CopyableSource } from "./save-panel.tsx";
import { Completions } from "./search-box.tsx";
import { ShortText, Text } from "./value.tsx";

export interface PathFormProps {
  readonly outlook: LookaheadResult;
  /** The current value of the input. */
  readonly wanted: string;
  readonly setWanted: (text: string) => void;
  readonly complete: Completer;
  /**
   * Converts a condition to the source code of a property. Rejects with a user-facing message if it is not a condition.
   */
  readonly exportProperty: (condition: string) => Promise<string>;
  /** Navigates to the nearest matching state. Rejects with a user-facing message if none is found. */
  readonly navigateTo: (aim: string) => Promise<void>;
}

export function PathForm({ outlook, wanted, setWanted, complete, exportProperty, navigateTo }: PathFormProps) {
  const listId = useId();
  const [source, setSource] = useState("");
  const [message, setMessage] = useState("");
  const [isSearching, setIsSearching] = useState(false);
  const runRequest = async (target: string, request: (target: string) => Promise<void>) => {
    if (target === "" || isSearching) return;
    setMessage("");
    setSource("");
    setIsSearching(true);
    await request(target).catch((failure: Error) => setMessage(failure.message));
    setIsSearching(false);
  };
  const goTo = (target: string) => runRequest(target, navigateTo);
  // Suggest the violations and witnesses that the server knows, unless their names have unprintable characters.
  const named = outlook.aims.flatMap(({ name, kind }) => (kind === "goal" || toPrintable(name) !== name ? [] : [name]));
  const submit = (event: Event) => {
    event.preventDefault();
    void goTo(wanted.trim());
  };
  return (
    <>
      <h2 id={`${listId}-title`}>Find the shortest path to …</h2>
      <form class="ask" onSubmit={submit} aria-labelledby={`${listId}-title`}>
        <input
          type="text"
          value={wanted}
          list={listId}
          placeholder={`a name, or ${complete("")[0] ?? "a field"} = …`}
          aria-label="A property, a witness, or a condition on a field"
          autocomplete="off"
          onInput={(event) => setWanted(event.currentTarget.value)}
        />
        <Completions id={listId} texts={[...named, ...complete(wanted)]} />
        <button type="submit">go</button>
        <button
          type="button"
          onClick={() => runRequest(wanted.trim(), async (target) => setSource(await exportProperty(target)))}
        >
          export as a property
        </button>
        <output class={message === "" ? "" : "throws"}>
          {isSearching ? "Searching…" : <Text text={message} limit={400} />}
        </output>
      </form>
      <CopyableSource text={source} label="The condition as a property">
        Save this in a file, and add it to a check with <code>--with FILE</code>.
      </CopyableSource>
      <p class="ways">
        {listReachableTargets(outlook).map(({ name, kind, steps }) => (
          <button key={name} type="button" class={kind} onClick={() => void goTo(name)}>
            {kind === "violation" ? "✗" : "◆"} <ShortText text={name} limit={60} />{" "}
            <small>{formatDistance(steps, outlook)}</small>
          </button>
        ))}
      </p>
    </>
  );
}
