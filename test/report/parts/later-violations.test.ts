// A state may be wrong only because of what can follow it. A property can detect this, and the report then shows the
// continuation after the steps of the trace.
import { expect, test } from "vitest";
import { FILE_LAYOUT } from "../../../src/report/parts/layout.ts";
import { renderTrace } from "../../../src/report/parts/trace-text.ts";

function storyWith(details: Readonly<Record<string, unknown>>, width = 60): string {
  const story = {
    mark: "✗" as const,
    property: "p",
    model: "m",
    ending: "violated",
    evidence: { message: "why", details },
    steps: [],
  };
  return renderTrace(story, { ...FILE_LAYOUT, width }).split("\n\n")[2] ?? "";
}

test("a failure without steps gives its message before what follows", () => {
  const evidence = { message: "why", details: { afterwards: ["a step"] } };
  const text = renderTrace(
    { mark: "✗", property: "p", model: "m", ending: "violated", evidence, steps: [] },
    FILE_LAYOUT,
  );
  expect(text).toBe("✗ p  m  violated\n\n    why\n\n    then, without further faults:\n      a step");
});

test("wraps a long step, and cuts a very long one", () => {
  const afterwards = ["server 1 timeout", `server 1 → server 0 prepare ${"and so on ".repeat(20)}`, "one\u001b[2J"];
  expect(storyWith({ afterwards })).toMatchInlineSnapshot(`
    "    then, without further faults:
          server 1 timeout
          server 1 → server 0 prepare and so on and so on and
            so on and so on and so on and so on and so on and so
            on and so on and so on and so on and so on and so on
            and so on and so on and so on and so on and so on a…
          one\\u{1b}[2J"
  `);
});

test("prints only as many steps as fit on a screen, including the last", () => {
  const lines = storyWith({ afterwards: Array.from({ length: 40 }, (_, step) => `step ${step}`) }).split("\n");
  expect(lines).toHaveLength(1 + 12 + 1);
  expect(lines).toContain("      … 28 more");
  expect(lines.at(-1)).toBe("      step 39");
});

test("ignores an `afterwards` detail that is not a list of steps", () => {
  const others = [{}, { afterwards: 3 }, { afterwards: [1] }, { afterwards: [] }];
  expect(others.map((details) => storyWith(details)).join("")).toBe("");
});

test("shows the first, last and most relevant steps of a long run, or all steps on request", () => {
  const event = { kind: "action", action: "go", args: {} } as const;
  const steps = Array.from({ length: 90 }, () => ({ event, shown: event, choice: 0, changes: [] }));
  const story = {
    mark: "✗" as const,
    property: "p",
    model: "m",
    ending: "",
    evidence: { message: "why" },
    explanation: { breaks: [{ step: 45, property: "q", message: "first" }] },
    steps,
  };
  const numbersIn = (verbose: boolean) =>
    renderTrace(story, { ...FILE_LAYOUT, width: 80, verbose })
      .split("\n")
      .flatMap((line) => /^ *(\d+|…) /.exec(line)?.[1] ?? []);
  const last = Array.from({ length: 6 }, (_, at) => String(85 + at));
  expect(numbersIn(false)).toEqual(["1", "2", "3", "…", "44", "45", "46", "…", ...last]);
  expect(numbersIn(true)).toHaveLength(90);
});
