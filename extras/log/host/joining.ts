/** Acts on the rules of bootstrap.ts: it stores what a node learns about disks, and ends the wait of a new node. */
import type { Address } from "../../internal.ts";
import { addNames, assumeFounded, type Disks, judgeStart, type Survey } from "./bootstrap.ts";
import type { Compactor } from "./compaction.ts";
import type { Dispatcher } from "./dispatcher.ts";
import type { FailStop } from "./fail-stop.ts";
import type { HostedNode } from "./hosted-node.ts";
import type { Identity } from "./identity.ts";
import { textOf } from "./journal.ts";
import type { HostOptions } from "./options.ts";
import type { Outbox } from "./outbox.ts";
import type { Recorder } from "./recorder.ts";
import type { Wire } from "./wire.ts";

/** A wait is reported once this many checks have found it. Servers are seldom started at the same moment. */
const QUIET_CHECKS = 4;

interface Parts {
  readonly options: HostOptions;
  readonly node: HostedNode;
  readonly identity: Identity;
  readonly wire: Wire;
  readonly recorder: Recorder;
  readonly outbox: Outbox;
  readonly compactor: Compactor;
  readonly dispatcher: Dispatcher;
  readonly failStop: FailStop;
  readonly isClosing: () => boolean;
  readonly log: (what: string, byDefault?: typeof process.emitWarning) => void;
}

export class Joining {
  private readonly parts: Parts;
  private isSaving = false;
  private checks = 0;
  private reason = "";
  private loggedReason = "";

  constructor(parts: Parts) {
    this.parts = parts;
  }

  /** Is called at regular intervals. */
  check(): void {
    this.review();
    if (++this.checks <= QUIET_CHECKS || this.reason === this.loggedReason || this.reason === "") return;
    this.loggedReason = this.reason;
    this.parts.log(`waits to join: ${this.reason}`, process.emitWarning);
  }

  /** Is called whenever another node has presented something, or could not be reached. */
  review(): void {
    const { node, wire } = this.parts;
    if (this.isSaving || this.hasEnded()) return;
    const survey = this.survey();
    const disks = addNames(survey);
    if (survey.disks.isConfirmed) return void (disks && this.save(disks));
    const standing = judgeStart(survey);
    this.reason = standing.kind === "waiting" ? standing.reason : "";
    if (standing.kind === "lost disk" && node.definition.replace === undefined)
      this.reason = "it has run before with another disk, and its node has no `replace`";
    else if (standing.kind === "lost disk") void this.replace(survey.self);
    // A node that the quorum does not need may be the last to know of an earlier disk.
    else if (standing.kind === "first start" && !wire.awaitsGreeting)
      void this.save({ ...(disks ?? survey.disks), isConfirmed: true });
  }

  private hasEnded(): boolean {
    return this.parts.isClosing() || this.parts.failStop.hasFailed;
  }

  private survey(): Survey {
    const { options, node, identity } = this.parts;
    const { disks, origin } = identity;
    return { self: options.self, nodes: node.nodes, disks: disks as Disks, origin, peers: identity.findPeers() };
  }

  private async save(disks: Disks): Promise<void> {
    const { node, identity, recorder, outbox, dispatcher } = this.parts;
    this.isSaving = true;
    recorder.disks = disks;
    outbox.addSnapshot(textOf({ n: node.count, disks }));
    await outbox.syncAll();
    this.isSaving = false;
    if (this.hasEnded()) return;
    identity.present(disks);
    dispatcher.proceed();
    this.review();
  }

  private async replace(self: Address): Promise<void> {
    const { node, identity, wire, recorder, outbox, compactor, dispatcher, log } = this.parts;
    // The messages of the false start must not leave. The others would take them for those of an old copy of the disk.
    this.isSaving = true;
    await outbox.syncAll();
    this.isSaving = false;
    if (this.hasEnded()) return;
    wire.discardBuffered();
    log("has run before with another disk, so it ignores isFirstStart", process.emitWarning);
    const disks = assumeFounded(self, node.nodes);
    recorder.disks = disks;
    recorder.hasHistory = false;
    dispatcher.beginWith("replace");
    identity.present(disks);
    dispatcher.proceed();
    // Trace validation needs a journal that does not begin with the start that has turned out to be none.
    compactor.compactNext(() => outbox.write());
    this.review();
  }
}
