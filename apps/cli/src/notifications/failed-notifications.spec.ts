import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { formatFailedNotifications } from './failed-notifications';
import { stripControlCharacters } from '../command-line/text-output';
import { FakeServer } from '../testing/fake-server';
import { useTimeZone } from '../testing/time-zone';

useTimeZone('UTC');

const failedNotification = (id: string, failedAt: string) => ({
  id,
  receiver: 'team',
  integration: 'team/webhook/0',
  group: 'g',
  groupKey: 'k',
  groupLabels: { job: 'db "1"', alertname: 'DiskFull' },
  reason: 'first notification',
  canRetry: true,
  attempts: 4,
  error: 'unexpected status code 503:\n busy\n',
  failedAt,
});

let notifier: FakeServer;
beforeEach(async () => (notifier = await FakeServer.start('unknown failed notification "x"')));
afterEach(() => notifier.stop());

const tocsin = (...argv: string[]) => notifier.tocsin(...argv);

const base = '/api/tocsin/v1/failed-notifications';

describe('tocsin failed-notifications', () => {
  beforeEach(() => {
    notifier.responses = {
      [`GET ${base}?limit=1000&cursor=`]: {
        failedNotifications: [failedNotification('g-1', '2026-01-01T00:00:00.000Z')],
        next: 'g x/1',
      },
      [`GET ${base}?limit=1000&cursor=g%20x%2F1`]: {
        failedNotifications: [failedNotification('g-2', '2026-01-01T00:05:00.000Z')],
        next: null,
      },
      [`POST ${base}/g-1/retry`]: { retried: 1, ended: 0 },
      [`POST ${base}/retry?receiver=team%20%26%20co`]: { retried: 3, ended: 1 },
      [`DELETE ${base}/g-1`]: { dismissed: 1 },
    };
  });

  it.each([[['failed-notifications']], [['failed-notifications', 'list']]])(
    '%j lists all pages, newest first',
    async (argv) => {
      const { code, out } = await tocsin(...argv);
      expect([code, out.split('\n').map((line) => line.slice(0, 3))]).toEqual([0, ['ID ', 'g-2', 'g-1', '']]);
    },
  );

  it.each([[['-o', 'json']], [['-ojson']], [['--output=json']]])('lists JSON with %j', async (flags) => {
    const { out } = await tocsin('failed-notifications', ...flags);
    expect((JSON.parse(out) as { id: string }[]).map(({ id }) => id)).toEqual(['g-2', 'g-1']);
  });

  it('retries IDs, and reports those that fail', async () => {
    expect(await tocsin('failed-notifications', 'retry', 'x', 'g-1')).toEqual({
      code: 1,
      out: 'g-1 queued for retry\n',
      err: `tocsin: error: x: ${notifier.url}: 404: unknown failed notification "x"\n`,
    });
  });

  it('retries all failed notifications of a receiver', async () => {
    expect(await tocsin('failed-notifications', 'retry', '--receiver=team & co')).toEqual({
      code: 0,
      out: '3 queued for retry\n1 not retried: nothing is left to send\n',
      err: '',
    });
  });

  it.each([[[]], [['g-1', '--receiver=team']]])('retry requires either IDs or --receiver: %j', async (argv) => {
    const { code, err } = await tocsin('failed-notifications', 'retry', ...argv);
    expect([code, err]).toEqual([
      1,
      'tocsin: error: expected either IDs or --receiver; `tocsin failed-notifications` lists the IDs\n',
    ]);
    expect(notifier.requests).toEqual([]);
  });

  it('dismisses failed notifications by their IDs', async () => {
    expect(await tocsin('failed-notifications', 'dismiss', 'g-1')).toMatchObject({ code: 0, out: 'g-1 dismissed\n' });
  });

  it('rejects unknown commands and flags', async () => {
    expect((await tocsin('failed-notifications', 'delete')).err).toBe(
      "tocsin: error: unknown command 'failed-notifications delete': expected 'failed-notifications list', 'failed-notifications show', 'failed-notifications retry' or 'failed-notifications dismiss', try --help\n",
    );
    expect((await tocsin('failed-notifications', 'dismiss')).err).toBe(
      "tocsin: error: required argument 'ID…' not provided, try --help\n",
    );
    expect((await tocsin('failed-notifications', '-x')).err).toBe(
      "tocsin: error: unknown short flag '-x', try --help\n",
    );
  });
});

describe('formatFailedNotifications', () => {
  it('has one line for each failed notification', () => {
    expect(formatFailedNotifications([])).toBe('No failed notifications.\n');
    expect(
      formatFailedNotifications(stripControlCharacters([failedNotification('0123-4567', '2026-01-01T00:00:00.123Z')])),
    ).toBe(
      [
        'ID         INTEGRATION     GROUP                                   FAILED AT                    ATTEMPTS  ERROR',
        '0123-4567  team/webhook/0  {alertname="DiskFull", job="db \\"1\\""}  Thu 2026-01-01 00:00:00 UTC  4         unexpected status code 503: busy',
        '',
      ].join('\n'),
    );
  });
});
