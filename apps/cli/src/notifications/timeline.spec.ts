import { type TimelinePage } from '@tocsin/api/timeline';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FakeServer } from '../testing/fake-server';
import { useTimeZone } from '../testing/time-zone';
import { formatTimeline } from './timeline';

useTimeZone('UTC');

const view: TimelinePage = {
  events: [
    {
      id: '2.0',
      at: '2026-01-05T12:00:10.000Z',
      kind: 'delivered',
      message: 'notified r by webhook',
      integration: 'r/webhook/0',
      receiver: 'r',
      groupKey: '{}/{team="db"}:{alertname="a"}',
    },
    { id: '1.0', at: '2026-01-05T12:00:00.000Z', kind: 'received', message: 'firing: a', fingerprints: ['f'] },
  ],
  next: null,
  latest: null,
};

describe('formatTimeline', () => {
  it('has one line for each event, oldest first', () => {
    expect(formatTimeline(view)).toBe(
      'TIME                         KIND       EVENT\n' +
        'Mon 2026-01-05 12:00:00 UTC  received   firing: a\n' +
        'Mon 2026-01-05 12:00:10 UTC  delivered  notified r by webhook  {alertname="a"}\n',
    );
    expect(formatTimeline({ events: [], next: null, latest: null })).toBe('No events.\n');
  });
});

describe('tocsin timeline', () => {
  let notifier: FakeServer;
  beforeEach(async () => (notifier = await FakeServer.start()));
  afterEach(() => notifier.stop());

  it('filters by its flags', async () => {
    notifier.responses = { 'GET /api/tocsin/v1/timeline?receiver=a+b&kind=verdict&limit=5': view };
    const filters = ['--kind=verdict', '--receiver=a b', '--limit=5'];
    expect(await notifier.tocsin('timeline', ...filters)).toEqual({ code: 0, out: formatTimeline(view), err: '' });
  });

  it.each([
    [['DiskFull'], '{alertname="DiskFull"}'],
    [['list', 'DiskFull', 'instance=db1'], '{alertname="DiskFull",instance="db1"}'],
  ])('shows the events of the alerts %j', async (args, filter) => {
    notifier.responses = { [`GET /api/tocsin/v1/timeline?${new URLSearchParams({ limit: '100', filter })}`]: view };
    expect(await notifier.tocsin('timeline', ...args)).toEqual({ code: 0, out: formatTimeline(view), err: '' });
  });

  it('says so if the limit left out earlier events', async () => {
    notifier.responses = { 'GET /api/tocsin/v1/timeline?limit=2': { ...view, next: '1.0' } };
    expect((await notifier.tocsin('timeline', '--limit=2')).err).toContain('only the latest events');
  });

  it('prints an event on one line, whatever people wrote', async () => {
    const message =
      'acknowledged by bob\u001b[2J\u009b2J: "x"\r\n2026-01-05T12:00:00.000Z  delivered  notified alice\n';
    const forged = {
      events: [{ id: '1.0', at: '2026-01-05T12:00:00.000Z', kind: 'acknowledgement', message }],
      next: null,
      latest: null,
    };
    notifier.responses = { 'GET /api/tocsin/v1/timeline?limit=100': forged };
    expect((await notifier.tocsin('timeline')).out).toMatch(/^TIME.*\n[^\p{Cc}]* notified alice\n$/u);
    const { out } = await notifier.tocsin('timeline', '-o', 'json');
    expect(out.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
    expect(JSON.parse(out)).toEqual(forged);
  });

  it('prints JSON', async () => {
    notifier.responses = { 'GET /api/tocsin/v1/timeline?limit=100': view };
    expect(JSON.parse((await notifier.tocsin('timeline', '-o', 'json')).out)).toEqual(view);
  });
});
