/** Whether this is the full suite, which adds the long random series and the large searches. */
export const isFull = process.env.SYNOD_FULL !== undefined;
