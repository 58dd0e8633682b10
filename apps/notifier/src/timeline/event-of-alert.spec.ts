import { describe, expect, it } from 'vitest';
import { eventOfAlert } from './event-of-alert';
import type { TimelineEvent } from './timeline-event';

const batch = (event: Partial<TimelineEvent>): TimelineEvent => {
  return { atMs: 1, kind: 'received', fingerprints: ['a', 'b', 'c'], message: '', ...event };
};
const messageOf = (event: Partial<TimelineEvent>, fingerprint = 'b') => eventOfAlert(batch(event), fingerprint).message;

describe('eventOfAlert', () => {
  it('keeps what is known of this alert', () => {
    const alerts = ['a', 'b'].map((fingerprint) => ({ fingerprint, labels: { alertname: fingerprint } }));
    const detail = { change: 'resolved', because: 'rule-removed' };
    expect(eventOfAlert(batch({ message: 'resolved: a, b', detail: { ...detail, alerts } }), 'b')).toEqual(
      batch({
        fingerprints: ['b'],
        message: 'resolved (its rule was removed)',
        detail: { ...detail, alerts: alerts.slice(1) },
      }),
    );
  });

  it('says in which state the alert was sent', () => {
    const sent = {
      kind: 'delivered' as const,
      message: 'notified x (r): 2 firing, 1 resolved, fallback message sent: 1',
    };
    expect(messageOf({ ...sent, detail: { resolved: ['c'] } })).toBe(
      'notified x (r): firing, fallback message sent: 1',
    );
    expect(messageOf({ ...sent, detail: { resolved: ['c'] } }, 'c')).toContain('(r): resolved, fallback');
  });

  it('does not call an alert resolved that was sent without data', () => {
    const message = 'notified x (r): 1 firing, 1 resolved, 1 without data';
    const sent = { kind: 'delivered' as const, message, detail: { resolved: ['b', 'c'], noData: ['c'] } };
    expect([messageOf(sent), messageOf(sent, 'c')]).toEqual([
      'notified x (r): resolved',
      'notified x (r): without data',
    ]);
  });

  it('says what suppresses this alert', () => {
    const suppressed = [
      { kind: 'silence', text: 'silenced by s', fingerprints: ['a'] },
      { kind: 'inhibition', text: 'inhibited by i', fingerprints: ['b', 'c'] },
    ];
    const message = 'silenced by s; inhibited by i';
    const detail = { suppressedBy: ['silence', 'inhibition'], suppressed };
    expect(eventOfAlert(batch({ kind: 'verdict', message, detail }), 'b')).toMatchObject({
      message: 'inhibited by i',
      detail: { suppressedBy: ['inhibition'] },
    });
    expect(messageOf({ kind: 'verdict', message })).toBe(message);
  });

  it('does not change events about one alert, or of older versions without details', () => {
    const one = batch({ fingerprints: ['b'], message: 'firing: B' });
    expect(eventOfAlert(one, 'b')).toBe(one);
    expect(messageOf({ kind: 'delivered', message: 'notified x: 5 firing' })).toBe('notified x: 5 firing');
  });
});
