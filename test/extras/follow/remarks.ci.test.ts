// Warnings from trace validation, and definitions and logs that make the result inconclusive.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { always, alwaysEach, follow, followMerged, type Told, violation } from "synod";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";
import { bothHold, lock, type State } from "./lock.ts";

type Line = Told<unknown>;
const ask = (client: number): Line => ({ event: { node: `client ${client}`, action: "ask" } });
const release = (client: number): Line => ({ event: { node: `client ${client}`, action: "release" } });
const serve = (client: number): Line => ({ event: { node: "server 0", from: `client ${client}` } });
const hold = (client: number, token: unknown): Line => ({ event: { node: `client ${client}`, message: { token } } });
const TWO_HOLDERS = [ask(0), ask(1), serve(0), serve(1), hold(0, 1), hold(1, 2)];
const warning = (text: string) => ({ warnings: [expect.stringContaining(text)] });

function changing(change: (lines: Line[]) => unknown) {
  const log = lock(1);
  const model = (lines: readonly Line[]) => {
    change(lines as Line[]);
    return log.model(lines);
  };
  return { ...log, model };
}

test("`model` cannot modify the log", () => {
  const popping = changing((lines) => lines.pop());
  expect(follow(popping, [ask(0), release(0)])).toMatchObject({ verdict: "not explained", ...warning("removes") });
  const reversing = changing((lines) => lines.reverse());
  expect(follow(reversing, [serve(0), ask(0)])).toMatchObject({ verdict: "gave up", ...warning("reorders") });
  expect(follow(reversing, [ask(0), serve(0)])).toMatchObject({ verdict: "explained", ...warning("reorders") });
  expect(follow(reversing, [ask(0)]).warnings).toEqual([]);
});

test("warns when all lines of a merged log are skipped", () => {
  const log = { ...lock(1), tells: (line: Line) => (line.event ? line : undefined) };
  expect(followMerged(log, [[ask(0)], [{}, {}]])).toMatchObject({
    files: [
      { lines: 1, skipped: 0 },
      { lines: 0, skipped: 2 },
    ],
    ...warning("tells skips all of log 2"),
  });
});

test("warns about a field that is always undefined, even if it is `after` or in just one merged log", () => {
  const line = { event: { kind: "act" }, after: undefined };
  expect(follow(lock(1), [line])).toMatchObject({ verdict: "gave up", ...warning("not checked: after") });
  const logs = [
    [ask(0), hold(0, 1)],
    [ask(1), hold(1, undefined)],
    [serve(0), serve(1)],
  ];
  expect(followMerged(lock(2, []), logs)).toMatchObject(
    warning("of log 2 and therefore not checked: event.message.token"),
  );
});

test("warns about a property that checks nothing", () => {
  const empty = alwaysEach(
    "empty",
    (_: State) => [],
    () => violation("never"),
  );
  expect(follow(lock(2, [empty]), TWO_HOLDERS)).toMatchObject(warning("its list was always empty"));
  const silent = always<State>("silent", (state) => void (bothHold(state) && violation("lost")));
  expect(follow(lock(2, [silent]), TWO_HOLDERS)).toMatchObject(warning("never returns the result"));
});

test("is inconclusive if one interleaving violates a property, whichever is found first", () => {
  const clients = [0, 1].map((client) => [ask(client), hold(client, client + 1), release(client)]);
  const server = [serve(0), serve(1)];
  for (const logs of [
    [...clients, server],
    [server, ...clients],
    [[...(clients[0] ?? []), ask(0)], clients[1] ?? [], server],
  ])
    expect(followMerged(lock(2), logs)).toMatchObject({ verdict: "gave up", violation: { property: "mutex" } });
  const early = [ask(0), serve(0), hold(0, 1), release(0), ask(1), serve(1)];
  expect(followMerged(lock(2), [early, [hold(1, 2)]])).toMatchObject({ verdict: "explained", checkedRuns: "all" });
});

test("keeps searching for a violating run after finding a valid one, within the limits", () => {
  const first = always<State>("first", ({ nodes: { client } }) =>
    client[0]?.phase === "idle" && client[1]?.phase === "waiting" ? violation("out of turn") : undefined,
  );
  const logs = [[ask(0)], [ask(1)]];
  expect(followMerged(lock(1, [first]), logs).verdict).toBe("gave up");
  expect(followMerged(lock(1, [first]), logs, { maxStates: 3 })).toMatchObject({
    verdict: "explained",
    checkedRuns: "one",
  });
});

test("reports a `tells` function that depends on earlier calls", () => {
  const deduplicating = () => {
    const seen = new Set<Line>();
    return { ...lock(1), tells: (line: Line) => (seen.size < seen.add(line).size ? line : undefined) };
  };
  expect(follow(deduplicating(), [ask(0)])).toMatchObject({ verdict: "gave up", ...warning("called again") });
  expect(followMerged(deduplicating(), [[ask(0)], [release(1)]]).verdict).toBe("gave up");
});

const folder = temporaryFolder("remarks", IN_REPOSITORY);

async function report(lines: readonly Line[], ...args: string[]) {
  const definition = `import { lock } from ${JSON.stringify(join(import.meta.dirname, "lock.ts"))};
export default { ...lock(1, []), isUnlogged: (event) => event.node === "client 1" };`;
  writeFileSync(join(folder, "lock.log.ts"), definition);
  writeFileSync(join(folder, "a.log"), lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  return (await run(folder, ["follow", "lock.log.ts", "a.log", ...args], { env: { COLUMNS: "80" } })).stdout;
}

test("counts ignored messages and unlogged steps, and notes when there are no properties", async () => {
  const lines = [ask(0), serve(0), serve(1)];
  const text = await report(lines);
  expect(text).toContain("no invariant or step property was checked");
  expect(text).toContain("1 line matched a message that the model ignores");
  expect(text).toContain("the run assumes 1 unlogged step");
  const { logs } = JSON.parse(await report(lines, "--reporter", "json"));
  expect(logs).toMatchObject([{ ignored: 1, unlogged: 1, properties: [] }]);
});

test("reports a value of the wrong type and an unknown node", async () => {
  const typed = { ...serve(0), after: { nodes: { server: { 0: { token: "1" } } } } };
  expect(await report([ask(0), typed])).toContain('token is "1" in the log, but 1 in the model');
  expect(await report([ask(0), serve(0), hold(0, "1")])).toContain('token is "1" in the log, but 1 in the model');
  expect(await report([{ event: { node: "server-0" } }])).toContain("no node server-0. Did you mean server 0?");
});
