/** The signal for the queries and writes of a dry run, which nothing cancels. */
export const NEVER_ABORTED = new AbortController().signal;
