import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it, vi } from 'vitest';
import { anAlert } from '../../app/testing/an-alert';
import type { AlertChange, AlertStore, StoredAlert } from '../../storage/alerts/alert-store';
import type { LabelledAlert, SuppressedBy } from '../suppression';
import { LastMatchesService } from './last-matches.service';
import { DiskLastMatches } from './last-matches.store';
import type { SilenceLookup } from './silence-lookup';
import type { SilenceChange, SilenceStore } from './silence-store';
import { aStoredSilence } from './testing/a-silence';

const by = (...ids: string[]): SuppressedBy => ({ kind: 'silence', ids });

function silencedAlert(ids: string, endsAtMs: number): StoredAlert {
  return { ...anAlert(ids, { labels: { silenced_by: ids }, endsAtMs }), version: 1, settledIn: [] };
}

function open() {
  const clock = new FakeClock(0);
  const store = new DiskLastMatches(new MemoryStore());
  let notify: (changes: readonly SilenceChange[]) => void = () => undefined;
  let notifyOfAlerts: (changes: readonly AlertChange[]) => void = () => undefined;
  const alerts = new Map<string, StoredAlert>();
  /** Silences by the label `silenced_by` of their alerts. */
  const silencedBy = vi.fn(({ labels }: LabelledAlert): readonly string[] => labels['silenced_by']?.split(' ') ?? []);
  const silences = { size: 1, onChange: (listener) => void (notify = listener) } as SilenceStore;
  const lookup: Partial<SilenceLookup> = { silencedBy };
  const alertStore: Partial<AlertStore> = { alerts, onChange: (listener) => void (notifyOfAlerts = listener) };
  const service = new LastMatchesService(
    store,
    silences,
    lookup as SilenceLookup,
    alertStore as AlertStore,
    clock,
    nullLog,
  );
  return {
    clock,
    store,
    service,
    alerts,
    silencedBy,
    addSilence: (id: string) => notify([{ id, before: null, after: aStoredSilence({ id }) }]),
    deleteSilence: (id: string) => notify([{ id, before: null, after: null }]),
    addAlert: (after: StoredAlert) => notifyOfAlerts([{ fingerprint: after.fingerprint, before: null, after }]),
  };
}

describe('LastMatchesService', () => {
  it('returns new matches immediately and saves them within a minute', async () => {
    const { clock, store, service, deleteSilence } = open();
    service.suppressed([by('a', 'b'), by('a'), { kind: 'mute_time_interval', names: ['c'] }], 1);
    service.suppressed([by('b')], 2);
    await clock.advance(59_999);
    expect([...(await store.all())]).toEqual([]);
    await clock.advance(1);
    expect(await store.all()).toEqual(new Map(Object.entries({ a: 1, b: 2 })));
    service.suppressed([by('a')], 3);
    expect(await service.all()).toEqual(new Map(Object.entries({ a: 3, b: 2 })));
    deleteSilence('a');
    expect([...(await service.all())]).toEqual([['b', 2]]);
  });

  it('finds matches between flushes: of new alerts, and of new silences', async () => {
    const { clock, service, alerts, addAlert, addSilence } = open();
    clock.set(5);
    addAlert(silencedAlert('a b', 10));
    addAlert(silencedAlert('c', 0));
    expect(await service.all()).toEqual(new Map(Object.entries({ a: 5, b: 5 })));
    alerts.set('known', silencedAlert('d', 5_000));
    addSilence('d');
    await clock.advance(2_000);
    expect((await service.all()).get('d')).toBe(1_005);
  });

  it('compares a new alert with the silences after its request, but for the time of its arrival', async () => {
    const { clock, service, silencedBy, addAlert } = open();
    const alert = silencedAlert('a b', 5_000);
    clock.set(5);
    addAlert(alert);
    expect(silencedBy).not.toHaveBeenCalled();

    service.suppressed([by('b')], 500);
    await clock.advance(1_000);
    expect(silencedBy.mock.calls).toEqual([[alert, 5]]);
    expect(await service.all()).toEqual(new Map(Object.entries({ a: 5, b: 500 })));
  });

  it('returns unsaved matches while the store is unavailable, and saves them on stop', async () => {
    const { store, service } = open();
    const keep = store.keep.bind(store);
    store.keep = () => Promise.reject(new Error('no connection'));
    service.suppressed([by('a')], 1);
    expect([...(await service.all())]).toEqual([['a', 1]]);
    store.keep = keep;
    await service.stop();
    expect([...(await store.all())]).toEqual([['a', 1]]);
  });
});
