import { describeError } from '../log/log';

/** What to tell the user if Redis greets a connection with `DENIED`. */
export const PROTECTED_MODE =
  'Redis is in protected mode, so it rejects connections from other hosts; give it a password, or set "protected-mode no" on a private network';

/** The messages that ioredis uses when there is no connection or no response. */
const UNREACHABLE = [
  /^Command timed out/,
  /^Connection is closed/,
  /^Command aborted/,
  /^Socket timeout/,
  /^All sentinels are unreachable/,
  /\bE(CONN|HOST|NET|PIPE|TIMEDOUT)/,
];

/**
 * The error codes of a Redis server that temporarily can't run commands: after a failover, when it lacks memory, disk
 * space, or replicas, while it is loading or busy, or because a cluster has moved the slot. Older Redis versions embed
 * the code in a longer message if the error occurs in a Lua script.
 */
const TEMPORARY_ERRORS =
  /(^|: -)(READONLY|OOM|MISCONF|NOREPLICAS|MASTERDOWN|CLUSTERDOWN|LOADING|BUSY|MOVED|ASK|TRYAGAIN|CROSSSLOT) /;

/** The messages for a command that an ACL denies, directly or in a Lua script, or that the server or a proxy lacks. */
const FORBIDDEN_ERRORS =
  /^NOPERM |^ERR The user executing the script can't |ACL failure in script|(unknown|unsupported) (redis )?command|command (is )?not (allowed|available|supported|permitted)/i;

/** Returns whether Redis rejected a command for a temporary reason, such as `READONLY`, `OOM`, or `LOADING`. */
export function isRedisRejecting(error: unknown): boolean {
  return error instanceof Error && TEMPORARY_ERRORS.test(error.message);
}

/** Returns whether Redis rejected a command because it has reached `maxmemory`. */
export function isRedisOutOfMemory(error: Error): boolean {
  return TEMPORARY_ERRORS.exec(error.message)?.[2] === 'OOM';
}

/** Returns whether a command failed because an ACL denies it or the server doesn't support it. */
export function isRedisCommandDenied(error: unknown): boolean {
  return error instanceof Error && !isRedisRejecting(error) && FORBIDDEN_ERRORS.test(error.message);
}

/** Returns a short explanation of why Redis cannot be used, or null if the error has another cause. */
export function describeRedisProblem(error: unknown): string | null {
  if (isRedisUnreachable(error)) return 'Redis is unavailable';
  if (isRedisRejecting(error)) return 'Redis does not accept writes';
  return isRedisCommandDenied(error) ? 'Redis does not allow a command that is needed' : null;
}

/** Returns whether a command failed because there was no connection to Redis or no response. */
export function isRedisUnreachable(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (error.message === PROTECTED_MODE) return true;
  return error.name === 'MaxRetriesPerRequestError' || UNREACHABLE.some((text) => text.test(error.message));
}

/** The error that ioredis reports after it has tried every sentinel, even if some of them responded. */
const SENTINELS_TRIED = /^All sentinels are unreachable\.[^.]*\.(?: Last error: (.*))?$/;

/** The error that ioredis reports after it has tried every node of a cluster. The details are in its `cause`. */
const NODES_TRIED = 'Failed to refresh slots cache.';

const NO_RESPONSE = /^(Socket timeout|Command timed out|timeout$)/;

/** Returns why connecting to Redis failed, or null if the ioredis error gives no reason. */
export function describeConnectionError(error: unknown): string | null {
  if (error instanceof Error && error.message === NODES_TRIED && error.cause)
    return describeConnectionError(error.cause);
  const reason = describeError(error);
  if (NO_RESPONSE.test(reason)) return 'no response';
  const tried = SENTINELS_TRIED.exec(reason);
  if (tried === null) return reason;
  return tried[1] === undefined ? null : `a sentinel is unavailable: ${describeConnectionError(tried[1])}`;
}
