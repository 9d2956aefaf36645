/** Faults in the confinement of a search to the external events near a trace. */
import { byFixedCase, type CaughtByTest } from "./fault.ts";

export const confinementFaults: readonly CaughtByTest[] = [
  {
    what: "a confined search could not leave out a saved event",
    file: "src/check/confined/automaton.ts",
    right: "saved.indexOf(event, saved.length - left)",
    wrong: "saved[saved.length - left] === event ? saved.length - left : -1",
    ...byFixedCase("saved-event-left-out"),
  },
  {
    what: "a confined search never counted an event as an addition if it matched a later saved event",
    file: "src/check/confined/automaton.ts",
    right: "Math.max(left, ifAdded[unused] ?? -1)",
    wrong: "(left >= 0 ? left : (ifAdded[unused] ?? -1))",
    ...byFixedCase("saved-event-as-an-addition"),
  },
  {
    what: "a confined search counted a crash, but not the step that it interrupted",
    file: "src/check/confined/confinement.ts",
    right: "for (const text of this.textsOf(event))",
    wrong: "for (const text of this.textsOf(event).slice(-1))",
    ...byFixedCase("confined-crash-within-a-step"),
  },
  {
    what: "a confined search listed saved events as never enabled although they had happened",
    file: "src/check/confined/confinement.ts",
    right: "for (const event of events) enabled?.add(event);",
    wrong: "",
    ...byFixedCase("saved-event-that-is-enabled"),
  },
  {
    what: "a fix was confirmed in a model without a node of the trace",
    file: "src/check/confined/levels.ts",
    right: "!(nodes.has(event.from) && nodes.has(event.node))",
    wrong: "false",
    test: "test/check/confined.test.ts",
    name: "a model without a node",
  },
];
