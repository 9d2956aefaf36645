// `conforms` with implementations in the test's own process.
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import * as fc from "fast-check";
import {
  actorSystem,
  bag,
  conforms,
  defineNode,
  fifo,
  type Implementation,
  type Network,
  type NodeDefinition,
  type Platform,
  schedules,
  set,
  transitionSystem,
} from "synod";
import "synod/vitest";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { inTypeScript } from "../../../starter/replication/implementation/glue.ts";
import { log } from "../../../starter/replication/log.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";
import { ballot, Candidate, errorOf, FEW, implementedBy, type Message } from "./ballot.ts";

const folder = temporaryFolder("conforms");
beforeAll(() => void vi.spyOn(process, "cwd").mockReturnValue(folder));
afterAll(() => void vi.restoreAllMocks());

const correct = implementedBy(Candidate);
const countsStaleVotes = implementedBy(
  class extends Candidate {
    override receive = (from: string) => this.voters.add(from);
  },
);

const sentenceOf = ({ message }: Error) => message.split("\n")[0];

describe("a pass", () => {
  test.each([bag({ noop: "leave" }), set(), fifo()])("includes ignored messages on a $kind", async (network) => {
    const { runs, handlers, timers, faults } = await conforms(ballot(network), correct, { ...FEW, depth: 30 });
    expect([runs, timers.campaign, faults.restart].every((times = 0) => times > 0)).toBe(true);
    expect(handlers.vote?.ignored).toBeGreaterThan(0);
  });

  test("counts the faults of the network, and expects the messages that a partition blocks", async () => {
    const model = ballot(undefined, { timeout: 2, loss: 1, duplication: 1, partition: 1 });
    const { faults, summary } = await conforms(model, correct, FEW);
    expect(Object.keys(faults).sort()).toEqual(["duplication", "loss", "partition"]);
    expect(summary).toMatch(/^candidate follows ballot in 40 runs .* compared messages and states\n +handlers: vote/);
  });

  test("says that no message was duplicated, unless the network delivers messages again by itself", async () => {
    const options = { ...FEW, depth: 30 };
    expect((await conforms(ballot(fifo()), correct, options)).summary).toContain("no duplication");
    expect((await conforms(ballot(set()), correct, options)).summary).not.toContain("no duplication");
  });

  test("waits for asynchronous steps", async () => {
    class Slow extends Candidate {
      override ask = () => new Promise(setImmediate).then(() => super.ask());
    }
    expect((await conforms(ballot(), implementedBy(Slow), FEW)).runs).toBe(40);
  });

  test("is vacuous if a handler never ran", async () => {
    const { code, message } = await errorOf(correct, ballot(), { depth: 1 });
    expect([code, message]).toEqual(["SYN041", "the test is vacuous, because these never ran: candidate: vote"]);
  });

  test("needs all the runs that were asked for", async () =>
    expect((await errorOf(correct, ballot(), { signal: AbortSignal.abort() })).code).toBe("SYN025"));

  test("is what the starter's class gets", () =>
    expect(inTypeScript).toConformTo(log.configured("large"), { runs: 20 }));
});

describe("a departure", () => {
  test("shows a missing guard, though the model never takes that step", async () => {
    const error = await errorOf(countsStaleVotes);
    expect(sentenceOf(error)).toMatch(
      /^candidate 0 departs .* step 4: voters is Set {"voter ."}, but the model has Set {}$/,
    );
    expect(existsSync(join(folder, error.departure.page ?? "none"))).toBe(true);
    // Node prints an uncaught error like this, and the data would push the report off the screen.
    expect(inspect(error)).not.toContain("counterexample:");
  });

  test("shows a missing write, though the crash changes nothing in the model", async () => {
    class Forgetful extends Candidate {
      override persist() {}
    }
    expect(sentenceOf(await errorOf(implementedBy(Forgetful)))).toContain("step 2: term is 0, but the model has 1");
  });

  test("shows a change that was made after saving", async () => {
    const create: Implementation = {
      role: "candidate",
      create(platform) {
        const disk = platform.saved ?? { term: 0 };
        platform.save(disk);
        return new Candidate({ ...platform, saved: disk.term, save: (term) => Object.assign(disk, { term }) });
      },
    };
    expect(sentenceOf(await errorOf(create))).toContain("step 2: term is 0");
  });

  test.each<[string, (term: number) => [string, object][]]>([
    ["in ask to voter 0, term is 2, but the model has 1", (term) => [["voter 0", { type: "ask", term: term + 1 }]]],
    ['it does not send {type: "ask", term: 1} to voter 0, but the model does', () => []],
    ['it sends {type: "hello"} to voter 9, but the model does not', () => [["voter 9", { type: "hello" }]]],
  ])("says that %s", async (problem, messagesFor) => {
    class Wrong extends Candidate {
      override ask = () => messagesFor(this.term).map(([to, message]) => this.platform.send(to, message as Message));
    }
    expect(sentenceOf(await errorOf(implementedBy(Wrong)))).toContain(`step 1: ${problem}`);
  });

  test("may be an exception", async () => {
    const thrown = new Error("no votes, please");
    class Throwing extends Candidate {
      override receive = () => Promise.reject(thrown);
    }
    const error = await errorOf(implementedBy(Throwing));
    expect([sentenceOf(error), error.cause]).toEqual([expect.stringContaining("step 3: it throws: no votes"), thrown]);
  });

  test("may be a message that is sent after its step", async () => {
    class Late extends Candidate {
      override receive(from: string, message: Message) {
        setImmediate(() => this.platform.send(from, message));
        return super.receive(from, message);
      }
    }
    expect(sentenceOf(await errorOf(implementedBy(Late)))).toContain("candidate 0 sends outside its own steps");
  });

  test("that is a late message is shrunk to the step that lacks it", async () => {
    class Late extends Candidate {
      override ask = () => void setImmediate(() => super.ask());
    }
    expect(sentenceOf(await errorOf(implementedBy(Late)))).toMatch(/in step 1: it does not send .* outside its own/);
  });

  test("cannot be pinned down if a node sends after its run, but the test fails", async () => {
    let earlier: Platform<Message> | undefined;
    const create = (platform: Platform<Message>) => {
      earlier?.send("voter 0", { type: "ask", term: 9 });
      earlier = platform;
      return new Candidate(platform);
    };
    expect((await errorOf({ role: "candidate", create })).message).toContain("sends after its run has ended");
  });

  test("is in doubt if it does not recur", async () => {
    let calls = 0;
    class Once extends Candidate {
      override state = () => (calls++ === 0 ? "odd" : super.state());
    }
    expect((await errorOf(implementedBy(Once))).code).toBe("SYN023");
  });

  test("is not what a step that hangs is called", async () => {
    class Hanging extends Candidate {
      override receive = () => new Promise(() => {});
    }
    const error = await errorOf(implementedBy(Hanging), ballot(), { stepTimeout: 0.01 });
    expect([error.code, sentenceOf(error)]).toEqual(["SYN039", expect.stringContaining("candidate 0 hangs in step")]);
  });

  test("can be run again, and kept in traces/, where a check leaves it alone", async () => {
    const { trace = "" } = (await errorOf(countsStaleVotes)).departure;
    const path = join(folder, trace);
    expect((await errorOf(countsStaleVotes, ballot(), { trace: path })).message).toContain("violated after 4 steps");
    expect((await conforms(ballot(), correct, { trace: path })).runs).toBe(1);
    cpSync(path, join(folder, "traces/stale.json"));
    expect((await errorOf(countsStaleVotes, ballot(), { depth: 1 })).message).toContain("saved in traces/stale.json");
    expect((await run(folder, ["replay", "traces/stale.json"])).stderr).toContain("Pass it to `conforms`");
    expect((await run(folder, ["check", "two-phase-commit/", "--strict"])).stdout).not.toContain("stale.json");
    const text = readFileSync(join(folder, "traces/stale.json"), "utf8");
    writeFileSync(join(folder, "traces/stale.json"), text.replaceAll(JSON.parse(text).evidence.details.role, "former"));
    await expect(conforms(ballot(), correct, FEW)).rejects.toThrow("stale.json can no longer be replayed");
    rmSync(join(folder, "traces"), { recursive: true });
  });

  test("satisfies the negated matcher, which a vacuous test does not", async () => {
    await expect(countsStaleVotes).not.toConformTo(ballot(), FEW);
    await expect(expect(countsStaleVotes).toConformTo(ballot(), FEW)).rejects.toThrow("departs from the model");
    await expect(expect(correct).not.toConformTo(ballot(), { depth: 1 })).rejects.toThrow("SYN041");
  });
});

describe("what a node of the model can do", () => {
  type Note = { readonly type: "note" | "own"; readonly value: number };
  const sink = defineNode<object, Note>({ name: "sink", initial: () => ({}), on: { note() {} } });
  const modelWith = (node: Partial<NodeDefinition<object, Note>>, network: Network = fifo(), more = {}) => {
    const source = defineNode({ name: "source", initial: () => ({}), on: {}, ...node } as never);
    return actorSystem({ nodes: { source: [source], sink: [sink] }, network, faults: {}, ...more });
  };
  const note = (value: number) => ({ type: "note", value }) as const;
  const sending = (...values: number[]): Implementation => ({
    role: "source",
    create({ send }) {
      for (const value of values) send("sink 0", note(value));
      return {};
    },
  });
  const inOrder = {
    start(_: object, { send }: { send(to: "sink 0", message: Note): void }) {
      for (const value of [1, 2]) send("sink 0", note(value));
    },
  };

  test("the order of its messages matters only on a FIFO network", async () => {
    expect((await conforms(modelWith(inOrder, bag({ noop: "leave" })), sending(2, 1), FEW)).comparedStates).toBe(false);
    expect(sentenceOf(await errorOf(sending(2, 1), modelWith(inOrder)))).toMatch(/at its start: .* keeps the order/);
  });

  test("its choices are passed on, also to the messages that it handles at once", async () => {
    const source = defineNode<object, Note>({
      name: "source",
      initial: () => ({}),
      toSelf: "at once",
      start: (_, { send, self, choose }) => send(self, { type: "own", value: choose([1, 2]) }),
      on: { own: (_, { value }, { send, choose }) => send("sink 0", note(value + choose([10, 20]))) },
    });
    const implementation: Implementation = {
      role: "source",
      create({ send, self, choose }) {
        send(self, { type: "own", value: choose() });
        return { receive: (_, { value }) => send("sink 0", note(value + choose<number>())) };
      },
    };
    const system = actorSystem({ nodes: { source: [source], sink: [sink] }, network: fifo() });
    expect((await conforms(system, implementation, FEW)).handlers).toEqual({ own: { handled: 40, ignored: 0 } });
  });

  test("a replacement has nothing saved", async () => {
    const seen = new Set<string>();
    const create: Implementation = {
      role: "source",
      view: () => "up",
      create({ reason, saved, save }) {
        seen.add(`${reason} ${saved}`);
        save(1);
        return { state: () => "up" };
      },
    };
    await conforms(
      modelWith({ durable: [], replace() {} }, fifo(), { faults: { restart: 1, destroy: 1 } }),
      create,
      FEW,
    );
    expect([...seen].sort()).toEqual(["replace undefined", "restart 1", "start undefined"]);
  });

  test("being silent, with no state to compare, is vacuous", async () =>
    expect((await errorOf(sending(), modelWith({}))).message).toContain("the role sent nothing"));

  test("reading its clock is refused", async () => {
    const source = defineNode<{ isLate: boolean }, Note>({
      name: "source",
      initial: () => ({ isLate: false }),
      timers: {
        lease: { after: 1, enabled: ({ isLate }) => !isLate, run: (_, { expired }) => ({ isLate: expired("lease") }) },
      },
      on: {},
    });
    const system = actorSystem({ nodes: { source: [source] }, network: fifo(), time: {} });
    const { message } = await errorOf({ role: "source", create: () => ({ timeout() {} }) }, system);
    expect(message).toContain("calls expired()");
  });

  test("losing unsynced writes is refused", async () => {
    const model = modelWith({ initial: () => ({ log: [] }), durable: ["log" as never], unsynced: "prefix" }, fifo(), {
      faults: { restart: 1 },
    });
    expect((await errorOf(sending(), model)).message).toContain("can lose unsynced writes");
  });
});

test.each<[string, object, object?]>([
  ["it has no node of the role canddate", { role: "canddate" }],
  ["unknown field veiw", { veiw: () => 1 }],
  ["create is undefined", { create: undefined }],
  ["has no method `timeout`", { create: () => ({ receive() {} }) }],
  ["cannot create candidate 0: it throws: no", { create: () => Promise.reject(new Error("no")) }],
  ["`create` returns undefined", { create() {} }],
  ["reports no `state`", { create: () => ({}), view: () => 1 }],
  ["`state` of the node that `create` returns is a string", { create: () => ({ state: "follower" }) }],
  ["the result of `view`", { view: async () => 1 }],
  ["`view` returns undefined", { view() {} }],
  ["unknown field numRuns", {}, { numRuns: 5 }],
  ["positive integer", {}, { runs: 0 }],
  ["positive numbers", {}, { time: 0 }],
  ["`trace` is the only run", {}, { trace: "a.json", runs: 2 }],
])("refuses a test with the error: %s", async (problem, change, options = FEW) =>
  expect((await errorOf({ ...correct, ...change }, ballot(), options)).message).toContain(problem),
);

test("refuses a transition system", async () => {
  const system = transitionSystem({ initial: { x: 0 }, actions: [{ name: "stay", reads: [], next: () => ({}) }] });
  expect((await errorOf(correct, system)).message).toContain("it has no nodes");
});

test("a run of `schedules` says what each step has sent and recorded", async () => {
  const [{ events, outputs } = expect.unreachable()] = await fc.sample(schedules(log(), { strategy: "uniform" }), {
    seed: 1,
    numRuns: 1,
  });
  const at = events.findIndex((event) => event.kind === "deliver" && event.message.type === "propose");
  const { node, from } = events[at] as { node: string; from: string };
  expect(outputs).toHaveLength(events.length);
  expect(outputs[at]).toMatchObject({ sent: [{ from: node, to: from, message: { type: "vote" } }], recorded: [] });
  expect(outputs.flatMap(({ recorded }) => recorded)).toContainEqual(expect.objectContaining({ type: "decided" }));
});
