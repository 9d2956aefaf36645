/** Plays the user of a command that keeps running: `node drive.ts SIZE ARGUMENTS…`, for `--watch` or `explore`. */
import { spawn } from "node:child_process";
import { on, once } from "node:events";
import { appendFileSync } from "node:fs";

const [size, ...args] = process.argv.slice(2);
const child = spawn(process.execPath, ["node_modules/synod/dist/cli.cjs", ...args]);
child.stdout.pipe(process.stdout);

async function waitFor(stream: "stdout" | "stderr", pattern: RegExp): Promise<string> {
  for await (const [text] of on(child[stream], "data", { close: ["close"] })) {
    const [match] = pattern.exec(String(text)) ?? [];
    if (match !== undefined) return match;
  }
  throw new Error(`the command has exited without printing ${pattern}`);
}

/** Saves the model `size` times, and waits for each verdict. */
async function saveRepeatedly(): Promise<void> {
  await waitFor("stderr", /watching/);
  for (let save = 0; save < Number(size); save++) {
    appendFileSync("relay.ts", "// saved\n");
    await waitFor("stderr", /watching/);
  }
}

/** Makes the requests of a page that is at the end of a run of `size` steps, and goes one step back. */
async function stepBack(): Promise<void> {
  const url = await waitFor("stdout", /http:\/\/127\.0\.0\.1:\d+\//);
  for (const steps of [Number(size), Number(size) - 1])
    for (const what of ["run", "here"]) {
      const response = await fetch(`${url}${what}?path=0${".0".repeat(steps)}`);
      const text = await response.text();
      if (!response.ok) throw new Error(text);
    }
}

try {
  await (args[0] === "explore" ? stepBack() : saveRepeatedly());
  console.log("done");
} finally {
  // A child counts towards the CPU time only once it has exited.
  if (child.kill("SIGINT")) await once(child, "exit");
}
