/**
 * `crdtModel` wraps any CRDT library in a ready-made model. Each replica is a node that holds one of the library's
 * documents (replica.ts), and the network reorders and duplicates their updates. The model comes with its properties
 * (readings.ts) and with the configurations that `synod check` runs (job.ts).
 *
 * A replica's view is the plain data that stands for it in the model's state, in place of the library's object.
 */

import { type Address, actorSystem, bag, defineModel, defineObjectNode, type Model } from "synod";
import { chooseSearchLimit, createJob, listOmissions, listRequiredEdits } from "./job.ts";
import { type CrdtModelOptions, STEPS, validateOptions } from "./options.ts";
import { type CrdtParameters, type CrdtValues, crdtParameters } from "./parameters.ts";
import { createProperties, type RecordedReading, readings } from "./readings.ts";
import { type CrdtMessage, CrdtReplica, type ReplicaView } from "./replica.ts";

export type { CrdtContext, CrdtEditContext, CrdtModelOptions } from "./options.ts";

/** The state that a property of a `crdtModel` reads. `value` is what a replica has last read. */
export interface CrdtState<Reading> {
  readonly nodes: { readonly replica: readonly { readonly value: Reading }[] };
}

/**
 * Returns a model that checks whether the replicas of a CRDT converge. `synod check` makes small searches, and random
 * runs with reordering, duplicates, reopening and snapshots. Each replica has a clock and random numbers of its own.
 * Its clock moves by the parameter `interval` after each edit, and by a millisecond after each opening.
 *
 * @example
 * crdtModel({
 *   name: "tags",
 *   open: ({ id, send }: CrdtContext<Operation>) => new TagSet(id, send),
 *   edits: { add: (tags, { choose }) => tags.add(choose(["red", "blue"])) },
 *   receive: (tags, operation) => tags.apply(operation),
 *   read: (tags) => new Set(tags.values()),
 * });
 */
export function crdtModel<Doc extends object, Update, Saved, Reading>(
  options: CrdtModelOptions<Doc, Update, Saved, Reading>,
): Model<CrdtParameters, CrdtState<Reading>, CrdtState<Reading>>;
export function crdtModel(options: CrdtModelOptions, ...others: readonly unknown[]): Model<CrdtParameters> {
  validateOptions(options, others);
  return defineModel({
    name: options.name,
    about: options.about ?? "the replicas of a CRDT",
    parameters: crdtParameters,
    configurations: createJob(options),
    build: (values) => buildCrdtSystem(options, values),
  });
}

function buildCrdtSystem(options: CrdtModelOptions, values: CrdtValues) {
  const system = actorSystem({
    nodes: { replica: Array.from({ length: values.replicas }, (_, index) => defineReplica(options, values, index)) },
    network: bag(),
    faults: { duplication: values.duplicates },
    observers: { readings },
  });
  return {
    system,
    properties: createProperties(listRequiredEdits(options)),
    leavesOut: listOmissions(options, values),
    idle: options.idle ?? [],
    acceptWarnings: options.acceptWarnings,
    searchLimit: chooseSearchLimit(values),
  };
}

/** The bookkeeping fields that traces do not show. */
const HIDDEN = {
  ofView: ["isRead", "hasUpdates", "edits", "reopens", "snapshots", "effective", "inputs"],
  ofMessages: ["origin", "version", "echoes", "updates", "payload"],
};

/**
 * Declares that replicas with equal views behave alike, so Synod need not compare the objects behind them. That holds
 * because the view's field `inputs` is a digest of everything that the document has been given.
 */
const COMPLETE_VIEW: object = { [Symbol.for("synod.complete-view")]: true };

/** Defines the node of one replica. Its actions are the user's edits, sharing a snapshot, reading and reopening. */
function defineReplica(options: CrdtModelOptions, values: CrdtValues, index: number) {
  const { edits, receive, save, merge, dispose } = options;
  const maxEdits = index < values.replicas - values.passive ? values.edits : 0;
  const editActions = Object.keys(edits).map((name) => {
    return [
      name,
      { enabled: (view: ReplicaView) => view.edits < maxEdits, run: (self: CrdtReplica) => self.edit(name) },
    ];
  });
  const peers = Array.from({ length: values.replicas }, (_, at): Address => `replica ${at}`).toSpliced(index, 1);
  const shareActions = (merge ? peers : []).map((peer) => {
    const enabled = ({ hasUpdates, snapshots }: ReplicaView) => hasUpdates && snapshots < values.snapshots;
    return [`${STEPS.share} ${peer}`, { enabled, run: (self: CrdtReplica) => self.share(peer) }] as const;
  });
  return defineObjectNode<CrdtReplica, ReplicaView, CrdtMessage, RecordedReading>({
    name: "replica",
    fake: ["clock", "random"],
    create: (context) => new CrdtReplica(options, context, values),
    view: ({ view }) => view,
    ...COMPLETE_VIEW,
    hidden: [...HIDDEN.ofView, ...HIDDEN.ofMessages],
    actions: {
      ...Object.fromEntries([...editActions, ...shareActions]),
      ...(values.lazy && { [STEPS.read]: { enabled: ({ isRead }) => !isRead, run: (self) => self.read() } }),
      ...(save && {
        [STEPS.reopen]: {
          enabled: ({ hasUpdates, reopens }) => hasUpdates && reopens < values.reopens,
          run: (self) => self.reopen(),
        },
      }),
    },
    on: {
      ...(receive && { update: (self, message) => self.receive(message) }),
      ...(merge && { snapshot: (self, message) => self.merge(message) }),
    },
    optional: [...(save ? [STEPS.reopen] : []), ...(merge ? ["snapshot"] : []), ...shareActions.map(([name]) => name)],
    ...(dispose && { dispose: (self) => self.close() }),
  });
}
