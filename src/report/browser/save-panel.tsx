/** Exports an explored run as a trace or a test scenario, and imports a saved trace for further exploration. */
import { useState } from "preact/hooks";
import { FILE_TOO_LONG, MAX_FILE_LENGTH } from "../../base/limits.ts";
import { CopyButton } from "./head.tsx";
import { Text } from "./value.tsx";

interface SavePanelProps {
  /** The run, encoded as in the URL. */
  readonly path: string;
  /** Returns the source code of a scenario for the run. */
  readonly toScenario: () => Promise<string>;
  /** Loads a saved trace and navigates to its last step. */
  readonly open: (trace: File) => Promise<void>;
}

export function SavePanel({ path, toScenario, open }: SavePanelProps) {
  const [source, setSource] = useState("");
  const [problem, setProblem] = useState("");
  const runAndReport = async (work: () => Promise<void>) => {
    setProblem("");
    await work().catch((failure: Error) => setProblem(failure.message));
  };
  const openFile = async ({ currentTarget: input }: { readonly currentTarget: HTMLInputElement }) => {
    const [file] = input.files ?? [];
    if (file === undefined) return;
    await runAndReport(async () => {
      if (file.size > MAX_FILE_LENGTH) throw new Error(`this file is not a trace: ${FILE_TOO_LONG}`);
      await open(file);
    });
    // Reset the input so that the same file can be selected again.
    input.value = "";
  };
  return (
    <details class="keep">
      <summary>Save the run up to this step, or open a trace</summary>
      <p>
        <a href={`trace?path=${path}`} download>
          save as a trace
        </a>
        <button type="button" onClick={() => runAndReport(async () => setSource(await toScenario()))}>
          export as a scenario
        </button>
        <label>
          open a saved run: <input type="file" accept=".json,application/json" onChange={openFile} />
        </label>
      </p>
      {problem !== "" && (
        <p class="throws" role="alert">
          <Text text={problem} limit={400} />
        </p>
      )}
      <CopyableSource text={source} label="The run as a scenario" />
    </details>
  );
}

export function CopyableSource({ text, label }: { readonly text: string; readonly label: string }) {
  if (text === "") return null;
  return (
    <>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it may have to be scrolled, also with keys */}
      <section class="source" tabIndex={0} aria-label={label}>
        <pre>{text}</pre>
      </section>
      <CopyButton text={text} />
    </>
  );
}
