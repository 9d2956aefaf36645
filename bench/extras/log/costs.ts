/** The parts that measure the cost of a request. */
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Cluster } from "./cluster.ts";
import { startEtcd } from "./etcd.ts";
import { alternately, cpuOf, type Figures, load, putAt, type Workload } from "./load.ts";
import { medianOf, printHead, printRow, type Settings, spreadOf } from "./part.ts";
import { startSynod } from "./synod.ts";

const BUSY = { clients: 10, outstanding: 8 };

const nameOf = ({ clients, outstanding }: Workload) => `${clients} × ${outstanding}`;
const cpuIn = (figures: readonly Figures[] = []) => figures.map(({ cpu }) => cpu);

/** Compares Synod with etcd. Prints one row per workload, with the median of each figure over all rounds. */
export async function race(settings: Settings): Promise<void> {
  const { folder, etcd, rows } = settings;
  const clusters = [await startSynod(join(folder, "synod")), await startEtcd(etcd, join(folder, "etcd"))];
  const titles = ["Synod", "etcd"].flatMap((name) => [`${name} req/s`, "Latency, ms", "CPU, µs"]);
  printHead("Workload", ...titles);
  for (const row of rows) {
    const runs = clusters.map((cluster) => [cluster, row] as const);
    const cells = (await alternately(runs, settings)).flatMap((all) => {
      const of = (name: keyof Figures, digits = 0) => medianOf(all.map((each) => each[name])).toFixed(digits);
      return [of("perSecond"), `${of("median", 1)} / ${of("p99", 1)}`, of("cpu")];
    });
    printRow(nameOf(row), ...cells);
  }
}

/** Compares the CPU time per request with that of another checkout. */
export async function against(settings: Settings): Promise<void> {
  const { folder, against: checkout, rows } = settings;
  const clusters = [await startSynod(join(folder, "this")), await startSynod(join(folder, "other"), { checkout })];
  printHead("Workload", "This checkout, µs per request", "The other checkout", "Ratio of the medians");
  for (const row of rows) {
    const runs = clusters.map((cluster) => [cluster, row] as const);
    const [own = [], other = []] = (await alternately(runs, settings)).map(cpuIn);
    printRow(nameOf(row), spreadOf(own), spreadOf(other), (medianOf(own) / medianOf(other)).toFixed(2));
  }
}

/** Compares the CPU time per request for tables of different sizes. */
export async function tables(settings: Settings): Promise<void> {
  const runs: [Cluster, Workload][] = [];
  for (const keys of settings.keys) {
    const cluster = await startSynod(join(settings.folder, `${runs.length}`), { store: "table" });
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
  printHead("Keys", "µs per request", "Ratio to the first row");
  for (const [at, cpu] of all.entries())
    printRow(`${settings.keys[at]}`, spreadOf(cpu), (medianOf(cpu) / medianOf(all[0] ?? [])).toFixed(2));
}

/** Prints a row for each tenth of the requests. */
export async function grow({ folder, requests }: Settings): Promise<void> {
  const cluster = await startSynod(folder);
  let done = 0;
  let before = cpuOf(cluster);
  const report = () => {
    const cpu = (cpuOf(cluster) - before) / (requests / 10);
    const memory = cluster.servers.map(({ pid }) => {
      return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1000;
    });
    const journals = [0, 1, 2].map((self) => statSync(join(folder, `${self}/journal.ndjson`)).size / 1e6);
    const most = [memory, journals].map((all) => Math.max(...all).toFixed(0));
    printRow(done.toLocaleString("en"), cpu.toFixed(0), ...most);
    before = cpuOf(cluster);
  };
  await load(
    cluster,
    BUSY,
    () => done >= requests,
    () => {
      if (++done % (requests / 10) === 0) report();
    },
  );
}
