/** Connects the two implementations to the model's role `replica`. */
import { fileURLToPath } from "node:url";
import type { Implementation } from "synod";
import type { Message } from "../messages.js";
import { Replica } from "./replica.js";

/** The part of the model's state that is compared. */
interface Compared {
  readonly promised: number;
  readonly machine: { readonly next: number; readonly count: number };
}

const view = ({ promised, machine }: Compared) => ({ promised, next: machine.next, count: machine.count });

export const inTypeScript: Implementation<Compared, Message> = {
  role: "replica",
  view,
  create({ index, send, save, saved }) {
    const replica = new Replica(index === 0, { send, save }, saved);
    return {
      receive: (from, message) => replica.onMessage(from, message),
      act: () => replica.takeSnapshot(),
      state: () => view({ promised: replica.disk.promised, machine: replica.machine }),
    };
  },
};

export const inPython: Implementation<Compared> = {
  role: "replica",
  view,
  command: ["python3", fileURLToPath(new URL("replica.py", import.meta.url))],
};
