// Limits on trace validation of journals.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { crc32 } from "node:zlib";
import { defineNode } from "synod";
import { expect, onTestFinished, test, vi } from "vitest";
import { followJournals } from "../../../extras/log/host/index.ts";
import { temporaryFolder } from "../../support/folder.ts";

const folder = temporaryFolder("journals");

test("stops the replay for the HTML page at the time limit", () => {
  // Each step takes one second on a fake clock.
  let seconds = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => 1000 * seconds);
  onTestFinished(() => clock.mockRestore());
  const counter = defineNode<{ total: number }, { readonly type: "none" }>({
    name: "counter",
    initial: () => ({ total: 0 }),
    on: {},
    actions: {
      add: {
        run(self) {
          self.total++;
          seconds++;
        },
      },
    },
  });
  const node = "counter 0";
  const additions = Array.from({ length: 50 }, () => ({ kind: "act", node, action: "add" }));
  const lines = [{ kind: "start", node }, ...additions].map((event, index) => {
    const text = JSON.stringify({ n: index + 1, event, sends: 0, version: 1 });
    return `{"sum":${crc32(text)},${text.slice(1)}\n`;
  });
  const path = join(folder, "journal.ndjson");
  writeFileSync(path, lines.join(""));
  const system = { name: "counting", nodeOf: () => counter };
  expect(followJournals(system, [path], { time: 60 }).verdict).toBe("explained");
  expect(seconds).toBeLessThanOrEqual(60);
  expect(followJournals(system, [path]).run.steps).toHaveLength(50);
});
