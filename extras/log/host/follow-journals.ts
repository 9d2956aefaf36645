/**
 * Trace validation for host journals. Journals record complete events, so they can be replayed directly, without a
 * search. Messages from processes that keep no journal, such as clients, are accepted without being checked.
 */
import { statSync } from "node:fs";
import { crc32 } from "node:zlib";
import { type FollowOptions, Limits, REASONS } from "../../follow/limits.ts";
import { differences } from "../../follow/matching.ts";
import type { Followed, Unexplained } from "../../follow/result.ts";
import {
  type Address,
  findDuplicateName,
  type Message,
  pluralise,
  roleOf,
  SynodError,
  sameValue,
  summariseError,
} from "../../internal.ts";
import type { Letter } from "./caller.ts";
import { digestOf, HostedNode, type HostedSystem, isLost, writerOf } from "./hosted-node.ts";
import { type JournalLine, JournalReader } from "./journal.ts";
import { lastStepsOf } from "./last-steps.ts";
import { isUnsupported } from "./unsupported.ts";

/** A mismatch between a journal line and the model. */
type Fault = Partial<Pick<Unexplained, "differences" | "reason">>;

/**
 * Validates the journals of all nodes, given their paths. The hosts may keep running meanwhile. Throws SYN024 if a
 * journal is missing or corrupt, and SYN006 for a node that a host cannot run.
 */
export function followJournals(system: HostedSystem, paths: readonly string[], options: FollowOptions = {}): Followed {
  const limits = new Limits(options);
  const members = membersOf(system, paths);
  const nodes = members.map(({ node }) => node);
  const last = lastStepsOf(system, nodes);
  let explained = 0;
  let steps = 0;
  const result = (verdict: Followed["verdict"], reason?: string): Followed => {
    const { model, run } = last.shown(limits.replayTimer());
    return { model, run, verdict, explained, about: explained, ...(reason && { reason }) };
  };
  const refused = ({ node, next }: Member, fault: Fault): Followed => {
    const { n = 0, event } = next ?? {};
    const about = explained + members.reduce((sum, each) => sum + each.skipRest(), 0);
    const { model, run, possible } = last.shown(limits.replayTimer());
    const line = { line: n, node: node.identity.address, ...(event && { event }), differences: [] };
    const unexplained = { ...line, ...fault, possible };
    return { model, run, verdict: "not explained", explained, about, unexplained };
  };
  for (const member of inOrder(members)) {
    const line = member.next as JournalLine;
    const { node } = member;
    const { version = node.version } = line;
    const isUpgrade = version !== node.version;
    if (isUpgrade) node.behaveAs(system.nodeOf(node.identity.address, node.nodes, version), version);
    const fault = faultIn(line, member, members);
    if (fault !== undefined) return refused(member, fault);
    member.next = undefined;
    const { event, sentIn = 0 } = line;
    if (event !== undefined) {
      last.add({ event, sentIn });
      steps++;
    }
    if (isUpgrade) last.clear();
    limits.progress("searching", ++explained);
    const limit = limits.exceeded();
    if (limit) return result("gave up", `${REASONS[limit]} after ${pluralise(explained, "line")}`);
  }
  const stuck = members.find(({ next }) => next !== undefined);
  if (stuck !== undefined) return refused(stuck, neverSent(stuck.next as JournalLine));
  return steps > 0 ? result("explained") : result("gave up", "there are no steps");
}

/** Yields the member whose line comes next in causal order, so that every message is sent before it is delivered. */
function* inOrder(members: readonly Member[]): Generator<Member> {
  // In a model, all nodes have already started in the initial state.
  for (const member of members) if (member.next?.event?.kind === "start") yield member;
  let isOver = false;
  while (!isOver) {
    isOver = true;
    for (const member of members)
      for (let line = member.peek(); line !== undefined && isDue(line, member, members); line = member.peek()) {
        isOver = false;
        yield member;
      }
  }
}

/** A node with its journal. */
class Member {
  readonly node: HostedNode;
  next: JournalLine | undefined;
  /** The undelivered messages, keyed by the number of the step that sent them. Small ones are kept as digests. */
  readonly sent = new Map<number, (number | Letter)[]>();
  /** The number of the step before the first line. Messages sent up to that step are not checked. */
  readonly before: number;
  /** The step numbers of the node's restarts. */
  readonly restarts: number[] = [];
  /** The highest step number that another node's journal has referred to. */
  wanted = 0;
  private readonly reader: JournalReader;
  private end: number;

  constructor(node: HostedNode, first: JournalLine, reader: JournalReader) {
    this.node = node;
    this.reader = reader;
    this.end = reader.bytes;
    const { n, state } = first;
    this.next = state === undefined ? first : { n, state };
    this.before = state === undefined ? 0 : n;
    // The journal starts with a state, as it does after a disk loss.
    if (state !== undefined) Object.assign(node, { state, count: n });
  }

  /** Returns the next line. Lines appended since the start are read only as far as other journals refer to them. */
  peek(): JournalLine | undefined {
    if (this.next === undefined && (this.reader.read < this.end || this.node.count < this.wanted)) {
      this.next = this.reader.next();
      // The rest of the file may be zeros or a partially written line.
      if (this.next === undefined) this.end = this.reader.read;
    }
    const { address } = this.node.identity;
    if (this.next === undefined && this.node.count < this.wanted && this.reader.isReplaced)
      throw new SynodError("cannotRead", `the journal of ${address} was compacted while it was being read`, {
        hint: "Follow the journals again.",
      });
    return this.next;
  }

  /** Skips the remaining lines and returns how many there were. */
  skipRest(): number {
    let count = 0;
    while (this.peek() !== undefined) {
      this.next = undefined;
      count++;
    }
    return count;
  }
}

function membersOf(system: HostedSystem, paths: readonly string[]): Member[] {
  const journals = paths.flatMap((path) => {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory())
      throw new SynodError("cannotRead", `cannot read ${path}: it is a folder`, {
        hint: "Pass the journal.ndjson file inside it.",
      });
    const reader = new JournalReader(path);
    const first = reader.next();
    if (first === undefined && reader.bytes === 0) throw new SynodError("cannotRead", `there is no journal in ${path}`);
    return first === undefined ? [] : [{ first, reader, self: (first.event ?? first).node as Address }];
  });
  const given = journals.map(({ self }) => self);
  const twice = findDuplicateName(given);
  if (twice !== undefined) throw new SynodError("cannotRead", `there are two journals of ${twice}`);
  const all = journals.flatMap(({ first }) => first.nodes ?? []);
  const nodes = [...new Set([...all, ...given])];
  return journals.map(({ first, reader, self }) => {
    if (first.event?.kind === "replace" && first.state === undefined)
      throw new SynodError("cannotRead", `the journal of ${self} begins after the loss of its disk`, {
        hint: "Start the node once with `compactAfter: 1`: a journal that begins with a state can be followed.",
      });
    const definition = system.nodeOf(self, nodes, first.version);
    const node = new HostedNode(definition, self, nodes, system.inPlace, system.large);
    node.behaveAs(definition, first.version ?? node.version);
    return new Member(node, first, reader);
  });
}

/** Returns whether the step that sent this line's message has already been replayed. */
function isDue({ event, sentIn = 0 }: JournalLine, { node }: Member, members: readonly Member[]): boolean {
  if (event?.kind !== "deliver" || event.from === node.identity.address) return true;
  const sender = senderOf(event.from, members);
  if (sender === undefined || sender.node.count >= sentIn) return true;
  sender.wanted = Math.max(sender.wanted, sentIn);
  return false;
}

/** Returns the member that sent a message, or undefined for a client. Throws SYN024 if its journal is missing. */
function senderOf(from: Address, members: readonly Member[]): Member | undefined {
  const sender = members.find(({ node }) => node.identity.address === from);
  if (sender === undefined && members.some(({ node }) => node.identity.addressesOf(roleOf(from)).length > 0))
    throw new SynodError("cannotRead", `the journal of ${from} is missing`, {
      hint: "Pass the journals of all nodes together.",
    });
  return sender;
}

/** Replays the step on a journal line and returns the mismatch, if any. */
function faultIn(line: JournalLine, member: Member, members: readonly Member[]): Fault | undefined {
  const { n, event, sends, sentIn = 0, state } = line;
  const { node, sent } = member;
  if (event === undefined) return state === undefined ? undefined : faultInState(line, node);
  if (event.kind === "restart") member.restarts.push(n);
  else if (n !== node.count + 1) return { reason: `event ${node.count + 1} is missing` };
  if (event.kind === "deliver") {
    const sender = senderOf(event.from, members);
    if (sender !== undefined && sentIn > sender.before && !isLost(sentIn, sender.restarts)) {
      const digestFor = (to: Address, message: Message) => crc32(writerOf(event.from, sentIn)(to, message));
      const digest = digestFor(event.node, event.message);
      const letters = sender.sent.get(sentIn) ?? [];
      const at = letters.findIndex(
        (each) => (typeof each === "number" ? each : digestFor(each.to, each.message)) === digest,
      );
      if (at < 0) return neverSent(line);
      letters.splice(at, 1);
      if (letters.length === 0) sender.sent.delete(sentIn);
    }
  }
  const { timers, actions } = node.definition;
  if (event.kind === "timeout" && !node.isEnabled(timers?.[event.timer])) return {};
  if (event.kind === "act" && !node.isEnabled(actions?.[event.action])) return {};
  let letters: ReturnType<HostedNode["take"]>;
  try {
    letters = node.take(event);
  } catch (failure) {
    if (isUnsupported(failure)) throw failure;
    return { reason: `the model throws here: ${summariseError(failure)}` };
  }
  if (letters === undefined) return { reason: "the model does nothing here" };
  if (digestOf(letters) !== sends) {
    const messages = letters.map(({ to, type }) => `${type} to ${to}`);
    return { reason: `the model sends different messages here: ${messages.join(", ") || "none"}` };
  }
  const known = letters.filter(({ to }) => members.some((each) => each.node.identity.address === to));
  const digests = known.map(({ text, large }) => large ?? crc32(text));
  if (digests.length > 0) sent.set(n, digests);
  return state === undefined ? undefined : faultInState(line, node);
}

function faultInState({ state }: JournalLine, node: HostedNode): Fault | undefined {
  if (sameValue(state, node.state)) return undefined;
  const found = [...differences(state, node.state)];
  return found.length > 0 ? { differences: found } : { reason: "the state of the model has more fields" };
}

const neverSent = ({ event, sentIn }: JournalLine): Fault => {
  const from = event?.kind === "deliver" ? event.from : "";
  return { reason: `${from} sent no such message in event ${sentIn}` };
};
