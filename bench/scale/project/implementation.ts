/** The server of `relay` for `conforms`: as an object, or as a process that takes its settings as an argument. */
import { createInterface } from "node:readline";
import type { Platform } from "synod";
import { createServer, type RelayMessage, receive, type Server, type ServerSettings } from "./relay.ts";

export const view = ({ committed, log }: Server) => ({ committed, last: log.at(-1)?.id ?? null });

export function createNode(settings: ServerSettings, send: Platform<RelayMessage>["send"]) {
  const self = createServer(settings);
  return {
    receive: (from: string, message: RelayMessage) => receive(settings, self, message, { from, send }),
    state: () => view(self),
  };
}

async function answerSteps(settings: ServerSettings): Promise<void> {
  const nodes = new Map<string, ReturnType<typeof createNode>>();
  const sent: object[] = [];
  for await (const line of createInterface({ input: process.stdin })) {
    const { kind, node, from, message } = JSON.parse(line);
    if (kind === "start")
      nodes.set(
        node,
        createNode(settings, (to, message) => sent.push({ to, message })),
      );
    else nodes.get(node)?.receive(from, message);
    console.log(JSON.stringify({ sent: sent.splice(0), state: nodes.get(node)?.state() }));
  }
}

if (import.meta.main) await answerSteps(JSON.parse(process.argv[2] ?? ""));
