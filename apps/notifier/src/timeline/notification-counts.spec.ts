import { describe, expect, it } from 'vitest';
import type { TimelineEvent } from './timeline-event';
import { HOUR_MS, countNotificationsByHour as count } from './timeline-query';

const event = (atMs: number, kind: 'delivered' | 'dead-letter', detail: object = {}): TimelineEvent => ({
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
      event(HOUR_MS + 1, 'dead-letter', { attempts: 5 }),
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
        fallback: null,
      },
    ]);
  });

  it('has the template error of the last fallback message', () => {
    const [counts] = count([
      event(30, 'delivered'),
      event(20, 'delivered', { degraded: 'newer error' }),
      event(10, 'delivered', { degraded: 'older error' }),
    ]);
    expect(counts?.fallback).toEqual({ sent: 2, at: '1970-01-01T00:00:00.020Z', error: 'newer error' });
  });

  it('ignores test notifications, and failed notifications that were dismissed', () => {
    const withoutReason = { reason: undefined, drill: true };
    expect(count([event(0, 'delivered', withoutReason), event(0, 'dead-letter', withoutReason)])).toEqual([]);
  });
});
