import { reasonOf } from '../log/log';

/** Errors of the client if there is no connection or no response. */
const UNREACHABLE = [
  /^Command timed out/,
  /^Connection is closed/,
  /^Command aborted/,
  /^Socket timeout/,
  /^All sentinels are unreachable/,
  /\bE(CONN|HOST|NET|PIPE|TIMEDOUT)/,
];

/** Errors of a Redis that cannot do its work at the moment: after a failover, without memory, disk space or replicas, while loading or
 *  busy, or because a cluster has moved the data. Older versions put them into a longer message if they occur in a Lua command. */
const REFUSING =
  /(^|: -)(READONLY|OOM|MISCONF|NOREPLICAS|MASTERDOWN|CLUSTERDOWN|LOADING|BUSY|MOVED|ASK|TRYAGAIN|CROSSSLOT) /;

/** Errors if the user may not run a command, here or in a Lua command, or if the server or a proxy does not offer it. */
const FORBIDDING =
  /^NOPERM |^ERR The user executing the script can't |ACL failure in script|(unknown|unsupported) (redis )?command|command (is )?not (allowed|available|supported|permitted)/i;

/** Whether a command failed because Redis cannot execute it at the moment. */
export function isRedisRefusing(error: unknown): boolean {
  return error instanceof Error && REFUSING.test(error.message);
}

/** Whether a command failed because it is not allowed. */
export function isRedisForbidding(error: unknown): boolean {
  return error instanceof Error && !isRedisRefusing(error) && FORBIDDING.test(error.message);
}

/** Why Redis cannot be used; null if the error has another cause. */
export function redisProblem(error: unknown): string | null {
  if (isRedisUnreachable(error)) return 'Redis is unavailable';
  if (isRedisRefusing(error)) return 'Redis does not accept writes';
  return isRedisForbidding(error) ? 'Redis does not allow a command that is needed' : null;
}

/** Whether a command failed because Redis is unavailable. */
export function isRedisUnreachable(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return error.name === 'MaxRetriesPerRequestError' || UNREACHABLE.some((text) => text.test(error.message));
}

/** The client's error after trying all sentinels. They may have responded nevertheless. */
const SENTINELS_TRIED = /^All sentinels are unreachable\.[^.]*\.(?: Last error: (.*))?$/;

/** The client's error after trying all nodes of a cluster. Its cause says more. */
const NODES_TRIED = 'Failed to refresh slots cache.';

const NO_RESPONSE = /^(Socket timeout|Command timed out|timeout$)/;

/** Why there is no connection; null if the error of the client contains no reason. */
export function whyUnreachable(error: unknown): string | null {
  if (error instanceof Error && error.message === NODES_TRIED && error.cause) return whyUnreachable(error.cause);
  const reason = reasonOf(error);
  if (NO_RESPONSE.test(reason)) return 'no response';
  const tried = SENTINELS_TRIED.exec(reason);
  if (tried === null) return reason;
  return tried[1] === undefined ? null : `a sentinel is unavailable: ${whyUnreachable(tried[1])}`;
}
