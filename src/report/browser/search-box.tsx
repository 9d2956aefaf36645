/** The search box of the trace viewer. Pressing Enter jumps to the next match, and Shift+Enter to the previous one. */

import type { RefObject } from "preact";
import type { Completer } from "./autocomplete.ts";
import type { RowMatches } from "./find.ts";
import { useRunView } from "./run-view.tsx";

interface SearchBoxProps {
  readonly input: RefObject<HTMLInputElement | null>;
  readonly complete: Completer;
  readonly text: string;
  readonly setQuery: (text: string) => void;
  readonly found: RowMatches;
  readonly selected: number;
}

export function SearchBox({ input, complete, text, setQuery, found, selected }: SearchBoxProps) {
  const { select } = useRunView();
  const { rows, problem } = found;
  const handleKey = (event: KeyboardEvent) => {
    if (event.key === "Escape") {
      setQuery("");
      input.current?.blur();
    }
    if (event.key !== "Enter") return;
    const next = event.shiftKey ? rows.findLast((row) => row < selected) : rows.find((row) => row > selected);
    const row = next ?? (event.shiftKey ? rows.at(-1) : rows[0]);
    if (row !== undefined) select(row);
  };
  const place = rows.indexOf(selected);
  return (
    <div class="finder">
      <input
        ref={input}
        type="search"
        list="completions"
        value={text}
        placeholder={`Find a step, or ${complete("")[0] ?? "a field"} = …`}
        aria-label="Find a step by text, or a state by a condition on a field"
        onInput={(event) => setQuery(event.currentTarget.value)}
        onKeyDown={handleKey}
      />
      <Completions id="completions" texts={text === "" ? [] : complete(text)} />
      <output>
        {text.trim() === "" ? (
          <span class="keys">
            <kbd>↑</kbd> <kbd>↓</kbd> step <kbd>/</kbd> find
          </span>
        ) : (
          (problem ?? `${place < 0 ? "" : `${place + 1} of `}${rows.length} found`)
        )}
      </output>
    </div>
  );
}

export function Completions({ id, texts }: { readonly id: string; readonly texts: readonly string[] }) {
  return (
    <datalist id={id}>
      {texts.map((text) => (
        <option key={text} value={text} />
      ))}
    </datalist>
  );
}
