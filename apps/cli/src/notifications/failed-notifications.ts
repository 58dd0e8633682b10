import type { FailedNotification, FailedNotifications, RetryResult } from '@tocsin/api/receivers';
import { labelSetText } from '@tocsin/labels/label-set';
import { type CliRequest, callNotifier } from '../client/call-api';
import { forEachId } from '../command-line/arguments';
import { type RunCommand, UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { formatOutput, textTable } from '../command-line/text-output';

const PAGE_SIZE = 1_000;

export const listFailedNotifications: RunCommand = async (flags, _args, console) => {
  console.out(formatOutput(flags, await loadAll(flags), formatFailedNotifications));
  return 0;
};

export const retryFailedNotifications: RunCommand = async (flags, ids, console) => {
  const receiver = flags.text('receiver');
  if (ids.length > 0 === (receiver !== '')) throw new UsageError('expected either ids or --receiver');
  if (receiver === '')
    return forEachId(ids, console, async (id) => {
      await call(flags, 'POST', `/${encodeURIComponent(id)}/replay`);
      console.out(`${id} replayed\n`);
    });
  const { replayed, ended } = await call<RetryResult>(
    flags,
    'POST',
    `/replay?receiver=${encodeURIComponent(receiver)}`,
  );
  console.out(`${replayed} replayed\n`);
  if (ended > 0) console.out(`${ended} not retried: all alerts resolved\n`);
  return 0;
};

export const dismissFailedNotifications: RunCommand = (flags, ids, console) =>
  forEachId(ids, console, async (id) => {
    await call(flags, 'DELETE', `/${encodeURIComponent(id)}`);
    console.out(`${id} dropped\n`);
  });

export function formatFailedNotifications(deadLetters: readonly FailedNotification[]): string {
  if (deadLetters.length === 0) return 'No failed notifications.\n';
  const rows = deadLetters.map(({ id, integration, groupLabels, attempts, error, givenUpAt }) => [
    id,
    integration,
    labelSetText(groupLabels),
    givenUpAt.replace(/\.\d+Z$/, 'Z'),
    String(attempts),
    error,
  ]);
  return textTable([['ID', 'INTEGRATION', 'GROUP', 'FAILED AT', 'ATTEMPTS', 'ERROR'], ...rows]);
}

/** Newest first. */
async function loadAll(flags: FlagValues): Promise<FailedNotification[]> {
  const all: FailedNotification[] = [];
  for (let cursor: string | null = ''; cursor !== null;) {
    const query: string = `?limit=${PAGE_SIZE}&cursor=${encodeURIComponent(cursor)}`;
    const page: FailedNotifications = await call(flags, 'GET', query);
    all.push(...page.deadLetters);
    cursor = page.next;
  }
  return all.sort((a, b) => (a.givenUpAt < b.givenUpAt ? 1 : -1));
}

/** `rest`: what follows the path of all dead letters. */
function call<Response>(flags: FlagValues, method: CliRequest['method'], rest: string): Promise<Response> {
  return callNotifier<Response>(flags, { method, path: `/api/tocsin/v1/dead-letters${rest}` });
}
