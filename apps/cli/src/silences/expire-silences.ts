import type { Cluster } from '@tocsin/api/status';
import { callNotifier } from '../client/call-api';
import { forEachId } from '../command-line/arguments';
import { type RunCommand, UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { expireSilence, fetchSilences } from './silences';

const SILENCE_ID = /^[\da-f]{8}-[\da-f-]{27}$/i;

/**
 * Runs `tocsin silence expire`. With IDs, it works like `amtool silence expire`. Throws a `UsageError` if it gets no
 * IDs, or gets matchers, without `--created-by`.
 */
export const expireSilences: RunCommand = (flags, args, console) => {
  if (flags.isSet('created-by')) return expireByAuthor(flags, args, console);
  if (args.length === 0 || args.some((arg) => /=|!~/.test(arg))) {
    throw new UsageError('expected ID…, or --created-by=AUTHOR with optional matchers');
  }
  return forEachId(args, console, (id) => expireSilence(flags, id, console));
};

/** Expires one author's silences that contain the matchers, and prints their IDs. Succeeds if there are none. */
const expireByAuthor: RunCommand = async (flags, matchers, console) => {
  const author = flags.text('created-by');
  // Both mistakes would otherwise match nothing, and look like a successful cleanup.
  if (author === '') throw new UsageError("--created-by is empty; expected the author's name");
  if (matchers.some((arg) => SILENCE_ID.test(arg))) throw new UsageError('expected either IDs or --created-by');
  const silences = await fetchSilences(flags, matchers, ['expired']);
  const ids = silences
    .filter(({ createdBy, status }) => createdBy === author && status.state !== 'expired')
    .map(({ id }) => id);
  if (ids.length === 0 && (await isRedisUnavailable(flags))) {
    throw new UsageError(
      `Redis is unavailable, and another notifier may have silences by ${author}; try each notifier, or retry later`,
    );
  }
  if (ids.length === 0) console.err(`No matching silences by ${author}.\n`);
  return forEachId(ids, console, async (id) => {
    await expireSilence(flags, id, console);
    console.out(`${id}\n`);
  });
};

/** Returns false if the server doesn't say, as Alertmanager doesn't. */
async function isRedisUnavailable(flags: FlagValues): Promise<boolean> {
  const cluster = await callNotifier<Cluster>(flags, { path: '/api/tocsin/v1/cluster' }).catch(() => null);
  return cluster !== null && 'stateAvailable' in cluster && !cluster.stateAvailable;
}
