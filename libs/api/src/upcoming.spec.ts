import type { IntegrationSummary } from './explanation';
import { describe, expect, it } from 'vitest';
import { listUpcoming, type Outlook } from './upcoming';

const pages = [
  { name: 'alice', at: '2026-01-05T03:00:00Z', state: 'paged' },
  { name: 'bob', at: '2026-01-05T03:10:00Z', state: 'next' },
  { name: 'alice', at: '2026-01-05T03:03:00Z', state: 'next', contact: 'Phone call' },
] as const;

const group = {
  id: 'g',
  receiver: 'team',
  nextFlush: '2026-01-05T03:05:00Z',
  integrations: [{ verdict: 'none', pending: null, nextRepeat: '2026-01-05T07:05:00Z' }],
};

function anOutlook(
  state: IntegrationSummary['state'],
  policy: Partial<Outlook['groups'][number]> = { pages },
): Outlook {
  return { groups: [{ ...group, ...policy }], answers: [{ group: 'g', state }] };
}

describe('listUpcoming', () => {
  it('lists the pages that are still to come, the earliest first', () => {
    expect(listUpcoming(anOutlook('notified'))).toMatchObject([
      { subject: 'alice', detail: 'Phone call.' },
      { subject: 'bob' },
    ]);
  });

  it('announces no page for a suppressed alert', () => expect(listUpcoming(anOutlook('suppressed'))).toEqual([]));

  it.each([
    ['scheduled', [{ action: 'will be notified', atMs: Date.parse(group.nextFlush) }]],
    ['notified', [{ action: 'is reminded if it still fires', atMs: Date.parse('2026-01-05T07:05:00Z') }]],
    ['failing', []],
    ['suppressed', []],
  ] as const)('without an escalation policy, says what follows a notification that is %s', (state, expected) =>
    expect(listUpcoming(anOutlook(state, {}))).toMatchObject(expected),
  );

  it('announces no reminder for an acknowledged alert', () =>
    expect(listUpcoming(anOutlook('notified', {}), ['g'])).toEqual([]));

  it('ends with the next page after the escalation policy has run out', () => {
    const nextReminder = '2026-01-05T07:00:00Z';
    const outlook = anOutlook('notified', { pages: [pages[0]], nextReminder });
    expect(listUpcoming(outlook)).toMatchObject([{ atMs: Date.parse(nextReminder), subject: 'Next page' }]);
    expect(listUpcoming(outlook, ['g'])).toEqual([]);
  });
});
