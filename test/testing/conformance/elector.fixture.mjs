// The candidate of test/testing/conformance/ballot.ts as a program. Its argument is what a stale vote causes.
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";

const MISTAKES = {
  exits() {
    console.error("Traceback: a stale vote");
    process.exit(3);
  },
  chatters: () => console.log("got a stale vote"),
  misspells: () => console.log('{"sent":[],"saved":1}'),
  hangs() {
    const { pid } = spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"], { stdio: "ignore" });
    console.error(`processes ${process.pid} ${pid}`);
    for (;;);
  },
};

const mistake = MISTAKES[process.argv[2]];
let node;
for await (const line of createInterface({ input: process.stdin })) {
  const { kind, saved, from, message } = JSON.parse(line);
  if (kind === "start") node = { term: saved ?? 0, voters: [] };
  const sent = [];
  if (kind === "timeout") {
    node = { term: node.term + 1, voters: [] };
    for (const to of ["voter 0", "voter 1"]) sent.push({ to, message: { type: "ask", term: node.term } });
  }
  if (kind === "deliver" && message.term !== node.term && mistake !== undefined) {
    mistake();
    continue;
  }
  if (kind === "deliver" && message.term === node.term) node.voters = [...new Set([...node.voters, from])];
  console.log(JSON.stringify({ sent, save: node.term, state: { term: node.term, voters: { "#set": node.voters } } }));
}
