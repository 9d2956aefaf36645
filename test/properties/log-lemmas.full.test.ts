/** `logLemmas` on scripted histories: what each lemma refuses and allows, and what becomes of wrong accessors. */
import { check, transitionSystem } from "synod";
import { type LogLemmaOptions, logLemmas } from "synod/properties";
import { describe, expect, test } from "vitest";
import { modelOf } from "../support/model-of.ts";

const BLANK = { term: 0, isLeader: false, log: [] as number[], base: 0, commit: 0, match: [] as number[] };
type Server = typeof BLANK;
type State = { readonly at: number; readonly servers: readonly Server[] };
type Change = readonly [server: number, fields: Partial<Server>];

const serversIn = ({ servers }: State) => servers;

/** An entry is its term, and only entries of term 1 are discarded. */
const ACCESSORS = {
  epoch: ({ term }) => term,
  leads: ({ isLeader }) => isLeader,
  entries: ({ log }) => log,
  discarded: ({ base }) => base,
  committed: ({ commit }) => commit,
  matched: ({ match }, peer) => match[peer],
  logEpoch: ({ log, base }) => log.at(-1) ?? Math.min(base, 1),
} satisfies LogLemmaOptions<Server>;

const LEMMAS = logLemmas(serversIn, ACCESSORS).flatMap(({ kind, name }) => (kind === "sometimes" ? [] : [name]));
const allBut = (lemma: string) => LEMMAS.filter((name) => name !== lemma);

/** Servers 0 and 1 get two entries, of which the leader has committed one. */
const OPENING: readonly Change[] = [
  [1, { term: 1 }],
  [0, { term: 1, isLeader: true, log: [1] }],
  [1, { term: 1, log: [1] }],
  [0, { match: [0, 1], commit: 1 }],
  [0, { log: [1, 1] }],
  [1, { log: [1, 1] }],
];

function checked(changes: readonly Change[], options: object = {}, read = serversIn) {
  const next = ({ at, servers }: State) => {
    const [index, fields] = [...OPENING, ...changes][at] ?? [];
    return (
      fields && { at: at + 1, servers: servers.map((old, each) => (each === index ? { ...old, ...fields } : old)) }
    );
  };
  const system = transitionSystem<State>({
    initial: { at: 0, servers: [BLANK, BLANK, BLANK] },
    actions: [{ name: "next", reads: ["at", "servers"], next }],
  });
  return check(modelOf(system, ...logLemmas(read, { ...ACCESSORS, ...options })));
}

describe("a lemma", () => {
  test.for<[string, string, ...Change[]]>([
    ["epochs-never-decrease", "server 1 falls from 1 to 0", [1, { term: 0 }]],
    ["epochs-have-one-leader", "server 0 and server 1 both lead epoch 1", [1, { isLeader: true }]],
    ["leaders-have-a-majority", "only 1 of 3 servers", [1, { term: 2, isLeader: true }]],
    ["logs-of-an-epoch-agree", "differ in entry 1", [2, { term: 1, log: [0, 1] }]],
    ["accepted-entries-are-kept", "server 1 drops or changes entry 2", [1, { base: 1, log: [] }]],
    ["committed-entries-are-kept", "server 0 drops or changes entry 1", [0, { term: 2, log: [2] }]],
    ["committed-entries-are-kept", "server 2 drops or changes entry 1", [2, { base: 1 }], [2, { base: 0 }]],
    ["commits-stay-within-the-log", "server 2 has committed entry 1", [2, { commit: 1 }]],
    ["matches-are-true", "server 2 matches up to entry 2", [0, { match: [0, 1, 2] }]],
    ["matches-are-true", "has not entered epoch 1", [2, { log: [1, 1] }], [0, { match: [0, 1, 2] }]],
    ["leaders-hold-all-commits", "server 2 leads epoch 2, but lacks entry 1", [2, { term: 2, isLeader: true }]],
    ["electable-nodes-hold-all-commits", "server 1 lacks entry 3", [0, { log: [1, 1, 1], commit: 3 }]],
    ["electable-nodes-hold-all-commits", "lacks entry 1 as server 2", [2, { log: [0], commit: 1 }]],
  ])("%s reports: %s", async ([lemma, message, ...changes]) => {
    const result = await checked(changes, { without: allBut(lemma) });
    expect(result.verdict).toBe("violated");
    expect(JSON.stringify(result)).toMatch(
      new RegExp(`${message}[^"]*This is a lemma, which assumes[^"]*It reads the accessors e`),
    );
  });

  test.for<[string, ...Change[]]>([
    ["a snapshot that keeps the suffix", [1, { base: 1, log: [1] }]],
    ["a snapshot that wipes a conflicting log", [2, { term: 1, log: [0, 0] }], [2, { base: 1, log: [] }]],
    ["an older snapshot with a longer log", [1, { base: 1, log: [1] }], [1, { term: 2, base: 0, log: [1, 1] }]],
    ["a match for a snapshot in flight", [0, { base: 1, log: [1], match: [0, 1, 1] }]],
    ["a match for an old entry that all hold", [2, { log: [1] }], [0, { commit: 0, match: [0, 1, 1] }]],
    ["any match of the leader itself", [0, { match: [-1, 1] }]],
    ["a volatile commit index", [0, { base: 1, log: [1] }], [0, { isLeader: false, commit: 0 }]],
    [
      "a deposed leader with an outdated log and match",
      [1, { term: 2 }],
      [0, { match: [0, 2] }],
      [2, { term: 2, isLeader: true, log: [1, 2] }],
      [1, { term: 2, log: [1, 2], commit: 2 }],
    ],
  ])("allows %s", async ([, ...changes]) => {
    expect(await checked(changes)).toMatchObject({ verdict: "held", warnings: [] });
  });

  test.for(LEMMAS)("%s requires exactly the accessors that it reads", async (lemma) => {
    for (const [name, accessor] of Object.entries(ACCESSORS).filter(([each]) => each !== "discarded")) {
      const options = { without: allBut(lemma) };
      const isRead = await checked([], { ...options, [name]: () => accessor }).then(
        () => false,
        () => true,
      );
      const omitting = () => checked([], { ...options, [name]: undefined });
      if (isRead) expect(omitting).toThrow(`needs the accessor \`${name}\` for ${lemma}`);
      else expect((await omitting()).verdict).toBe("held");
    }
  });
});

describe("a match for an older entry, at a server that has not entered the leader's epoch,", () => {
  /** Server 0 leads again, and still counts the entry 2 of server 1. Server 2 is in the given state. */
  async function verdictWith(third: Partial<Server>, options: object = {}) {
    const leadsAgain: Change = [0, { term: 3, log: [1, 1, 3], match: [0, 2] }];
    const without = allBut("matches-are-true");
    return (await checked([[2, { term: 3, ...third }], leadsAgain], { without, ...options })).verdict;
  }

  test.for<[string, string, Partial<Server>]>([
    ["violated", "has no entries", {}],
    ["violated", "lacks it", { log: [1] }],
    ["violated", "has another", { log: [1, 2] }],
    ["held", "holds it too", { log: [1, 1] }],
    ["held", "has it in a snapshot", { base: 2 }],
  ])("is %s if the third server %s", async ([verdict, , third]) => {
    expect(await verdictWith(third)).toBe(verdict);
  });

  test("is allowed if only a recovering server lacks it", async () => {
    expect(await verdictWith({}, { recovering: ({ log }: Server) => log.length === 0 })).toBe("held");
  });

  test.for([
    ["held", "server 0"],
    ["violated", "server 2"],
  ] as const)("is %s if server 2 lacks it, and %s is the only member", async ([verdict, member]) => {
    const isQuorum = (_: Server, voters: readonly string[]) => voters.includes(member);
    expect(await verdictWith({}, { isQuorum })).toBe(verdict);
  });
});

describe("with `isQuorum`", () => {
  const isMajority = (_: Server, voters: readonly string[]) => voters.length > 1;
  const violatedWith = async (isQuorum: typeof isMajority, ...changes: Change[]) =>
    (await checked(changes, { isQuorum })).properties.flatMap(({ name, status }) =>
      status === "violated" ? name : [],
    );

  test("a leader needs a quorum only when it is elected", async () => {
    const isQuorum = ({ log }: Server, voters: readonly string[]) => voters.length > (log.length > 1 ? 2 : 1);
    expect(await checked([], { isQuorum })).toMatchObject({ verdict: "held", warnings: [] });
    expect(await violatedWith(isMajority, [1, { term: 2, isLeader: true }])).toEqual(["leaders-have-a-majority"]);
    expect(await violatedWith(() => false)).toEqual(["leaders-have-a-majority"]);
  });

  test("two servers must not be electable by disjoint quorums", async () => {
    const isQuorum = ({ log }: Server, voters: readonly string[]) => voters.length > (log.length > 2 ? 0 : 1);
    expect(await violatedWith(isQuorum, [0, { log: [1, 1, 1] }])).toEqual(["electable-quorums-intersect"]);
  });
});

describe("a wrong accessor", () => {
  test.for(Object.keys(ACCESSORS))("is an error if %s returns the wrong kind of value", async (name) => {
    for (const value of [Number.NaN, "1", null, {}, ...(name === "matched" ? [-1, 0.5] : [undefined])])
      await expect(checked([], { [name]: () => value })).rejects.toThrow(`\`${name}\` returns`);
  });

  test("is an error if the entries are a misspelt field", () =>
    expect(checked([], { entries: ({ log }: Server) => log.map(() => undefined) })).rejects.toThrow("with undefined"));

  test("is an error if `discarded` is forgotten", () =>
    expect(checked([[0, { commit: 2, base: 2, log: [] }]], { discarded: undefined })).rejects.toThrow(
      "no `discarded`",
    ));

  test("is an error if the servers are missing or change", async () => {
    await expect(checked([], {}, () => undefined as never)).rejects.toThrow("the servers are undefined");
    await expect(checked([], {}, () => [])).rejects.toThrow("the servers are an empty array");
    const followers = ({ servers }: State) => servers.filter(({ isLeader }) => !isLeader);
    await expect(checked([], {}, followers)).rejects.toThrow("3 servers have become 2");
  });

  test.for<[string, LogLemmaOptions<Server>]>([
    ["a constant epoch", { epoch: () => 1 }],
    ["a constant logEpoch", { logEpoch: () => 1 }],
    ["a logEpoch on another scale", { logEpoch: ({ log }) => 100 * log.length }],
    ["no leader", { leads: () => false }],
    ["no commit", { committed: () => 0 }],
    ["a Map read with the wrong key", { matched: () => undefined }],
    ["an index as committed", { committed: ({ commit }) => Math.max(0, commit - 1) }],
    ["an index as discarded", { discarded: ({ base }) => base + 1 }],
    ["indices into a log with a sentinel", { entries: ({ log }) => [0, ...log] }],
  ])("is vacuous for %s", async ([, options]) => {
    expect(await checked([], options)).toMatchObject({ inconclusive: { kind: "vacuous" } });
  });
});

test.for<[string, object]>([
  ["has no option discard", { discard: () => 0 }],
  ["needs a function as `discarded`", { discarded: 0 }],
  ["needs an array of lemmas", { without: ["matches"] }],
  ["needs an array of lemmas", { without: "matches-are-true" }],
  ["leaves out every lemma", { without: LEMMAS }],
])("wrong options are refused: %s", ([message, options]) => {
  expect(() => checked([], options)).toThrow(message);
});

test("the servers must come first", () => {
  expect(() => logLemmas(ACCESSORS as never, {})).toThrow("takes a function that returns the servers");
});
