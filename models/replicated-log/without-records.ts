/**
 * The reducers of ../paxos/ record facts, but this model records only votes and answers. Its released states depend on
 * that, because a step that records something consumes its message.
 */
export const withoutRecords = <Context extends object>(context: Context) => ({ ...context, record(): void {} });
