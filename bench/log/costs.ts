/** The parts that measure the cost of a request. */

import { join } from "node:path";
import { matching } from "../lib/arguments.ts";
import type { Settings } from "../lib/main.ts";
import { table } from "../lib/markdown.ts";
import { median } from "../lib/statistics.ts";
import { medianAndRange } from "../lib/units.ts";
import type { Cluster } from "./cluster.ts";
import { startEtcd } from "./etcd.ts";
import { alternately, type Figures, putAt, type Workload } from "./load.ts";
import { startSynod } from "./synod.ts";

const BUSY = { clients: 10, outstanding: 8 };
const WORKLOADS = [...[1, 10, 100].map((clients) => ({ clients, outstanding: 1 })), BUSY, { ...BUSY, clients: 100 }];
const TABLE_SIZES = [1000, 100_000];

const nameOf = ({ clients, outstanding }: Workload) => `${clients} × ${outstanding}`;
const cpuIn = (figures: readonly Figures[] = []) => figures.map(({ cpu }) => cpu);

/** Compares Synod with etcd. Prints one row per workload, with the median of each figure over all rounds. */
export async function race(settings: Settings): Promise<void> {
  const { folder } = settings;
  const clusters = [await startSynod(join(folder, "synod")), await startEtcd(join(folder, "etcd"))];
  const titles = ["Synod", "etcd"].flatMap((name) => [`${name} req/s`, "Latency, ms", "CPU, µs"]);
  const rows: string[][] = [];
  for (const row of matching(settings.row, WORKLOADS, nameOf)) {
    const runs = clusters.map((cluster) => [cluster, row] as const);
    const cells = (await alternately(runs, settings)).flatMap((all) => {
      const of = (name: keyof Figures, digits = 0) => median(all.map((each) => each[name])).toFixed(digits);
      return [of("perSecond"), `${of("median", 1)} / ${of("p99", 1)}`, of("cpu")];
    });
    rows.push([nameOf(row), ...cells]);
  }
  console.log(table(["Workload", ...titles], rows));
}

/** Compares the CPU time per request for tables of different sizes. */
export async function tables(settings: Settings): Promise<void> {
  const runs: [Cluster, Workload][] = [];
  const sizes = matching(settings.row, TABLE_SIZES);
  for (const keys of sizes) {
    const cluster = await startSynod(join(settings.folder, `${runs.length}`), "table");
    const client = cluster.connect();
    let next = 0;
    const fill = async () => {
      while (next < keys) await putAt(client, next++);
    };
    await Promise.all(Array.from({ length: 80 }, fill));
    client.close();
    runs.push([cluster, { ...BUSY, keys }]);
  }
  const all = (await alternately(runs, settings)).map(cpuIn);
  const rows = all.map((cpu, at) => [
    `${sizes[at]}`,
    medianAndRange(cpu),
    (median(cpu) / median(all[0] ?? [])).toFixed(2),
  ]);
  console.log(table(["Keys", "µs per request", "Ratio to the first row"], rows));
}
