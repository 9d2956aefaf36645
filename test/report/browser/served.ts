// Runs `synod explore` inside the test process.
import { run } from "../../support/run-cli.ts";

/** Serves a model or a trace until `end` is called. */
export async function serveExplorer(folder: string, words: readonly string[]) {
  const stop = new AbortController();
  let ended: Promise<unknown> | undefined;
  const address = await new Promise<string>((resolve) => {
    const onText = (text: string) => resolve(/http:\S+/.exec(text)?.[0] ?? text);
    ended = run(folder, ["explore", ...words], { signal: stop.signal, onText });
  });
  const end = async () => {
    stop.abort("SIGINT");
    await ended;
  };
  return { address, end };
}
