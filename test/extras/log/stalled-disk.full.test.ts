// A leader whose disk hangs can decide nothing, so its heartbeats must not keep it in office.
import { readlinkSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { clustersIn } from "./cluster.ts";

const disk = vi.hoisted(() => ({ isSlow: (_: number): boolean => false, held: [] as (() => void)[] }));

/** One slow sync makes the journal hand the next ones to another thread, where they hang. */
vi.mock("node:fs", async (original) => {
  const fs = await original<typeof import("node:fs")>();
  return {
    ...fs,
    fdatasyncSync(file: number) {
      if (disk.isSlow(file)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
      fs.fdatasyncSync(file);
    },
    fdatasync(file: number, then: (failure: unknown) => void) {
      if (disk.isSlow(file)) disk.held.push(() => fs.fdatasync(file, then));
      else fs.fdatasync(file, then);
    },
  };
});

const { cluster } = clustersIn(temporaryFolder("stalled"));

test.runIf(process.platform === "linux")("another server takes over from a leader whose disk hangs", async () => {
  const log = await cluster("hanging");
  const hosts = log.create();
  const client = log.client({ timeout: 30_000 });
  await client.put("1a", "Ada");
  const leader = hosts.findIndex((each) => each.metrics().leading === 1);
  disk.isSlow = (file) => readlinkSync(`/proc/self/fd/${file}`).includes(`hanging-${leader}/`);
  try {
    for (const seat of ["2a", "3a", "4a"]) await client.put(seat, "Grace");
    expect(disk.held).toHaveLength(1);
  } finally {
    disk.isSlow = () => false;
    for (const resume of disk.held) resume();
  }
});
