import { describe, expect, it } from 'vitest';
import type { TimelineEvent } from './timeline-event';
import { HOUR_MS, NotificationCounts } from './timeline-query';

const event = (atMs: number, kind: 'delivered' | 'dead-letter', detail: object = {}): TimelineEvent => ({
  atMs,
  kind,
  integration: 'team/slack/0',
  message: '',
  detail: { reason: 'first notification', attempts: 1, ...detail },
});

const count = (events: readonly TimelineEvent[]) => {
  const counts = new NotificationCounts();
  events.forEach((each) => counts.add(each));
  return counts.all();
};

describe('NotificationCounts', () => {
  it('counts notifications by hour, also if their events are not in order', () => {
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
          { fromMs: 0, sent: 1, retried: 0, failed: 0 },
          { fromMs: HOUR_MS, sent: 0, retried: 0, failed: 1 },
          { fromMs: 2 * HOUR_MS, sent: 2, retried: 1, failed: 0 },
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
    expect(counts?.fallback).toEqual({ sent: 2, atMs: 20, error: 'newer error' });
  });

  it('ignores test notifications, and failed notifications that were dismissed', () => {
    const withoutReason = { reason: undefined, drill: true };
    expect(count([event(0, 'delivered', withoutReason), event(0, 'dead-letter', withoutReason)])).toEqual([]);
  });
});
