/** Generates the facts of a plausible protocol, with random options and an occasional mistake. */
import { type Guarantee, type Fact as LogFact, requestList, type StorageFact } from "synod/properties";
import { listOf, type Options, type Recorded, range } from "../oracle/guarantees.ts";

type Fact = LogFact | StorageFact;

export const GUARANTEES: Guarantee[] = ["agreement", "integrity", "in-order-execution", "exactly-once", "gc-safety"];
const NODES = ["node 0", "node 1", "node 2"];

/** Its states repeat, so that a read can match several positions. */
const toggle = { initial: 0, apply: (state: number) => ({ state: 1 - state, reply: state }) };

export function historyFrom(seed: number): { options: Options; steps: Recorded[][] } {
  let random = Math.imul(seed + 1, 0x9e3779b1);
  const below = (end: number) => {
    random = (Math.imul(random, 1664525) + 1013904223) >>> 0;
    return Math.floor((random / 2 ** 32) * end);
  };
  const pick = <Item>(items: readonly Item[]) => items[below(items.length)] as Item;
  const isWrong = () => below(25) === 0;

  const without = GUARANTEES.filter(() => below(6) === 0).slice(0, 4);
  const mayStore = !without.includes("gc-safety") || !without.includes("agreement");
  const options = {
    program: pick([requestList, toggle]),
    firstSlot: pick([0, 1] as const),
    snapshots: pick(["own", "own", "any", "majority"] as const),
    replicas: 3,
    lateDecisions: below(3) === 0,
    reads: !without.includes("exactly-once") && below(2) === 0,
    refusals: below(2) === 0,
    ...(mayStore && below(3) === 0 && { quorum: 2 }),
    without,
  } as Options & { firstSlot: number };
  const { program, firstSlot } = options;

  const requests: string[] = [];
  const openReads: string[] = [];
  const log: { id: string | string[] | null; refused: string[] }[] = [];
  const next = new Map(NODES.map((node) => [node, 0]));
  const facts: Recorded[] = [];
  const delayed: Recorded[] = [];
  const record = (node: string, fact: Fact) => facts.push({ ...fact, node });

  function runTo(end: number) {
    const replies = new Map<string, unknown>();
    let state = program.initial;
    for (const { id, refused } of log.slice(0, Math.max(0, end)))
      for (const each of listOf(id).filter((one) => !refused.includes(one))) {
        if (replies.has(each)) continue;
        const result = program.apply(state, each);
        replies.set(each, result.reply);
        state = result.state;
      }
    return { state, replies };
  }
  const stateAt = (end: number) => runTo(isWrong() ? end - 1 : end).state;
  const executedEnd = () => Math.max(...next.values());

  function submit(node: string) {
    requests.push(`w${requests.length}`);
    if (!isWrong()) record(node, { type: "submitted", id: requests.at(-1) as string });
  }

  function decide(node: string) {
    if (requests.length === 0 || below(2) === 0) submit(node);
    const id = pick([null, pick(requests), requests.at(-1) as string, [...new Set([pick(requests), pick(requests)])]]);
    const slot = firstSlot + log.length;
    log.push({ id, refused: listOf(id).filter(() => options.refusals && below(3) === 0) });
    if (options.quorum)
      for (const each of NODES.slice(isWrong() ? 2 : below(2))) record(each, { type: "stored", slot, id });
    const isLate = options.lateDecisions ? below(2) === 0 : isWrong();
    (isLate ? delayed : facts).push({ type: "decided", slot, id, node });
  }

  function execute(node: string) {
    const at = Math.max(0, (next.get(node) ?? 0) + (isWrong() ? pick([-1, 1]) : 0));
    const entry = log[at];
    if (entry === undefined) return;
    const isDouble = !options.refusals && at + 1 < log.length && below(4) === 0;
    const end = at + (isDouble ? 2 : 1);
    const id = isWrong() ? pick(requests) : entry.id;
    record(node, {
      type: "executed",
      slot: firstSlot + end - 1,
      state: stateAt(end),
      ...(isDouble ? { first: firstSlot + at } : below(2) === 0 && { id }),
      ...(options.refusals && { refused: isWrong() ? pick([[], [pick(requests)]]) : entry.refused }),
    });
    next.set(node, end);
  }

  function answer(node: string) {
    const { replies } = runTo(options.refusals ? executedEnd() : log.length);
    if (replies.size === 0) return;
    const [id, reply] = pick([...replies]);
    record(node, { type: "answered", id: isWrong() ? pick(requests) : id, reply });
  }

  function read(node: string) {
    if (!options.reads) return;
    if (openReads.length > 0 && below(3) > 0) {
      const end = below(3) === 0 ? (next.get(node) ?? 0) : executedEnd();
      record(node, { type: "answered", id: openReads.shift() as string, reply: stateAt(end) });
    } else {
      openReads.push(`r${facts.length}-${steps.length}`);
      record(node, { type: "submitted", id: openReads.at(-1) as string, readOnly: true });
    }
  }

  function collect(node: string) {
    const end = below((next.get(node) ?? 0) + 1);
    record(node, { type: "snapshotted", next: firstSlot + end, state: stateAt(end) });
    if (below(2) === 0) record(node, { type: "discarded", before: firstSlot + end + Number(isWrong()) });
  }

  function disturb(node: string) {
    const at = below(log.length + 1);
    const slot = firstSlot + at;
    const restore = () => {
      record(node, { type: "restored", next: slot, state: stateAt(at) });
      next.set(node, at);
    };
    const replace = () => {
      record(node, { type: "replaced" });
      next.set(node, 0);
    };
    const decideAgain = () => log[at] && record(node, { type: "decided", slot, id: isWrong() ? null : log[at].id });
    const drop = () =>
      options.quorum &&
      record(
        node,
        pick<Fact>([
          { type: "truncated", from: slot },
          { type: "stored", slot, id: null },
        ]),
      );
    pick([restore, replace, decideAgain, drop, drop])();
  }

  const catchUp = () => facts.push(...delayed.splice(below(delayed.length), 1));
  const moves = [
    submit,
    decide,
    decide,
    execute,
    execute,
    execute,
    execute,
    answer,
    read,
    read,
    collect,
    disturb,
    catchUp,
  ];
  const steps: Recorded[][] = [];
  for (const _ of range(0, 6 + below(14))) {
    for (const _ of range(0, 1 + below(2))) pick(moves)(pick(NODES));
    steps.push(facts.splice(0));
  }
  return { options, steps: [...steps, below(4) === 0 ? [] : delayed] };
}
