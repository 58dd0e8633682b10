import type {
  FailedNotification,
  FailedNotificationDetail,
  FailedNotifications,
  RetryResult,
} from '@tocsin/api/receivers';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { callNotifier } from '../client/call-api';
import { forEachId } from '../command-line/arguments';
import { type RunCommand, UsageError } from '../command-line/command';
import { formatEventTime } from '../command-line/local-time';
import type { FlagValues } from '../command-line/parse-flags';
import { formatOutput, formatTitledTable, stripControlCharacters } from '../command-line/text-output';

const PAGE_SIZE = 1_000;

const PATH = '/api/tocsin/v1/failed-notifications';

/** Runs `tocsin failed-notifications list`. */
export const listFailedNotifications: RunCommand = async (flags, _args, console) => {
  console.out(formatOutput(flags, await loadAll(flags), formatFailedNotifications));
  return 0;
};

/**
 * Runs `tocsin failed-notifications show`. Standard output has only the request's body, so that it can be piped. Throws
 * a `UsageError` if the ID is missing or the request fails.
 */
export const showFailedNotification: RunCommand = async (flags, [id = ''], console) => {
  if (id === '') throw new UsageError('expected an ID; `tocsin failed-notifications` lists them');
  const failed = await request<FailedNotificationDetail>(flags, 'GET', `/${encodeURIComponent(id)}`);
  if (flags.text('output') !== 'json') console.err(describeFailure(stripControlCharacters(failed)));
  // The copy that `formatOutput` passes on has lost white space, so this reads the original.
  console.out(formatOutput(flags, failed, () => getBody(failed)));
  return 0;
};

function describeFailure({ integration, error, request: sent }: FailedNotificationDetail): string {
  const lines = [`${integration} failed: ${error}`];
  if (sent) lines.push(`Message ID: ${sent.messageId}`);
  if (sent?.isRedacted) lines.push('tocsin: warning: secrets and signed links in the body are redacted');
  if (sent?.isTruncated) lines.push(`tocsin: warning: the body is cut off; the request had ${sent.totalBytes} bytes`);
  return `${lines.join('\n')}\n`;
}

/** Throws a `UsageError` if there is no body. */
function getBody({ request: sent }: FailedNotificationDetail): string {
  if (sent === undefined) throw new UsageError('no body is stored; Tocsin keeps only the latest requests of webhooks');
  return sent.body;
}

/**
 * Runs `tocsin failed-notifications retry`. The exit code is 1 if an ID can't be retried, or if the receiver has failed
 * notifications of which none can. Throws a `UsageError` for the latter, and unless it gets either IDs or `--receiver`.
 */
export const retryFailedNotifications: RunCommand = async (flags, ids, console) => {
  const receiver = flags.text('receiver');
  if (ids.length > 0 === (receiver !== ''))
    throw new UsageError('expected either IDs or --receiver; `tocsin failed-notifications` lists the IDs');
  if (receiver === '')
    return forEachId(ids, console, async (id) => {
      await request(flags, 'POST', `/${encodeURIComponent(id)}/retry`);
      console.out(`${id} queued for retry\n`);
    });
  const { retried, ended } = await request<RetryResult>(
    flags,
    'POST',
    `/retry?receiver=${encodeURIComponent(receiver)}`,
  );
  const notRetried = `${ended} not retried: nothing is left to send`;
  if (retried === 0 && ended > 0) throw new UsageError(`${notRetried}; use 'tocsin failed-notifications dismiss ID'`);
  console.out(retried === 0 ? `No failed notifications for ${receiver}.\n` : `${retried} queued for retry\n`);
  if (ended > 0) console.out(`${notRetried}\n`);
  return 0;
};

/**
 * Runs `tocsin failed-notifications dismiss`. The exit code is 1 if an ID is unknown; the others are still dismissed.
 */
export const dismissFailedNotifications: RunCommand = (flags, ids, console) =>
  forEachId(ids, console, async (id) => {
    await request(flags, 'DELETE', `/${encodeURIComponent(id)}`);
    console.out(`${id} dismissed\n`);
  });

/** Returns a table with one row for each failed notification, in the given order. */
export function formatFailedNotifications(failed: readonly FailedNotification[]): string {
  if (failed.length === 0) return 'No failed notifications.\n';
  const rows = failed.map(({ id, integration, groupLabels, attempts, error, failedAt }) => [
    id,
    integration,
    formatLabelSet(groupLabels),
    formatEventTime(failedAt),
    String(attempts),
    error,
  ]);
  return formatTitledTable([['ID', 'INTEGRATION', 'GROUP', 'FAILED AT', 'ATTEMPTS', 'ERROR'], ...rows]);
}

/** Returns all failed notifications, newest first. */
async function loadAll(flags: FlagValues): Promise<FailedNotification[]> {
  const all: FailedNotification[] = [];
  for (let cursor: string | null = ''; cursor !== null;) {
    const path: string = `${PATH}?limit=${PAGE_SIZE}&cursor=${encodeURIComponent(cursor)}`;
    const page: FailedNotifications = await callNotifier(flags, { path, expectedField: 'failedNotifications' });
    all.push(...page.failedNotifications);
    cursor = page.next;
  }
  return all.sort((a, b) => (a.failedAt < b.failedAt ? 1 : -1));
}

/** Sends a request to the API for failed notifications. `rest` is appended to its path. */
function request<Response>(flags: FlagValues, method: 'GET' | 'POST' | 'DELETE', rest: string): Promise<Response> {
  return callNotifier<Response>(flags, { method, path: `${PATH}${rest}` });
}
