import { type Explanation } from '@tocsin/api/explanation';
import { describe, expect, it } from 'vitest';
import { onOneLine } from '../command-line/text-output';
import { FakeServer } from '../testing/fake-server';
import { explanationText } from './explain';

const view: Explanation = {
  at: '2026-01-05T12:00:00.000Z',
  fingerprint: 'c32b3e097b96a615',
  labels: { alertname: 'a', b: 'c "d"' },
  firing: { sentence: 'Firing since 11:00.', parts: [] },
  matching: [],
  answers: [
    {
      receiver: 'pager',
      integration: 'pager/webhook/0',
      group: 'g',
      state: 'suppressed',
      sentence: 'Not notified: silenced until 13:00 (1h) by jane: "known".',
      parts: [],
    },
    { receiver: 'mail', integration: null, group: 'h', state: 'not sent', sentence: 'Not sent: a\nb.', parts: [] },
  ],
  alert: { status: 'firing', startsAt: '2026-01-05T11:00:00.000Z', endsAt: '2026-01-05T12:05:00.000Z' },
  route: {
    id: '1',
    receiver: 'everybody',
    outcome: 'matched',
    notifies: false,
    continue: false,
    matchers: [],
    routes: [
      {
        id: '2',
        receiver: 'db',
        outcome: 'not matched',
        notifies: false,
        continue: false,
        matchers: [
          { matcher: 'team="db"', matches: false },
          { matcher: 'b="c"', matches: true },
        ],
        routes: [],
      },
      {
        id: '3',
        receiver: 'pager',
        outcome: 'matched',
        notifies: true,
        continue: true,
        matchers: [{ matcher: 'alertname="a"', matches: true }],
        routes: [],
      },
      {
        id: '4',
        receiver: 'mail',
        outcome: 'not asked',
        notifies: false,
        continue: false,
        matchers: [{ matcher: 'severity="info"', matches: null }],
        routes: [],
      },
    ],
  },
  inhibitedBy: { rule: 'x', equal: [], fingerprint: 'f', labels: { alertname: 'z' } },
  silencedBy: [
    {
      id: 's',
      matchers: ['{b="c"}'],
      createdBy: 'jane',
      comment: 'known',
      startsAt: '',
      endsAt: '2026-01-05T13:00:00.000Z',
    },
  ],
  groups: [
    {
      id: 'g',
      key: '{}:{}',
      labels: {},
      receiver: 'pager',
      alerts: 2,
      exists: true,
      nextFlush: '2026-01-05T12:01:00.000Z',
      mutedByTime: { kind: 'active_time_interval', intervals: ['office'], timeZones: ['UTC'], until: null },
      integrations: [
        {
          integration: 'pager/webhook/0',
          verdict: 'muted',
          told: null,
          pending: null,
          deadLetter: null,
          nextRepeat: null,
        },
        {
          integration: 'pager/webhook/1',
          verdict: 'first notification',
          told: { at: '2026-01-05T11:00:30.000Z', firing: ['a', 'b'], resolved: [] },
          pending: {
            reason: 'new alerts added',
            since: '2026-01-05T11:59:00.000Z',
            until: '2026-01-05T12:02:00.000Z',
            attempts: 3,
            error: '503',
            nextAttempt: null,
          },
          deadLetter: { reason: 'first notification', at: '2026-01-05T10:00:00.000Z', error: 'timeout' },
          nextRepeat: '2026-01-05T15:00:30.000Z',
        },
      ],
    },
  ],
};

describe('explanationText', () => {
  it('begins with the answers, and then shows routes, suppression and groups', () => {
    expect(explanationText(onOneLine(view)).split('\n')).toEqual([
      '{alertname="a", b="c \\"d\\""}  c32b3e097b96a615',
      'As of 2026-01-05 12:00:00 UTC: Firing since 11:00.',
      '',
      'pager by webhook: Not notified: silenced until 13:00 (1h) by jane: "known".',
      'mail: Not sent: a b.',
      '',
      'Route',
      '  + everybody: default route',
      '    - db: does not match team="db"',
      '    + pager: matches alertname="a", receives this alert, continue',
      '      mail: not evaluated, an earlier route matched (severity="info")',
      '',
      'Suppressed',
      '  silence s {b="c"} by jane until 2026-01-05T13:00:00.000Z: "known"',
      '  inhibited by {alertname="z"}  f (rule x)',
      '',
      'Group of pager: {}:{}  g',
      '  2 alerts, next flush at 2026-01-05T12:01:00.000Z',
      '  pager by webhook 2: last notification at 2026-01-05T11:00:30.000Z: 2 firing, 0 resolved',
      '  pager by webhook 2: pending since 2026-01-05T11:59:00.000Z: new alerts added',
      '  pager by webhook 2: failed at 2026-01-05T10:00:00.000Z: first notification (timeout)',
      '',
    ]);
  });

  const [group] = view.groups;

  it('describes a group that does not exist', () => {
    expect(explanationText({ ...view, groups: [{ ...group!, exists: false }] }).split('\n')).toContain(
      '  no such group yet; first flush would be at 2026-01-05T12:01:00.000Z',
    );
  });
});

describe('tocsin explain', () => {
  it('sends the labels and --at', async () => {
    const notifier = await FakeServer.start();
    notifier.responses = { 'POST /api/tocsin/v1/explain': view };
    const { out } = await notifier.tocsin('explain', 'Full', 'severity=critical', '--at=2026-01-05T12:00:00Z');
    notifier.stop();
    expect(JSON.parse(notifier.requests[0]?.body ?? '')).toEqual({
      labels: { alertname: 'Full', severity: 'critical' },
      at: '2026-01-05T12:00:00Z',
    });
    expect(out).toBe(explanationText(onOneLine(view)));
  });

  it('lists the alerts if several are meant', async () => {
    const notifier = await FakeServer.start();
    const other = { labels: { alertname: 'Full', b: 'c' }, state: 'firing' as const };
    const pending = { labels: { alertname: 'Full', b: 'd' }, state: 'pending' as const };
    notifier.responses = { 'POST /api/tocsin/v1/explain': { ...view, alert: null, matching: [other, pending] } };
    const { out } = await notifier.tocsin('explain', 'Full');
    notifier.stop();
    expect(out.split('\n')).toEqual([
      'Several alerts have {alertname="Full"}. Add labels to choose one:',
      '  firing  {b="c"}',
      '  pending  {b="d"}',
      '',
    ]);
  });
});
