// Tells bugs from expected failures, and finds the places in the code that a log line names.

/** The maximum number of causes to follow, because a chain of causes can lead back to itself. */
const MAX_CAUSES = 10;

/** Returns a thrown value followed by its causes. */
export function listCauses(error: unknown): unknown[] {
  const chain: unknown[] = [];
  let current = error;
  while (chain.length <= MAX_CAUSES) {
    // Node.js throws this when a host has several addresses and none of them accepts the connection.
    if (current instanceof AggregateError && current.message === '') current = current.errors[0];
    chain.push(current);
    if (!(current instanceof Error) || current.cause === undefined || current.cause === null) break;
    current = current.cause;
  }
  return chain;
}

/** The copy of an unexpected error whose message was redacted, or that comes from another thread. */
export class UnexpectedError extends Error {
  /** `stack` is what `formatStack` returns for the original. */
  constructor(
    message: string,
    override readonly stack: string,
  ) {
    super(message);
  }
}

/** `SyntaxError` is missing, because `JSON.parse` throws it for bad input. */
const BUG_CLASSES = [TypeError, RangeError, ReferenceError, URIError, UnexpectedError];

/** `fetch` wraps even a refused connection in a `TypeError` with this message. */
const FETCH_FAILED = 'fetch failed';

/** Returns whether an error or one of its causes points to a mistake in the code. */
export function isBug(error: unknown): boolean {
  return listCauses(error).some((cause) =>
    BUG_CLASSES.some((type) => cause instanceof type && cause.message !== FETCH_FAILED),
  );
}

/**
 * Returns the class and stack frames of an error and of each cause, one on each line. It leaves out the messages, which
 * the field `err` has. Empty if the thrown value isn't an `Error`.
 */
export function formatStack(error: unknown): string {
  const errors = new Set(listCauses(error).filter((cause) => cause instanceof Error));
  return Array.from(errors, formatFrames).join('\ncaused by ');
}

function formatFrames(error: Error): string {
  if (error instanceof UnexpectedError) return error.stack;
  // Remove the message first, because its lines could look like frames.
  const lines = (error.stack ?? '').replace(error.message, '').split('\n');
  const frames = lines.filter((line) => line.startsWith('    at ')).map((line) => line.trim());
  return [error.name, ...frames].join('\n');
}

/** Returns the log field `stack` for a bug, and no field for an expected failure. */
export function toStackField(error: unknown): { readonly stack?: string } {
  return isBug(error) ? { stack: formatStack(error) } : {};
}

/** A position in the running code, which is a bundle unless source maps are on. Lines and columns start at 1. */
export interface CallSite {
  /** The file's name, without its directory. */
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** Returns where `callee`, a function or constructor that is running, was called. */
export function findCallSite(callee: CallableFunction | NewableFunction): CallSite {
  const traced = { stack: '' };
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 1;
  Error.captureStackTrace(traced, callee);
  Error.stackTraceLimit = stackTraceLimit;
  const [, file = 'unknown', line = 0, column = 0] =
    /(?<![^/\\\s(])([^/\\\s(]+):(\d+):(\d+)\)?$/.exec(traced.stack) ?? [];
  return { file, line: Number(line), column: Number(column) };
}
