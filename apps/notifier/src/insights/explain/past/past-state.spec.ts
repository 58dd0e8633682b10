import { runInSlices } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { listAlertsAt, PastEvents } from './past-state';

describe('PastEvents', () => {
  it('finds an alert that began before the events, although it fired again later', async () => {
    const past = new PastEvents(50, [], []);
    const event = { kind: 'received', fingerprints: ['a'], message: '' } as const;
    const addEnd = (startsAtMs: number, endsAtMs: number) => {
      const alerts = [{ fingerprint: 'a', labels: {}, annotations: {}, startsAtMs, endsAtMs }];
      past.add({ ...event, atMs: endsAtMs, detail: { change: 'resolved', alerts } });
    };
    addEnd(70, 80);
    past.add({ ...event, atMs: 70, detail: { change: 'started' } });
    addEnd(10, 60);
    expect(past.events).toHaveLength(1);
    const alerts = await runInSlices(listAlertsAt(50, [], past.events));
    expect(alerts.get('a')).toMatchObject({ startsAtMs: 10, endsAtMs: 60 });
  });
});
