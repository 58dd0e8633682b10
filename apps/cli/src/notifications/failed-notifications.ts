import type { FailedNotification, FailedNotifications, RetryResult } from '@tocsin/api/receivers';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { callNotifier } from '../client/call-api';
import { forEachId } from '../command-line/arguments';
import { type RunCommand, UsageError } from '../command-line/command';
import { formatEventTime } from '../command-line/local-time';
import type { FlagValues } from '../command-line/parse-flags';
import { formatOutput, formatTitledTable } from '../command-line/text-output';

const PAGE_SIZE = 1_000;

/** Runs `tocsin failed-notifications list`. */
export const listFailedNotifications: RunCommand = async (flags, _args, console) => {
  console.out(formatOutput(flags, await loadAll(flags), formatFailedNotifications));
  return 0;
};

/** Runs `tocsin failed-notifications retry`. The exit code is 1 if an ID is unknown; the others are still retried. */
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
  console.out(`${retried} queued for retry\n`);
  if (ended > 0) console.out(`${ended} not retried: all alerts resolved\n`);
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
    const query: string = `?limit=${PAGE_SIZE}&cursor=${encodeURIComponent(cursor)}`;
    const page: FailedNotifications = await request(flags, 'GET', query);
    all.push(...page.failedNotifications);
    cursor = page.next;
  }
  return all.sort((a, b) => (a.failedAt < b.failedAt ? 1 : -1));
}

/**
 * Sends a request to the API for failed notifications, which keeps its released path. `rest` is appended to that path.
 */
function request<Response>(flags: FlagValues, method: 'GET' | 'POST' | 'DELETE', rest: string): Promise<Response> {
  return callNotifier<Response>(flags, { method, path: `/api/tocsin/v1/failed-notifications${rest}` });
}
