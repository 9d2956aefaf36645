/** The view that properties read. It uses getters so that a property depends only on what it reads. */
import { sharedBy } from "synod";
import type { Participant } from "synod/properties";
import { nameOf, type ResourceManager, read, type State, type TransactionManager } from "./protocol.ts";

export interface TwoPhaseCommitView {
  /** The resource managers. */
  readonly participants: readonly (Participant & Pick<ResourceManager, "state">)[];
  readonly tm: TransactionManager;
}

export function viewOf(rms: number): (state: State) => TwoPhaseCommitView {
  return sharedBy((state) => ({
    participants: Array.from({ length: rms }, (_, rm) => {
      const by = nameOf(rm);
      return {
        by,
        get state() {
          return read(state, by).state;
        },
        get votedYes() {
          return read(state, by).sentPrepared;
        },
        get outcome() {
          const { state: outcome } = read(state, by);
          return outcome === "committed" || outcome === "aborted" ? outcome : undefined;
        },
      };
    }),
    get tm() {
      return state.tm;
    },
  }));
}
