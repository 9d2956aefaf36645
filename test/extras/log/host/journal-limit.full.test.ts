// A journal stays within its limit, however fast messages arrive.
import { join } from "node:path";
import { defineNode } from "synod";
import { expect, test } from "vitest";
import { CompactionPolicy } from "../../../../extras/log/host/compaction.ts";
import { host } from "../../../../extras/log/host/index.ts";
import { temporaryFolder } from "../../../support/folder.ts";
import { freeEndpoints } from "../../../support/ports.ts";
import { until } from "../cluster.ts";

const folder = temporaryFolder("journal-limit");
const MEGABYTE = "x".repeat(1_000_000);

interface Flood {
  /** The size of the state in megabytes. */
  readonly ballast: number;
  /** How many messages of one megabyte arrive in each turn of the event loop. */
  readonly perTurn: number;
}

/** Runs a node that sends itself 60 MB. Returns the size of its journal after each message that arrived. */
async function flood(name: string, { ballast, perTurn }: Flood): Promise<number[]> {
  const sizes: number[] = [];
  // A host may take an action several times in one turn.
  let isNewTurn = true;
  const startTurn = () => {
    isNewTurn = true;
  };
  const node = defineNode<{ sent: number; ballast: string[] }, { type: "text"; text: string }>({
    name: "node",
    initial: () => ({ sent: 0, ballast: Array(10 * ballast).fill(MEGABYTE.slice(0, 100_000)) }),
    on: { text: () => void sizes.push(running.metrics().journalBytes as number) },
    actions: {
      send: {
        enabled: ({ sent }) => sent < 60,
        run(self, context) {
          if (!isNewTurn) return;
          isNewTurn = false;
          setImmediate(startTurn);
          for (let each = 0; each < perTurn; each++) context.send(context.self, { type: "text", text: MEGABYTE });
          self.sent += perTurn;
        },
      },
    },
  });
  const [endpoint = ""] = await freeEndpoints(1);
  const running = host(node, {
    self: "node 0",
    endpoints: { "node 0": endpoint },
    folder: join(folder, name),
    isFirstStart: true,
    inPlace: true,
    leaves: { text: "at once" },
    compactAfter: 2_000_000,
  });
  await until(() => (running.state as { sent: number }).sent >= 60);
  // The last messages were delivered before this turn, and the journal's size now includes them.
  sizes.push(running.metrics().journalBytes as number);
  await running.close();
  return sizes;
}

test("a host drops messages rather than exceed the limit of its journal", async () => {
  const sizes = await flood("burst", { ballast: 0, perTurn: 60 });
  expect(sizes.length).toBeGreaterThan(20);
  expect(sizes.length).toBeLessThan(34);
  expect(Math.max(...sizes)).toBeLessThan(34_000_000);
});

test("a compaction that falls behind finishes before any message has to be dropped", async () => {
  const sizes = await flood("steady", { ballast: 22, perTurn: 1 });
  expect(sizes).toHaveLength(61);
  // The compaction replaces 2 MB by the snapshot, which shows as a jump.
  const jump = sizes.findIndex((size, at) => size > (sizes[at - 1] ?? 0) + 20_000_000);
  expect(jump).toBeGreaterThan(0);
  expect(jump).toBeLessThan(24);
});

test("the size at which a journal is compacted falls again when the snapshots shrink", () => {
  const policy = new CompactionPolicy(1000);
  policy.adaptTo({ took: 0, size: 5000 });
  expect([10_000, 10_001].map((size) => policy.isDue(size))).toEqual([false, true]);
  policy.adaptTo({ took: 0, size: 10 });
  expect([1000, 1001].map((size) => policy.isDue(size))).toEqual([false, true]);
});
