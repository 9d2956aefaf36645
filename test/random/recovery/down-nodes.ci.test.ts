// A goal that only a down node meets gets a warning, and a correct one gets none, however they walk the nodes.
import { type Address, actorSystem, bag, check, defineNode, recovers } from "synod";
import { expect, test } from "vitest";
import { modelOf } from "../../support/model-of.ts";

interface Server {
  readonly epoch: number | null;
  readonly version: number;
  readonly isReady: boolean;
  readonly work: { readonly queue: readonly number[]; readonly open: ReadonlySet<number> };
}
type Goal = (all: readonly Server[], down: readonly Address[]) => boolean;

const LEADER: Server = { epoch: 1, version: 1, isReady: true, work: { queue: [], open: new Set() } };
const FOLLOWER: Server = { ...LEADER, epoch: null };
const STALE: Server = { ...FOLLOWER, version: 0 };

/** The first server is down. */
async function isWarned(goal: Goal, ...servers: Server[]): Promise<boolean> {
  const server = servers.map((each) => defineNode<Server, never>({ name: "server", initial: () => each, on: {} }));
  const system = actorSystem({ nodes: { server }, network: bag({ noop: "consume" }) });
  type State = { nodes: { server: readonly Server[] } };
  const property = recovers<State>("goal", ({ nodes }, down) => goal(nodes.server, down), { down: ["server 0"] });
  const { verdict, namedWarnings = [] } = await check(modelOf(system, property), { engine: "explicit" });
  expect(verdict).not.toBe("violated");
  return namedWarnings.some(({ name }) => name === "goal-needs-down-node");
}

const leads = (server: Server | undefined) => server?.epoch !== null;
const versionOf = ({ version }: Server) => version;
const byIndex = (all: readonly Server[], length = all.length) =>
  Array.from({ length }, (_, index) => all[index] as Server);

test.each(
  Object.entries<Goal>({
    some: (all) => all.some(leads),
    "a misplaced exemption": (all, down) => all.some((each, at) => down.includes(`server ${at}`) || leads(each)),
    find: (all) => all.find(leads) !== undefined,
    findIndex: (all) => all.findIndex(leads) >= 0,
    "for…of": (all) => {
      for (const each of all) if (leads(each)) return true;
      return false;
    },
    spreading: (all) => [...all].some(leads),
    entries: (all) => [...all.entries()].some(([, each]) => leads(each)),
    destructuring: ([first, second, third]) => ([first, second, third] as Server[]).some(({ epoch }) => epoch !== null),
    indices: (all) => byIndex(all).some(leads),
    "a loop that exits early": (all) => {
      for (let index = 0; index < all.length; index++) if (leads(all[index])) return true;
      return false;
    },
    "fixed indices": (all) => leads(all[0]) || leads(all[1]),
    reduce: (all) => all.reduce((sum, each) => sum + Number(leads(each)), 0) > 0,
    length: (all) => all.filter((each) => !leads(each)).length < all.length,
    "Math.max": (all) => Math.max(...all.map(({ epoch }) => epoch ?? 0)) > 0,
    includes: (all) => all.map(leads).includes(true),
    sorting: (all) => leads(all.toSorted((a, b) => (b.epoch ?? 0) - (a.epoch ?? 0))[0]),
  }),
)("a leader that is found with %s must be live", async (_, goal) => {
  expect(await isWarned(goal, LEADER, FOLLOWER, FOLLOWER)).toBe(true);
  expect(await isWarned(goal, LEADER, LEADER, FOLLOWER)).toBe(false);
  expect(await isWarned(goal, FOLLOWER, LEADER, FOLLOWER)).toBe(false);
});

test.each(
  Object.entries<Goal>({
    "a majority": (all) => all.filter(leads).length > all.length / 2,
    "a count over indices": (all) => byIndex(all).filter(leads).length >= 2,
    "a count of equal nodes": (all) => [...all].filter(({ isReady }) => isReady).length >= 3,
    "a look-up": (all) => all[0]?.isReady === true,
    "a look-up by destructuring": ([first]) => first?.isReady === true,
    "a look-up of an empty array": (all) => all[0]?.work.queue.length === 0,
    "a look-up of an empty Set": (all) => all[0]?.work.open.size === 0,
    "a look-up by view number": (all) => all.at(3 % all.length)?.isReady === true,
  }),
)("%s must not need a down node", async (_, goal) => {
  expect(await isWarned(goal, LEADER, LEADER, FOLLOWER)).toBe(true);
});

const liveHave = (version: number, ...[all, down]: Parameters<Goal>) =>
  all.every((each, index) => down.includes(`server ${index}`) || each.version === version);

test.each(
  Object.entries<Goal>({
    "a maximum": (all, down) => liveHave(Math.max(...all.map(versionOf)), all, down),
    "a maximum over indices": (all, down) => liveHave(Math.max(...byIndex(all, 3).map(versionOf)), all, down),
    "skipping after spreading": (all, down) =>
      [...all].some((each, at) => leads(each) && !down.includes(`server ${at}`)),
    "a live node by destructuring": ([, second]) => second?.isReady === true,
    "a loop that exits early, and one over all": (all) => {
      for (const each of all) if (leads(each)) return [...all].every(({ work }) => work.queue.length === 0);
      return false;
    },
    "a count of all": (all) => all.filter(({ isReady }) => isReady).length === all.length,
    "a count of the live": (all, down) => all.filter(versionOf).length === all.length - down.length,
    "a count of the stale": (all, down) => all.filter(({ version }) => version === 0).length <= down.length,
    "a count of the skipped": (all, down) =>
      all.filter(({ version }, at) => down.includes(`server ${at}`) || version === 1).length === all.length,
    "a set": (all) => new Set(all.map(({ isReady }) => isReady)).size === 1,
    "one known leader": (all) => all.filter(leads).length === 1 && all.findIndex(leads) === 1,
    "one leader over indices": (all) => byIndex(all).filter(leads).length === 1,
  }),
)("a correct goal may use %s", async (_, goal) => {
  expect(await isWarned(goal, STALE, LEADER, FOLLOWER)).toBe(false);
});
