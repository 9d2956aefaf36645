// A log with three commands, so that there are 3^n states at depth n. No search reaches the depth of its bug.
import { always, defineModel, flag, integer, type Property, sometimes, transitionSystem, violation } from "synod";

export type Log = { readonly log: string };

export const logOf = (append = (log: string, command: string) => log + command) =>
  transitionSystem<Log>({
    initial: { log: "" },
    actions: ["a", "b", "c"].map((command) => ({
      name: "append",
      args: { command },
      reads: ["log"],
      next: ({ log }: Log) => (log.length < 40 ? { log: append(log, command) } : undefined),
    })),
  });

export const fitsIn = (room: number): Property<Log> =>
  always<Log>("log-fits", ({ log }) => (log.length > room ? violation("the log overflows") : undefined));

const throwsBeyond = (room: number) =>
  always<Log>("log-fits", ({ log }) => {
    if (log.length > room) throw new Error("out of room");
    return undefined;
  });

const hasBegun = sometimes<Log>("has-begun", ({ log }) => log.length === 3);

export const overflow = defineModel({
  name: "overflow",
  about: "a log that overflows",
  parameters: {
    room: integer({ default: 24, min: 1, max: 40, about: "the number of entries that fit" }),
    throws: flag({ default: false, about: "whether an overflow throws" }),
  },
  configurations: [
    { name: "", about: "starts with an empty log" },
    { name: "staged", about: "continues from three entries", full: true, stages: [{ reach: "has-begun" }, {}] },
    { name: "throwing", about: "throws", full: true, set: { throws: true } },
  ],
  build: ({ room, throws }) => ({
    system: logOf(),
    properties: [throws ? throwsBeyond(room) : fitsIn(room), hasBegun],
  }),
});
