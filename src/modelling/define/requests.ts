/** What a system with sequential code (../actors/sequential.ts) reports about the requests behind a run's steps. */
import type { Site } from "../../base/site.ts";
import type { Value } from "../values/value.ts";
import type { Event } from "./event.ts";

export interface NodeLane {
  /** The lane's position among those of its node, from 0. */
  readonly index: number;
  /** The name of the request that occupies the lane during this step. */
  readonly request: string;
}

/** The lanes of an event's sender and `node`. Each is absent if the step belongs to that node as a whole. */
export type StepLanes = { readonly from?: NodeLane; readonly node?: NodeLane };

export interface RequestAttribution {
  /** The request whose sequential code takes the step. */
  readonly request?: string;
  /** Where that code waits for the step. */
  readonly calledAt?: Site;
  /** Set only if the step belongs to a request of a node whose requests overlap in this run. */
  readonly lanes?: StepLanes;
}

/** `choice` tells apart the steps of one state that have the same event, by numbering them. */
export type AttributableStep = { readonly event: Event; readonly choice: number };

/** The states of a run, starting with the initial one. */
type RunStates = readonly (readonly Value[])[];

export interface RequestTracing {
  /** Returns the attribution of each step. */
  attribute(states: RunStates, steps: readonly AttributableStep[]): RequestAttribution[];
  /**
   * Names the lanes of a run's last step, such as `server 0·b`, as if every node had lanes. Whether a node gets any
   * depends on the whole run, but a request's lane depends only on the steps so far. So the names stay valid if the run
   * goes on.
   */
  listLastStepLanes(states: RunStates, steps: readonly AttributableStep[]): string[];
}
