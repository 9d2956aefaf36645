/** `synod demo`: a protocol with a seeded bug, the shortest run that shows it, and the page of that run. */
import { checkCommand } from "./check.ts";
import { shippedFile } from "./models.ts";
import type { Options } from "./options.ts";
import type { Terminal } from "./terminal.ts";

const BEFORE = `In Raft, servers vote for one leader in each term. Here a server forgets its
vote if it crashes. Synod tries every order of messages, timeouts and crashes,
and shows a shortest run with two leaders.

`;
const AFTER = `
Open the page in a browser, and walk through the run.
synod init writes a small protocol of your own; synod check searches it.
`;

export async function demoCommand(terminal: Terminal, options: Options): Promise<number> {
  const { folder, stdout } = terminal;
  // A project may have models of its own, so this one is named by its file.
  const model = shippedFile(folder, "raft");
  stdout.write(BEFORE);
  const exitCode = await checkCommand(terminal, { ...options, words: [`${model}/vote-not-durable`] });
  if (exitCode === 0) stdout.write(AFTER);
  return exitCode;
}
