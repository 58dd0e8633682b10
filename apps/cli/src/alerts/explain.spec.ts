import { type Explanation } from '@tocsin/api/explanation';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeServer } from '../testing/fake-server';

const firing = { sentence: 'Firing since 11:00.', parts: ['Firing since ', { time: '2026-01-05T11:00:00.000Z' }, '.'] };

const view: Explanation = {
  at: '2026-01-05T12:00:00.000Z',
  fingerprint: 'c32b3e097b96a615',
  labels: { alertname: 'a', b: 'c "d"' },
  summary: firing,
  notes: [{ sentence: 'Not routed to db.', parts: ['Not routed to db.'] }],
  firing,
  matching: [],
  answers: [
    {
      receiver: 'pager',
      integration: 'pager/webhook/0',
      group: 'g',
      state: 'suppressed',
      sentence: 'Not notified: silenced until 13:00 (1h) by jane: "known".',
      parts: [
        'Not notified: ',
        { text: 'silenced', silence: 's' },
        ' until ',
        { time: '2026-01-05T13:00:00.000Z' },
        ' (1h) by jane: "known\nissue".',
      ],
    },
    {
      receiver: 'mail',
      integration: null,
      group: 'h',
      state: 'not sent',
      sentence: 'Not sent: a\nb.',
      parts: ['Not sent: a\nb.'],
      errors: ['status 500'],
    },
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
          lastNotified: null,
          pending: null,
          lastFailed: null,
          nextRepeat: null,
        },
        {
          integration: 'pager/webhook/1',
          verdict: 'first notification',
          lastNotified: { at: '2026-01-05T11:00:30.000Z', firing: ['a', 'b'], resolved: [] },
          pending: {
            reason: 'new alerts added',
            since: '2026-01-05T11:59:00.000Z',
            until: '2026-01-05T12:02:00.000Z',
            attempts: 3,
            error: '503',
            nextAttempt: null,
          },
          lastFailed: { reason: 'first notification', at: '2026-01-05T10:00:00.000Z', error: 'timeout' },
          nextRepeat: '2026-01-05T15:00:30.000Z',
        },
      ],
    },
  ],
};

async function explain(explanation: Explanation, ...flags: string[]): Promise<string> {
  const notifier = await FakeServer.start();
  notifier.responses = { 'POST /api/tocsin/v1/explain': explanation };
  const { out } = await notifier.tocsin('explain', 'a', ...flags);
  notifier.stop();
  return out;
}

const ANSWER = [
  'a{b="c \\"d\\""}: Firing since 12:00.',
  'pager by webhook: Not notified: silenced until 14:00 (1h) by jane: "known issue".',
  'mail: Not sent: a b.',
  '  Error: status 500',
  'Not routed to db.',
];

describe('tocsin explain', () => {
  beforeEach(() => void vi.stubEnv('TZ', 'Europe/Berlin'));
  afterEach(() => void vi.unstubAllEnvs());

  it("prints the answer in the user's time zone, even if the timeline is unavailable", async () => {
    expect((await explain(view)).split('\n')).toEqual([...ANSWER, '']);
  });

  it("adds the date to a time that is on another day in the user's time zone", async () => {
    vi.stubEnv('TZ', 'Pacific/Auckland');
    const parts = ['Firing since ', { time: '2026-01-05T10:59:30.000Z' }, '.'];
    expect(await explain({ ...view, summary: { sentence: '', parts } })).toContain('Firing since 2026-01-05 23:59:30.');
  });

  it('adds routes, suppression, and groups with --verbose', async () => {
    expect((await explain(view, '--verbose')).split('\n')).toEqual([
      ...ANSWER,
      '',
      'As of Mon 2026-01-05 13:00:00 UTC+01, fingerprint c32b3e097b96a615',
      '',
      'Route',
      '  + everybody: default route',
      '    - db: does not match team="db"',
      '    + pager: matches alertname="a", receives this alert, continue',
      '      mail: not evaluated, an earlier route matched (severity="info")',
      '',
      'Suppressed',
      '  silence s {b="c"} by jane until 14:00: "known"',
      '  inhibited by {alertname="z"}  f (rule x)',
      '',
      'Group of pager: {}:{}  g',
      '  2 alerts, next checked for changes at 13:01',
      '  pager by webhook 2: last notification at 12:00:30: 2 firing, 0 resolved',
      '  pager by webhook 2: pending since 12:59: new alerts added',
      '  pager by webhook 2: failed at 11:00: first notification (timeout)',
      '',
    ]);
  });

  it('moves a long list of labels from the first line to the last', async () => {
    const text = await explain({ ...view, labels: { alertname: 'a', b: '1', c: '2', d: '3' } }, 'c=2');
    expect(text).toMatch(/^a\{c="2"\}: Firing.*\nLabels: \{alertname="a", b="1", c="2", d="3"\}\n$/s);
  });

  it('describes a group that does not exist', async () => {
    const groups = view.groups.map((group) => ({ ...group, exists: false }));
    expect(await explain({ ...view, groups }, '-v')).toContain(
      '  no such group yet; it would first be checked at 13:01',
    );
  });

  it('prints the unchanged response as JSON', async () => {
    expect(JSON.parse(await explain(view, '--output=json'))).toEqual(view);
  });

  it('sends the labels and --at', async () => {
    const notifier = await FakeServer.start();
    notifier.responses = { 'POST /api/tocsin/v1/explain': view };
    await notifier.tocsin('explain', 'Full', 'severity=critical', '--at=2026-01-05T12:00:00Z');
    notifier.stop();
    expect(JSON.parse(notifier.requests[0]?.body ?? '')).toEqual({
      labels: { alertname: 'Full', severity: 'critical' },
      at: '2026-01-05T12:00:00.000Z',
    });
  });

  it('looks back from now for a relative --at', async () => {
    const now = vi.spyOn(Date, 'now').mockReturnValue(Date.parse('2026-01-05T12:00:00Z'));
    const notifier = await FakeServer.start();
    notifier.responses = { 'POST /api/tocsin/v1/explain': view };
    await notifier.tocsin('explain', 'Full', '--at=2h');
    notifier.stop();
    now.mockRestore();
    expect(JSON.parse(notifier.requests[0]?.body ?? '')).toMatchObject({ at: '2026-01-05T10:00:00.000Z' });
  });

  it('says how many alerts match if the list is cut', async () => {
    const matching = Array.from({ length: 100 }, (_, n) => ({ labels: { n: `${n}` }, state: 'firing' as const }));
    const sentence = '30000 alerts have at least these labels.';
    const text = await explain({ ...view, alert: null, matching, summary: { sentence, parts: [sentence] } });
    expect(text).toContain(`\nThese are the 100 most severe. ${sentence}\n`);
  });

  it('lists the alerts if several are meant', async () => {
    const notifier = await FakeServer.start();
    const other = { labels: { alertname: 'Full', b: 'c' }, state: 'firing' as const };
    const pending = { labels: { alertname: 'Full', b: 'd' }, state: 'pending' as const };
    notifier.responses = { 'POST /api/tocsin/v1/explain': { ...view, alert: null, matching: [other, pending] } };
    const { out } = await notifier.tocsin('explain', 'Full');
    notifier.stop();
    expect(out.split('\n')).toEqual([
      'Not routed to db.',
      'Several alerts have {alertname="Full"}. Add labels to choose one:',
      '  firing  {b="c"}',
      '  pending  {b="d"}',
      '',
    ]);
  });
});
