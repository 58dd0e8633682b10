import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it } from 'vitest';
import { aStoredAlert } from '../../app/testing/an-alert';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import type { StateStatus } from '../../storage/connection/state-status';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { AlertEndsService } from './alert-ends.service';

const clock = new FakeClock();
const nowMs = clock.nowMs();
const ended = (fields: Partial<StoredAlert> = {}): StoredAlert =>
  aStoredAlert({ alertname: 'DiskFull' }, { endsAtMs: nowMs, updatedAtMs: nowMs, timeout: false, ...fields });

interface Known {
  readonly stored?: StoredAlert;
  /** The changes of the alert `a`, newest first. */
  readonly changes?: readonly object[];
  readonly redis?: Partial<StateStatus>;
}

function haveResolved({ stored, changes = [], redis }: Known, fingerprints = ['a']): Promise<boolean> {
  const store = { alerts: new Map(stored && [['a', stored]]) };
  const events = changes.map(
    (detail) => ({ kind: 'received', fingerprints: ['a'], detail }) as unknown as TimelineEvent,
  );
  const timeline = { forEach: async (_: unknown, visit: (event: TimelineEvent) => void) => events.forEach(visit) };
  const connection = { status: () => redis ?? null };
  const service = new AlertEndsService(store as never, timeline as never, connection as never, clock);
  return service.haveResolved(new Set(fingerprints), nowMs);
}

describe('AlertEndsService.haveResolved', () => {
  const resolved = { change: 'resolved', because: 'no-result' };

  it.each<[string, Known]>([
    ['its sender resolved', { stored: ended() }],
    ['is resolved in Redis', { stored: ended(), redis: { phase: 'shared', isAvailable: true } }],
    ['only the timeline remembers', { changes: [{ change: 'changed' }, resolved, { change: 'started' }] }],
  ])('is true for an alert that %s', async (_, known) => expect(await haveResolved(known)).toBe(true));

  it.each<[string, Known]>([
    ['is unknown', {}],
    ['is firing', { stored: ended({ endsAtMs: nowMs + 1 }) }],
    ['timed out with no data', { stored: ended({ annotations: { tocsin_no_data: 'target is down' } }) }],
    ['was not sent again', { stored: ended({ timeout: true }) }],
    ['lost its rule', { stored: ended({ resolution: { because: 'rule-removed' } }) }],
    ['timed out after an earlier resolution', { changes: [{ change: 'resolved', because: 'no-data' }, resolved] }],
    ['started again', { changes: [{ change: 'started' }, resolved] }],
    ['another notifier may know as firing', { stored: ended(), redis: { phase: 'shared', isAvailable: false } }],
  ])('is false for an alert that %s', async (_, known) => expect(await haveResolved(known)).toBe(false));

  it('needs evidence for every alert', async () => {
    expect(await haveResolved({ changes: [resolved] }, ['a', 'b'])).toBe(false);
    expect(await haveResolved({}, [])).toBe(false);
  });
});
