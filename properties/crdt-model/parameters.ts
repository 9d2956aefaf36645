/** The parameters of `crdtModel`. */

import { flag, grouped, integer, type Values } from "synod";

export const crdtParameters = grouped({
  sizes: {
    replicas: integer({ default: 2, min: 2, max: 4, about: "the number of replicas" }),
    edits: integer({ default: 1, min: 1, max: 99, about: "the number of edits of each replica" }),
    passive: integer({ default: 0, max: 3, about: "how many replicas make no edit" }),
  },
  faults: {
    duplicates: integer({ default: 0, about: "how many messages may be duplicated" }),
    reopens: integer({ default: 0, max: 99, about: "how often each replica may be saved and opened again" }),
    snapshots: integer({ default: 0, about: "how many snapshots each replica may send" }),
    interval: integer({ default: 1, about: "the milliseconds by which a replica's clock moves after each edit" }),
    lazy: flag({ default: false, about: "replicas read only now and then, instead of in every step" }),
  },
});

export type CrdtParameters = typeof crdtParameters;
export type CrdtValues = Values<CrdtParameters>;
