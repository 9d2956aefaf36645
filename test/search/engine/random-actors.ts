/**
 * Generates plans for random actor systems: nodes with random rules, on every network type, with every fault, and with
 * observers. Because the rules are meaningless, they exercise behaviour that no sensible protocol has. Many of the
 * systems are infinite, so a search needs a limit. defined-actors.ts turns the plans into definitions.
 */
import * as fc from "fast-check";

type Field = "at" | "kept";
/**
 * A literal number or the source of one: the message, the node itself, or the node that it replaces. `has` tests
 * whether an optional field of the message is defined. Some messages lack it, and it is undefined in others.
 */
export type Source = 0 | 1 | 2 | "tag" | "has" | "at" | "index" | "old";

export type Deed =
  | { readonly do: "set" | "add"; readonly field: Field; readonly value: Source }
  | { readonly do: "push" | "record"; readonly value: Source }
  | { readonly do: "send" | "broadcast"; readonly to: string; readonly type: string; readonly value: Source }
  /** Sends the node's array, or replaces it with the array in the message. */
  | { readonly do: "share" }
  | { readonly do: "take" }
  /** Reports a bound, adds or removes a field, or makes a field an alias of the array. */
  | { readonly do: "reached" | "mark" | "alias" };

export interface Guard {
  /** `sender` is the index of the node that sent the message. */
  readonly field: Field | "index" | "sender";
  readonly is: readonly number[];
}

/** A local step of a node, or one case of a message handler. The first rule whose guard holds is applied. */
export interface Rule {
  readonly when?: Guard;
  readonly deeds: readonly Deed[];
}

export interface NodePlan {
  /** Whether the state is an array rather than an object. */
  readonly isList?: true;
  readonly initial: 0 | 1 | "index";
  readonly on: Readonly<Record<string, readonly Rule[]>>;
  readonly toSelf?: "at once" | readonly string[];
  readonly start?: readonly Rule[];
  readonly timers?: Readonly<Record<string, Rule>>;
  readonly actions?: Readonly<Record<string, Rule>>;
  readonly durable?: readonly string[];
  readonly restart?: readonly Rule[];
  readonly replace?: readonly Rule[];
}

type Allowance =
  number | { readonly times: number; readonly only: readonly string[]; readonly messages?: readonly string[] };

export interface ExtensionPlan {
  /** Whether the extended handlers change `self`, or return a state with all fields or with only their own. */
  readonly style: "changes" | "spreads" | "rebuilds";
  /** What the extension does before and after it calls `plain`. */
  readonly before: readonly Deed[];
  readonly after: readonly Deed[];
  readonly layers: number;
}

export interface UnionPlan {
  /** Whether handlers switch to another variant by changing `self` or by returning it. */
  readonly style: "changes" | "returns";
  /** The durable fields among the discriminant and the fields of single variants. */
  readonly durable: readonly string[];
}

export interface ActorPlan {
  readonly network: "bag leave" | "bag consume" | "fifo leave" | "fifo consume" | "set";
  readonly faults: { readonly [Fault in "loss" | "duplication" | "restart" | "destroy" | "timeout"]?: Allowance };
  /** The maximum length of a reply chain. */
  readonly hops: number;
  readonly nodes: Readonly<Record<"x" | "y" | "z", readonly NodePlan[]>>;
  /** The number of idle nodes, which are added so that there are more components than mask bits. */
  readonly crowd: number;
  /** Whether nodes are made of extensions. */
  readonly inLayers?: boolean;
  /** An extension of every node (extended-actors.ts). */
  readonly extension?: ExtensionPlan;
  /** Makes the states discriminated unions (union-actors.ts). */
  readonly union?: UnionPlan;
  readonly observers: readonly { readonly of?: string; readonly kind: "fold" | "last" | "all" | "count" | "some" }[];
}

/** An address. If no node has it, `x 0` is used instead. */
const address = fc.constantFrom("x 0", "x 1", "x 2", "y 0", "y 1", "y 2", "z 0");
const type = fc.constantFrom("a", "b", "c");
const value = fc.constantFrom<Source[]>(0, 0, 1, 2, "tag", "has", "at", "index", "old");
const field = fc.constantFrom<Field[]>("at", "kept");

/** Like `fc.record`, but omits undefined fields so that counterexamples are easier to read and paste. */
function record<T extends object>(
  fields: {
    [Name in keyof T]-?: fc.Arbitrary<T[Name] | undefined>;
  },
): fc.Arbitrary<T> {
  const present = (each: object) => Object.fromEntries(Object.entries(each).filter(([, item]) => item !== undefined));
  return fc.record(fields as Record<string, fc.Arbitrary<unknown>>).map((each) => present(each) as T);
}

/** Returns an arbitrary that has a value in `share` percent of cases. */
function perhaps<T>(share: number, arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> {
  return weighed([100 - share, fc.constant(undefined)], [share, arbitrary]);
}

function weighed<T>(...choices: readonly (readonly [weight: number, fc.Arbitrary<T>])[]): fc.Arbitrary<T> {
  return fc.oneof(...choices.map(([weight, arbitrary]) => ({ weight, arbitrary })));
}

const send: fc.Arbitrary<Deed> = fc.record({
  do: fc.constant("send" as const),
  to: weighed([4, address], [1, fc.constantFrom("self", "sender")]),
  type,
  value,
});

const deed = weighed<Deed>(
  [6, fc.record({ do: fc.constantFrom("set" as const, "add" as const), field, value })],
  [6, send],
  [2, fc.record({ do: fc.constant("broadcast" as const), to: fc.constantFrom("x", "y", "z"), type, value })],
  [2, fc.record({ do: fc.constantFrom("record" as const, "push" as const), value })],
  [2, fc.constant({ do: "mark" })],
  [
    1,
    fc.record({
      do: fc.constantFrom("reached" as const, "alias" as const, "share" as const, "take" as const),
    }),
  ],
);

const guard = fc.record({
  field: fc.constantFrom<Guard["field"][]>("at", "at", "kept", "index"),
  is: fc.subarray([0, 1, 2]),
});
const deeds = (maxLength: number) => fc.array(deed, { maxLength });
const rule = record<Rule>({ when: perhaps(40, guard), deeds: deeds(3) });
const rules = fc.array(rule, { minLength: 1, maxLength: 2 });

/** Most local steps run only once, to keep the state space finite. */
const once = fc.tuple(fc.nat({ max: 1 }), deeds(2)).map(
  ([at, before]): Rule => ({
    when: { field: "at", is: [at] },
    deeds: [...before, { do: "set", field: "at", value: (at + 1) as Source }],
  }),
);
/** A rule shared by several triggers, which therefore share one function. */
const shared: Rule = { when: { field: "at", is: [0] }, deeds: [{ do: "set", field: "at", value: 1 }] };
const initiative = weighed<Rule>([6, once], [2, rule], [1, fc.constant(shared)]);
const named = <T>(names: readonly string[], arbitrary: fc.Arbitrary<T>) =>
  fc.dictionary(fc.constantFrom(...names), arbitrary, { minKeys: 1, maxKeys: names.length, noNullPrototype: true });

const node = record<NodePlan>({
  isList: perhaps(10, fc.constant(true as const)),
  initial: fc.constantFrom<NodePlan["initial"][]>(0, 0, 1, "index"),
  on: named(["a", "b", "c"], rules),
  toSelf: perhaps(30, fc.constantFrom<NodePlan["toSelf"][]>("at once", ["a"], ["b", "c"])),
  start: perhaps(60, rules),
  // With a timeout budget, a timer stops eventually even if it changes nothing.
  timers: perhaps(
    60,
    named(["tick", "tock"], weighed([3, initiative], [4, send.map((each): Rule => ({ deeds: [each] }))])),
  ),
  // One action has the same name as a message type.
  actions: perhaps(40, named(["act", "a"], initiative)),
  durable: perhaps(50, fc.subarray(["at", "kept", "list", "extra", "copy"])),
  restart: perhaps(50, rules),
  replace: perhaps(30, rules),
});

const members = (most: number) =>
  weighed(
    [1, fc.array(node, { minLength: 1, maxLength: most })],
    [1, fc.tuple(node, fc.nat({ max: most - 1 })).map(([each, more]) => Array<NodePlan>(more + 1).fill(each))],
  );

const times = fc.constantFrom(1, 0, 1, 2);
const allowance = weighed<Allowance>([7, times], [3, fc.record({ times, only: fc.subarray(["x 0", "x 1", "y 0"]) })]);

/** Some faults only affect certain message types. */
const striking = allowance.chain((each) =>
  typeof each === "number"
    ? fc.constant(each)
    : fc.subarray(["a", "b", "c"]).map((messages): Allowance => ({ ...each, messages })),
);

export const actorPlans: fc.Arbitrary<ActorPlan> = fc.record({
  network: fc.constantFrom<ActorPlan["network"][]>("bag leave", "bag consume", "fifo leave", "fifo consume", "set"),
  faults: record<ActorPlan["faults"]>({
    loss: perhaps(30, striking),
    duplication: perhaps(30, striking),
    restart: perhaps(30, allowance),
    destroy: perhaps(30, allowance),
    timeout: perhaps(75, allowance),
  }),
  hops: fc.constantFrom(1, 2, 2, 3),
  nodes: fc.record({
    x: members(3),
    y: weighed<readonly NodePlan[]>([1, fc.constant([])], [2, members(2)]),
    z: weighed<readonly NodePlan[]>([3, fc.constant([])], [1, members(1)]),
  }),
  crowd: weighed([96, fc.constant(0)], [4, fc.constantFrom(10, 16, 33, 70, 130)]),
  inLayers: fc.boolean(),
  observers: fc.array(
    record<ActorPlan["observers"][number]>({
      of: perhaps(50, address),
      kind: fc.constantFrom<ActorPlan["observers"][number]["kind"][]>("fold", "last", "all", "count", "some"),
    }),
    { maxLength: 2 },
  ),
});

/** Deeds that neither add nor remove a field: a returned state must have all fields. */
const keepsFields = (each: Deed) => each.do !== "mark" && each.do !== "alias";
const localDeeds = fc.array(
  fc.oneof<fc.Arbitrary<Deed>[]>(
    fc.record({ do: fc.constantFrom("set" as const, "add" as const), field, value }),
    fc.record({ do: fc.constantFrom("record" as const, "push" as const), value }),
  ),
  { maxLength: 2 },
);

/** Nodes with extensions, mostly over handlers that return their state. */
export const extendedPlans: fc.Arbitrary<ActorPlan> = fc
  .tuple(
    actorPlans,
    fc.record<ExtensionPlan>({
      style: fc.constantFrom("changes", "spreads", "rebuilds"),
      before: localDeeds,
      after: localDeeds,
      layers: fc.constantFrom(1, 2),
    }),
  )
  .map(([plan, extension]) => {
    const simplified = (name: string, part: unknown) => {
      if (name === "isList") return undefined;
      return name === "deeds" ? (part as Deed[]).filter(keepsFields) : part;
    };
    return { ...plan, nodes: JSON.parse(JSON.stringify(plan.nodes), simplified), crowd: 0, extension };
  });

const change: fc.Arbitrary<Deed> = fc.record({
  do: fc.constantFrom("set" as const, "add" as const),
  field,
  value: fc.constantFrom<Source[]>(1, 1, 2, "tag"),
});
const reply = fc.record({ do: fc.constant("send" as const), to: fc.constant("sender"), type: fc.constant("b"), value });
const bySender = fc.record({ field: fc.constant("sender" as const), is: fc.constantFrom([0], [1]) });
const atFirst: Guard = { field: "at", is: [0] };
const reacting = (...more: fc.Arbitrary<Deed>[]) =>
  record<Rule>({
    when: perhaps(75, weighed<Guard>([3, bySender], [1, guard], [2, fc.constant(atFirst)])),
    deeds: fc.tuple(change, ...more),
  });

/**
 * Small systems of clients (x) and servers (y). All clients broadcast equal requests and all servers send equal
 * replies, but handlers may ignore some senders. A reduction can therefore remove one of two equal messages and keep
 * the other.
 */
export const requestPlans: fc.Arbitrary<ActorPlan> = fc
  .record({
    network: fc.constantFrom<ActorPlan["network"][]>("bag leave", "bag consume", "set", "set"),
    sizes: fc.constantFrom([2, 1], [1, 2]),
    onRequest: fc.oneof(reacting(), reacting(reply), reacting(reply)),
    onReply: reacting(),
    asksAgain: fc.boolean(),
  })
  .map(({ network, sizes: [clients, servers], onRequest, onReply, asksAgain }) => {
    const request: Deed = { do: "broadcast", to: "y", type: "a", value: "at" };
    const again: Rule = { when: { field: "at", is: [1] }, deeds: [request, { do: "set", field: "at", value: 2 }] };
    const client: NodePlan = {
      initial: 0,
      start: [{ deeds: [request] }],
      on: { b: [onReply] },
      ...(asksAgain && { actions: { act: again } }),
    };
    const server: NodePlan = { initial: 0, on: { a: [onRequest] } };
    const nodes = { x: Array<NodePlan>(clients).fill(client), y: Array<NodePlan>(servers).fill(server), z: [] };
    return { network, faults: {}, hops: 2, nodes, crowd: 0, observers: [] };
  });
