import { describe, expect, it } from 'vitest';
import { createPersonTest, listDeliveredPages } from './pages';
import type { TimelineEvent } from './timeline-event';

const isPerson = createPersonTest({ people: ['alice'], receivers: [{ name: 'alice' }, { name: 'db' }] });

function aDelivery(integration: string, detail: object, others: Partial<TimelineEvent> = {}): TimelineEvent {
  const [receiver = ''] = integration.split('/');
  const event = { atMs: 1_500, kind: 'delivered', message: '', group: 'g', fingerprints: ['a'] } as const;
  return { ...event, receiver, integration, detail: { sequence: 1_000, ...detail }, ...others } as TimelineEvent;
}

const LOUD = { calledAtMs: 1_000 };
const FIRST = { reason: 'first notification' };

describe('listDeliveredPages', () => {
  it.each<[string, number, TimelineEvent[]]>([
    ['a loud notification to a person', 1, [aDelivery('alice/ntfy/0', LOUD)]],
    ['a page to someone who has left', 1, [aDelivery('zoe/ntfy/0', LOUD)]],
    ['a page on two contact methods', 1, [aDelivery('alice/ntfy/0', LOUD), aDelivery('alice/email/0', LOUD)]],
    ['pages for two groups', 2, [aDelivery('alice/ntfy/0', LOUD), aDelivery('alice/ntfy/0', LOUD, { group: 'h' })]],
    ['an update to a person', 0, [aDelivery('alice/ntfy/0', FIRST)]],
    ['a page that failed', 0, [aDelivery('alice/ntfy/0', LOUD, { kind: 'failed' })]],
    ['a test notification', 0, [aDelivery('db/pagerduty/0', { ...FIRST, isTest: true })]],
    ['a chat in an escalation step', 0, [aDelivery('db/slack/0', { ...FIRST, ...LOUD })]],
    ['a first notification to PagerDuty', 1, [aDelivery('db/pagerduty/0', FIRST)]],
    ['two paging services of a receiver', 1, [aDelivery('db/opsgenie/0', FIRST), aDelivery('db/victorops/0', FIRST)]],
    ['a repeat to PagerDuty', 0, [aDelivery('db/pagerduty/0', { reason: 'repeat interval elapsed' })]],
  ])('counts %s as %i', (_, count, events) => {
    expect(listDeliveredPages(events, isPerson)).toHaveLength(count);
  });

  it('returns the time of the decision and the alerts that were firing', () => {
    const event = aDelivery('alice/ntfy/0', { ...LOUD, resolved: ['b'] }, { fingerprints: ['a', 'b'] });
    expect(listDeliveredPages([event], isPerson)).toEqual([
      { atMs: 1_000, receiver: 'alice', group: 'g', fingerprints: ['a'] },
    ]);
  });
});
