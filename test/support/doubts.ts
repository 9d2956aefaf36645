/** Matches a result that would have passed, but for a warning that could hide a violation. */
export const IN_DOUBT = { verdict: "inconclusive", inconclusive: { kind: "warning" }, asExpected: false };
