/** Properties of which a model uses only some. */
import assert from "node:assert";
import { always } from "synod";

export const small = always<{ readonly n: number }>("small", ({ n }) => assert(n < 9));
/** @public */
export const tiny = always<{ readonly n: number }>("tiny", ({ n }) => assert(n < 1));
