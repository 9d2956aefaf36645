/** `synod demo`: checks a protocol with a planted bug, prints the shortest counterexample and writes its HTML page. */

import { findBundledModelFile } from "../base/site.ts";
import { checkCommand } from "./check/check.ts";
import type { Invocation } from "./shared/cli/terminal.ts";

const INTRODUCTION = `In Raft, each server votes at most once per term. In this variant, a server
forgets its vote when it crashes. Synod explores every interleaving of messages,
timeouts and crashes, and prints a shortest trace that elects two leaders.

`;
const NEXT_STEPS = `
Open the HTML report in a browser to step through the trace.
Run synod init to create a protocol of your own, and synod check to check it.
`;

export async function demoCommand(invocation: Invocation): Promise<number> {
  const { folder, stdout, options } = invocation;
  // Refer to the bundled model by its path, because the project may define its own models.
  const model = findBundledModelFile(folder, "raft");
  stdout.write(INTRODUCTION);
  const exitCode = await checkCommand({ ...invocation, options: { ...options, words: [`${model}/vote-not-durable`] } });
  if (exitCode === 0) stdout.write(NEXT_STEPS);
  return exitCode;
}
