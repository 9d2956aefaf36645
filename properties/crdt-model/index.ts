/** A ready-made model around any CRDT: its replicas, its faults, its properties and its job. */

import { actorSystem, bag, defineModel, defineObjectNode, type Model } from "synod";
import { isObject } from "../shared/options.ts";
import { createJob, listOmissions, searchLimitOf } from "./job.ts";
import { type CrdtModelOptions, STEPS, validateOptions } from "./options.ts";
import { type CrdtParameters, type CrdtValues, crdtParameters } from "./parameters.ts";
import { createProperties, type RecordedReading, readings } from "./readings.ts";
import { type CrdtMessage, Replica, type ReplicaView } from "./replica.ts";

export type { CrdtContext, CrdtEditContext, CrdtModelOptions } from "./options.ts";

/** The state that a property of a `crdtModel` reads. `value` is what a replica has last read. */
export interface CrdtState<Reading> {
  readonly nodes: { readonly replica: readonly { readonly value: Reading }[] };
}

/**
 * Returns a model that checks whether the replicas of a CRDT converge. `synod check` makes small searches, and random
 * runs with reordering, duplicates, reopening and snapshots. Each replica has a clock and random numbers of its own.
 * Its clock moves by a millisecond after each edit and each opening.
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
    build: (values) => build(options, values),
  });
}

function build(options: CrdtModelOptions, values: CrdtValues) {
  const system = actorSystem({
    nodes: { replica: Array.from({ length: values.replicas }, (_, index) => defineReplica(options, values, index)) },
    network: bag({ noop: "leave" }),
    faults: { duplication: values.duplicates },
    observers: { readings },
    show: (value) => (isReading(value) ? { value: value.value } : undefined),
  });
  return {
    system,
    properties: createProperties(),
    leavesOut: listOmissions(options, values),
    idle: options.idle ?? [],
    acceptWarnings: options.acceptWarnings,
    searchLimit: searchLimitOf(values),
  };
}

const isReading = (value: unknown): value is RecordedReading =>
  isObject(value) && Object(value).type === "reading" && "version" in Object(value);

const HIDDEN = {
  ofView: ["isRead", "hasUpdates", "edits", "reopens", "snapshots", "inputs"],
  ofMessages: ["origin", "version", "echoes", "updates", "payload"],
};

function defineReplica(options: CrdtModelOptions, values: CrdtValues, index: number) {
  const { edits, receive, save, merge, dispose } = options;
  const mostEdits = index < values.replicas - values.passive ? values.edits : 0;
  const { lazy: isLazy } = values;
  const editActions = Object.keys(edits).map((name) => {
    return [name, { enabled: (view: ReplicaView) => view.edits < mostEdits, run: (self: Replica) => self.edit(name) }];
  });
  return defineObjectNode<Replica, ReplicaView, CrdtMessage, RecordedReading>({
    name: "replica",
    fake: ["clock", "random"],
    create: (context) => new Replica(options, context, { isLazy }),
    view: ({ view }) => view,
    hidden: [...HIDDEN.ofView, ...HIDDEN.ofMessages],
    actions: {
      ...Object.fromEntries(editActions),
      ...(isLazy && { [STEPS.read]: { enabled: ({ isRead }) => !isRead, run: (self) => self.read() } }),
      ...(save && {
        [STEPS.reopen]: {
          enabled: ({ hasUpdates, reopens }) => hasUpdates && reopens < values.reopens,
          run: (self) => self.reopen(),
        },
      }),
      ...(merge && {
        [STEPS.share]: {
          enabled: ({ hasUpdates, snapshots }) => hasUpdates && snapshots < values.snapshots,
          run: (self, { choose, peers }) => self.share(choose(peers("replica"))),
        },
      }),
    },
    on: {
      ...(receive && { update: (self, message) => self.receive(message) }),
      ...(merge && { snapshot: (self, message) => self.merge(message) }),
    },
    optional: [...(save ? [STEPS.reopen] : []), ...(merge ? [STEPS.share, "snapshot"] : [])],
    ...(dispose && { dispose: (self) => self.close() }),
  });
}
