import { HOUR_MS } from '@tocsin/common/time/units';
import { describe, expect, it } from 'vitest';
import { NotificationCounts } from './notification-counts';
import type { TimelineEvent } from './timeline-event';

function count(events: readonly TimelineEvent[]) {
  const counts = new NotificationCounts();
  for (const one of events) counts.add(one);
  return counts.summarize(0).integrations;
}

const event = (atMs: number, kind: 'delivered' | 'failed', detail: object = {}): TimelineEvent => ({
  atMs,
  kind,
  integration: 'team/slack/0',
  message: '',
  detail: { reason: 'first notification', attempts: 1, ...detail },
});

describe('notificationCounts', () => {
  it('counts notifications by hour, even if their events are not in order', () => {
    const events = [
      event(2 * HOUR_MS, 'delivered'),
      event(HOUR_MS + 1, 'failed', { attempts: 5 }),
      event(2 * HOUR_MS + 5, 'delivered', { attempts: 3 }),
      event(HOUR_MS - 1, 'delivered'),
    ];
    expect(count(events)).toEqual([
      {
        integration: 'team/slack/0',
        hours: [
          { from: '1970-01-01T00:00:00.000Z', sent: 1, retried: 0, failed: 0 },
          { from: '1970-01-01T01:00:00.000Z', sent: 0, retried: 0, failed: 1 },
          { from: '1970-01-01T02:00:00.000Z', sent: 2, retried: 1, failed: 0 },
        ],
        last: { at: '1970-01-01T02:00:00.005Z', outcome: 'delivered' },
        fallback: null,
      },
    ]);
  });

  it('has the template error of the last fallback message', () => {
    const [counts] = count([
      event(30, 'delivered'),
      event(20, 'delivered', { fallbackReason: 'newer error' }),
      event(10, 'delivered', { fallbackReason: 'older error' }),
    ]);
    expect(counts?.fallback).toEqual({ sent: 2, at: '1970-01-01T00:00:00.020Z', error: 'newer error' });
  });

  it('has the error of the last notification if it failed', () => {
    const detail = { reason: 'first notification', error: 'status 403: no (really): never' };
    const [counts] = count([{ ...event(20, 'failed'), kind: 'failed', detail }, event(10, 'delivered')]);
    expect(counts?.last).toMatchObject({ outcome: 'failed', error: 'status 403: no (really): never' });
  });

  it('ignores failed notifications that were dismissed', () => {
    expect(count([event(0, 'failed', { reason: undefined })])).toEqual([]);
  });

  it('takes a test notification as the last delivery, without counting it', () => {
    const [counts] = count([event(20, 'delivered', { isTest: true }), event(10, 'failed')]);
    expect(counts).toMatchObject({ hours: [{ sent: 0, failed: 1 }], last: { outcome: 'delivered' } });
  });
});
