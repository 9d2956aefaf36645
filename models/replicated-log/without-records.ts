/**
 * Drops the facts that the reducers of ../paxos/ record. They take no account of sessions and membership changes, so
 * checking/facts.ts derives its own. They would also add states, because a step that records something has an effect.
 */
export const withoutRecords = <Context extends object>(context: Context) => ({ ...context, record(): void {} });
