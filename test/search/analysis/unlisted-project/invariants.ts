/** The list of a project, as `synod init` creates it, with properties that were added later. */
import assert from "node:assert";
import { always, type Property } from "synod";

const isNatural = ({ n }: { readonly n: number }) => assert(n >= 0);

/** @public */
export const listed = always("listed", isNatural);
export const ofLargeBounds = always("of-large-bounds", isNatural);
/** @public */
export const forgotten = always("forgotten", isNatural);

export const invariants: Property<{ readonly n: number }>[] = [listed];
