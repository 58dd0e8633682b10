import type { ExplainedGroup, ExplainedIntegration, Explanation } from '@tocsin/api/explanation';
import type { TimelineEvent } from '@tocsin/api/timeline';
import { describe, expect, it } from 'vitest';
import { buildAlertChart, type AlertHistory, chooseAxisTicks, type ChartRow, listSilencedSpans } from './alert-chart';

const MINUTE_MS = 60_000;
/** In minutes after the epoch. */
const timeText = (minute: number): string => new Date(minute * MINUTE_MS).toISOString();

const event = (minute: number, kind: TimelineEvent['kind'], more: object = {}): TimelineEvent =>
  ({
    at: timeText(minute),
    kind,
    message: '',
    ...more,
  }) as TimelineEvent;
const sending = (minute: number, kind: TimelineEvent['kind'], integration: string, sequence: number, more = {}) =>
  event(minute, kind, { group: 'g', integration, detail: { sequence, ...more } });
const suppression = (minute: number, ...suppressedBy: string[]) =>
  event(minute, 'verdict', { group: 'g', detail: { suppressedBy } });

const explained = (integrations: readonly Partial<ExplainedIntegration>[], more: Partial<Explanation> = {}) =>
  ({
    inhibitedBy: null,
    silencedBy: [],
    groups: [
      {
        nextFlush: timeText(131),
        mutedByTime: null,
        integrations: integrations.map((one) => ({ pending: null, nextRepeat: null, ...one })),
      } as unknown as ExplainedGroup,
    ],
    ...more,
  }) as Explanation;

/** An alert that has been firing from minute 100 to 130, which is now. `events`: oldest first. */
function rowsOf({ events = [], ...more }: Partial<AlertHistory>): Record<string, string> {
  const { rows } = buildAlertChart({
    startsAtMs: 100 * MINUTE_MS,
    endsAtMs: null,
    pendingMs: 0,
    earlier: [],
    events: events.toReversed(),
    silenced: [],
    explanation: undefined,
    nowMs: 130 * MINUTE_MS,
    ...more,
  });
  return Object.fromEntries(rows.map((row) => [row.name, rowText(row)]));
}

function rowText({ spans, notifications }: ChartRow): string {
  const minute = (ms: number): number => Math.round(ms / MINUTE_MS);
  return [
    ...spans.map(({ state, startMs, endMs }) => `${state} ${minute(startMs)}-${minute(endMs)}`),
    ...notifications.map(({ outcome, atMs }) => `${outcome} ${minute(atMs)}`),
  ].join(', ');
}

describe('buildAlertChart', () => {
  it('shows when the alert was pending, firing and resolved', () => {
    expect(rowsOf({ pendingMs: 5 * MINUTE_MS })).toEqual({ Alert: 'pending 95-100, firing 100-130' });
    expect(rowsOf({ endsAtMs: 120 * MINUTE_MS, events: [event(125, 'received')] })).toEqual({
      Alert: 'firing 100-120, resolved 120-127',
    });
  });

  it('shows earlier periods as far as they are on the axis', () => {
    const earlier = [
      { startMs: 0, endMs: 99 * MINUTE_MS },
      { startMs: null, endMs: 1 },
    ];
    expect(rowsOf({ earlier })).toEqual({ Alert: 'firing 98-99, firing 100-130' });
  });

  it('shows when it was suppressed, by kind', () => {
    const events = [
      suppression(105, 'inhibition'),
      suppression(110, 'mute_time_interval'),
      suppression(115),
      suppression(120, 'silence', 'inhibition'),
    ];
    const silenced = [
      { startMs: 118 * MINUTE_MS, endMs: 121 * MINUTE_MS },
      { startMs: 120 * MINUTE_MS, endMs: 999 * MINUTE_MS },
    ];
    expect(rowsOf({ events, silenced })).toMatchObject({
      Silenced: 'suppressed 118-130',
      Inhibited: 'suppressed 105-110, suppressed 120-130',
      Muted: 'suppressed 110-115',
    });
  });

  it('shows when someone had acknowledged it', () => {
    const change = (minute: number, action: string, more = {}) =>
      event(minute, 'acknowledgement', { group: 'g', detail: { action, ...more } });
    const untilMs = 112 * MINUTE_MS;
    const earlier = [{ startMs: 90 * MINUTE_MS, endMs: 99 * MINUTE_MS }];
    const events = [
      change(98, 'acknowledged'),
      change(102, 'acknowledged'),
      change(105, 'unacknowledged'),
      change(110, 'acknowledged', { untilMs }),
      change(120, 'acknowledged', { untilMs: 999 * MINUTE_MS }),
    ];
    expect(rowsOf({ events, earlier })).toMatchObject({
      Acknowledged: 'acknowledged 98-99, acknowledged 102-105, acknowledged 110-112, acknowledged 120-130',
    });
  });

  it('ends a suppression without an event at the next notification', () => {
    const events = [suppression(105, 'inhibition'), sending(110, 'delivered', 'team/webhook/0', 1)];
    expect(rowsOf({ events })).toMatchObject({ Inhibited: 'suppressed 105-110' });
  });

  it('shows a current suppression from the start of the alert if there is no event', () => {
    const inhibitedBy = { rule: '#1', fingerprint: 'a', labels: {} };
    expect(rowsOf({ explanation: explained([], { inhibitedBy } as Partial<Explanation>) })).toMatchObject({
      Inhibited: 'suppressed 100-130',
    });
  });

  it('shows each notification once, with its last outcome', () => {
    const events = [
      sending(101, 'attempt', 'team/webhook/0', 1),
      sending(102, 'delivered', 'team/webhook/0', 1),
      sending(103, 'attempt', 'team/webhook/1', 1),
      sending(104, 'failed', 'team/webhook/1', 1, { reason: 'first notification' }),
      sending(105, 'attempt', 'pager/pagerduty/0', 2),
      // Someone dismissed the failed notification.
      sending(106, 'failed', 'team/webhook/1', 1),
    ];
    expect(rowsOf({ events })).toEqual({
      Alert: 'firing 100-130',
      pager: 'failed 105',
      'team webhook': 'sent 102',
      'team webhook 2': 'failed 104',
    });
  });

  it('shows the next notification, at the edge if it is later', () => {
    const [due, repeated, suppressed] = ['due', 'repeated', 'suppressed'].map((name) => `${name}/webhook/0`) as [
      string,
      string,
      string,
    ];
    const explanation = explained([
      { integration: due, verdict: 'new alerts added' },
      { integration: repeated, verdict: 'none', nextRepeat: timeText(300) },
      { integration: suppressed, verdict: 'muted', nextRepeat: timeText(300) },
    ]);
    expect(rowsOf({ explanation })).toEqual({
      Alert: 'firing 100-130',
      due: 'scheduled 131',
      repeated: 'scheduled 132',
    });
  });
});

describe('listSilencedSpans', () => {
  it('uses the current times of silences, and includes new ones', () => {
    const recorded = ['old', 'expired'].map((id) => ({ id, startsAtMs: 1, endsAtMs: 9 * MINUTE_MS }));
    const silence = (id: string, end: number) => ({ id, startsAt: timeText(1), endsAt: timeText(end) });
    const current = new Map([['expired', silence('expired', 3)]]);
    const silencedBy = [silence('new', 5)] as unknown as Explanation['silencedBy'];
    expect(listSilencedSpans(recorded as never, { silencedBy }, current).map(({ endMs }) => endMs / MINUTE_MS)).toEqual(
      [9, 3, 5],
    );
  });
});

describe('chooseAxisTicks', () => {
  it('are round times in the time zone', () => {
    const hours = (startMs: number, endMs: number, offsetMs = 0) =>
      chooseAxisTicks({ startMs: startMs * 3_600_000, endMs: endMs * 3_600_000 }, 4, offsetMs).times.map(
        (ms) => ms / 3_600_000,
      );
    expect(hours(0.8, 4.2)).toEqual([1, 2, 3, 4]);
    expect(hours(1, 4.2)).toEqual([2, 3, 4]);
    expect(hours(1, 73, 2 * 3_600_000)).toEqual([22, 46, 70]);
  });
});
