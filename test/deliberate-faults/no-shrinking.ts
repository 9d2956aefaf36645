/** Shrinking a random case can take minutes, and nobody reads the case that catches a deliberate fault. */
import * as fc from "fast-check";

fc.configureGlobal({ endOnFailure: true });
