import type { Integration, Receiver } from '@tocsin/api/receivers';
import { describe, expect, it } from 'vitest';
import { addHistory, describeFirstPaged, formatIntegration, isUnreachable } from './receiver-status';

const failed = { at: '2026-01-01T03:00:00Z', outcome: 'failed', error: '403' } as const;
const deliveredAt = (time: string) => ({ at: `2026-01-01T${time}:00Z`, outcome: 'delivered' }) as const;

function aReceiver(...attempts: Integration['lastAttempt'][]): Receiver {
  const idle = { kind: 'ntfy', sendResolved: true, waiting: 0, inFlight: 0 } as const;
  const integrations = attempts.map((lastAttempt, index) => {
    return { ...idle, integration: `alice/ntfy/${index}`, pausedUntil: null, lastAttempt };
  });
  return { name: 'alice', integrations };
}

describe('addHistory', () => {
  it.each([
    ['a failure from before the restart', null, failed, failed],
    ['a later delivery by another notifier', failed, deliveredAt('04:00'), deliveredAt('04:00')],
    ['a failure that is still being retried', failed, deliveredAt('02:00'), failed],
  ])('reports %s', (_, own, last, expected) => {
    const [receiver] = addHistory([aReceiver(own)], {
      integrations: [{ integration: 'alice/ntfy/0', hours: [], fallback: null, last }],
    });
    expect(receiver?.integrations[0]?.lastAttempt).toEqual(expected);
  });
});

describe('isUnreachable', () => {
  it.each([
    [[failed, failed], true],
    [[failed, deliveredAt('02:00')], false],
    [[failed, null], false],
    [[], false],
  ])('needs every integration to fail: %#', (attempts, expected) => {
    expect(isUnreachable(aReceiver(...attempts))).toBe(expected);
  });
});

describe('describeFirstPaged', () => {
  it('skips a step in which no one is on call', () => {
    const escalation = [
      { after: '0s', notify: ['schedule db'], onCall: [{ schedule: 'db', person: null }] },
      { after: '5m', notify: ['schedule web', 'carol'], onCall: [{ schedule: 'web', person: 'bob' }] },
    ];
    expect(describeFirstPaged({ name: 'db', integrations: [], escalation })).toBe('bob and carol');
  });
});

describe('formatIntegration', () => {
  it('numbers further integrations of a kind', () => {
    expect(['a/b/slack/0', 'a/pagerduty/1'].map(formatIntegration)).toEqual(['Slack', 'PagerDuty 2']);
  });
});
