/**
 * The property behind the option `roundTrips` of `replicatedStateMachine`. Without clocks, a server can know that its
 * answer is up to date only by hearing from a quorum after the request was submitted. An answer without such a round
 * trip is *hasty*. chains.ts tracks which servers are behind each answer. The property is a lemma, which fails earlier
 * than a guarantee would.
 */
import { type Address, always, type Property, SynodError, sameValue, sometimes, step, violation } from "synod";
import { type ChainAnswer, createChainObserver } from "./chains.ts";
import { getChains, listRoleMembers, type ObservedMachine } from "./observed.ts";
import { formatId } from "./text.ts";

export interface RoundTrips {
  /** The role of the servers. */
  readonly of: string;
  /** How many of them every answer needs. */
  readonly quorum: number;
}

/** The form for servers whose quorums depend on their state. */
export interface ChangingRoundTrips {
  readonly of: string;
  /** Whether the votes of these servers would elect a server in this state. */
  isQuorum(server: unknown, voters: readonly Address[]): boolean;
}

const NAME = "answers-follow-a-round-trip";

function createHastyAnswerViolation({ id, node, servers }: ChainAnswer, role: string, problem: string) {
  const serversText = servers.length === 0 ? `no ${role}` : `only ${servers.join(" and ")}`;
  return violation(
    `${node} has an answer to ${formatId(id)} after a round trip through ${serversText}, but ${problem}`,
    {
      recordedEarlier: [{ type: "submitted", id }],
    },
  );
}

/** Returns a violation for a hasty answer. It also validates the size of the quorum, since only it sees the nodes. */
function checkFixedQuorum({ of: role, quorum }: RoundTrips, state: ObservedMachine) {
  const { hasty } = getChains(state);
  const { length } = listRoleMembers(state, role, "roundTrips");
  if (quorum > length) throw createOptionError(`needs a \`quorum\` of at most ${length}, the size of the role ${role}`);
  return hasty && createHastyAnswerViolation(hasty, role, `the quorum is ${quorum}`);
}

/**
 * Returns a violation if a step gives an answer whose servers do not rule out a rival leader. The members may change
 * before an answer arrives, so the servers behind it need not be a quorum any more. But they still intersect every
 * quorum of one of them: successive quorums intersect, and a server hears of a further change only through the quorum
 * that has committed the one before it.
 */
function checkChangingQuorum(
  { of: role, isQuorum }: ChangingRoundTrips,
  before: ObservedMachine,
  after: ObservedMachine,
) {
  const { latest } = getChains(after);
  if (latest === undefined || sameValue(latest, getChains(before).latest)) return undefined;
  const all = listRoleMembers(after, role, "roundTrips");
  const others = all.filter((server) => !latest.servers.includes(server));
  const { nodes = {} } = after as { readonly nodes?: Readonly<Record<string, readonly unknown[]>> };
  const involved = nodes[role]?.filter((_, index) => latest.servers.includes(`${role} ${index}`));
  const preventsRival = involved?.some((server) => isQuorum(server, all) && !isQuorum(server, others));
  return preventsRival
    ? undefined
    : createHastyAnswerViolation(latest, role, "by `isQuorum`, that does not rule out a rival leader");
}

/** Returns the observer, the property and its witness. Throws SYN006 for a wrong option. */
export function defineRoundTripLemma(options: RoundTrips | ChangingRoundTrips) {
  const size = isChanging(options) ? undefined : validateRoundTrips(options).quorum;
  const observer = createChainObserver(options.of, size);
  const about = {
    about: "Chains of messages lead from the submission of each request, through a quorum, to its answer.",
    mayBeEmpty: [...Object.keys(observer.initial), "latest"].map((field) => `observed.stateMachineChains.${field}`),
  };
  const property = isChanging(options)
    ? step<ObservedMachine>(NAME, (before, after) => checkChangingQuorum(options, before, after), about)
    : always<ObservedMachine>(NAME, (state) => checkFixedQuorum(options, state), about);
  const invariant: Property<ObservedMachine> = { ...property, shows: ["submitted", "answered"] };
  const witness = sometimes<ObservedMachine>("a-request-is-answered", (state) => getChains(state).answered.size > 0, {
    about: "Otherwise no round trip is checked: record `submitted` and `answered`.",
  });
  return { observer, invariant, witness };
}

const isChanging = (options: RoundTrips | ChangingRoundTrips): options is ChangingRoundTrips =>
  typeof Object(options).isQuorum === "function" && !("quorum" in options);

const createOptionError = (problem: string) =>
  new SynodError("badDefinition", `\`roundTrips\` of replicatedStateMachine ${problem}`, {
    hint: 'Write it as in: roundTrips: { of: "server", quorum: 2 }',
  });

function validateRoundTrips(options: RoundTrips): RoundTrips {
  if (typeof options?.of !== "string") throw createOptionError("needs the role of the servers as `of`");
  const unknown = Object.keys(options).find((name) => name !== "of" && name !== "quorum");
  if (unknown !== undefined) throw createOptionError(`has no option ${unknown}`);
  if (!Number.isInteger(options.quorum) || options.quorum < 1)
    throw createOptionError("needs a positive integer as `quorum`");
  return options;
}
