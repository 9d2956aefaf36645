/**
 * Epochs (also called ballots) totally order the proposers' attempts. Each epoch has one owner, so no two proposers use
 * the same one. Round robin is the simplest way to assign them.
 */
declare const brand: unique symbol;

export type Epoch = number & { readonly [brand]: "Epoch" };

/** Lower than every epoch. It means that nothing has been promised or used yet. */
export const NO_EPOCH = -1 as Epoch;

/** Makes an epoch from its number, for example in a test. */
export const epochOf = (number: number): Epoch => number as Epoch;

export function ownerOf(epoch: Epoch, proposers: number): number {
  return epoch % proposers;
}

/** Returns the proposer's smallest epoch after the given one. */
export function nextEpochOf(proposer: number, proposers: number, after: Epoch): Epoch {
  let next = after + 1;
  while (next % proposers !== proposer) next++;
  return next as Epoch;
}
