import { describe, expect, it } from 'vitest';
import type { ReceiverStatus } from '../../features/receivers/receiver-status';
import { listReceiverSections } from './receiver-sections';

const receivers = [
  { name: 'chat', integrations: [{ kind: 'slack', destination: '#db', lastAttempt: null }] },
  { name: 'hook', integrations: [{ kind: 'webhook', lastAttempt: { outcome: 'failed' } }] },
  { name: 'alice', isPerson: true, integrations: [{ kind: 'ntfy', lastAttempt: null }] },
  { name: 'pager', integrations: [{ kind: 'pagerduty', lastAttempt: null }] },
  { name: 'policy', integrations: [], escalation: [] },
] as unknown as ReceiverStatus[];

const list = (text: string) =>
  listReceiverSections(receivers, text).map((section) => section.receivers.map(({ name }) => name));

describe('listReceiverSections', () => {
  it('lists paging receivers, others, and people, each with the failing ones first', () => {
    expect(list('')).toEqual([['pager', 'policy'], ['hook', 'chat'], ['alice']]);
  });

  it.each(['CHAT', 'slack', '#db'])('finds a receiver by %s', (text) => expect(list(text)).toEqual([['chat']]));
});
