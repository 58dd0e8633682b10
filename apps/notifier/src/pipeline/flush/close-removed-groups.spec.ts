import { type Log, nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { labelHash } from '@tocsin/labels/label-hash';
import type { Instance } from '@tocsin/state/instance/instance-registry';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { StoredAlert } from '../../alerts/alert-store';
import type { RecordWrite, RecordWriteResult } from '../../notifications/notification-log';
import { NO_RECORD, type NotificationRecord } from '../../notifications/notification-record';
import { IntegrationRegistry } from '../../receivers/configured.integration';
import { buildRouteTree } from '../../routing/route';
import { anIntegration, aNotifierConfig, aRoute } from '../../testing/a-config';
import { anAlert } from '../../testing/an-alert';
import type { TimelineEvent } from '../../timeline/timeline-event';
import { GroupIndex } from '../groups';
import { CloseRemovedGroupsService } from './close-removed-groups.service';

const HASH = 7;

function stored(fingerprint: string): StoredAlert {
  return {
    ...anAlert(fingerprint, {
      labels: { alertname: fingerprint },
      annotations: {},
      startsAtMs: 0,
      endsAtMs: 1e15,
      updatedAtMs: 0,
    }),
    version: 3,
    settledIn: [],
  };
}

const notifiedOf = (...firing: string[]): NotificationRecord => ({
  ...NO_RECORD,
  revision: 4,
  sequence: 50,
  lastNotified: { sequence: 50, atMs: 1, firing, resolved: [] },
});

describe('CloseRemovedGroupsService', () => {
  let clock: FakeClock;
  let instances: Instance[] | null;
  let records: Map<string, NotificationRecord>;
  let writes: RecordWrite[];
  let partitions: string[];
  let events: TimelineEvent[];
  let expired: string[];
  let result: RecordWriteResult;
  let alerts: Map<string, StoredAlert>;
  const warn = vi.fn();
  const onDone = vi.fn();

  beforeEach(() => {
    clock = new FakeClock();
    onDone.mockClear();
    instances = [{ name: 'me', address: 'me:1', details: { config: '8' } }];
    records = new Map([['default/webhook/0', notifiedOf('a')]]);
    writes = [];
    partitions = [];
    events = [];
    expired = [];
    result = 'written';
    alerts = new Map([['a', stored('a')]]);
    warn.mockClear();
  });

  /** `otherRecords`: of the groups of `route`, the new root. */
  function run(
    integrations = [anIntegration()],
    areClosed = true,
    route = aRoute({ groupBy: ['other'] }),
    otherRecords: ReadonlyMap<string, NotificationRecord> = new Map(),
  ) {
    const old = new GroupIndex(buildRouteTree(aRoute({ groupBy: ['alertname'] })), alerts.values());
    const routes = buildRouteTree(route);
    const current = new GroupIndex(routes, alerts.values());
    const recordsOf = (id: string) => (current.group(id) === undefined ? records : otherRecords);
    const service = new CloseRemovedGroupsService({
      active: {
        config: aNotifierConfig({ routes }),
        groups: current,
        integrations: new IntegrationRegistry(integrations),
      },
      alertStore: { alerts } as never,
      records: {
        load: async (ids: readonly string[]) => ({
          position: 0,
          records: new Map(ids.map((id) => [id, recordsOf(id)])),
        }),
        write: async (written: readonly RecordWrite[]) => {
          writes.push(...written);
          return written.map(() => result);
        },
        expire: async (groups: readonly { groupId: string }[]) => {
          expired.push(...groups.map(({ groupId }) => groupId));
        },
      } as never,
      flushQueue: { removePartition: async (partition: string) => void partitions.push(partition) } as never,
      deliveryQueue: { removePartition: async (partition: string) => void partitions.push(partition) } as never,
      instances: () => instances,
      clock,
      log: { ...nullLog, warn } as Log,
      timeline: { record: (event) => void events.push(event) },
    });
    const groups = [...old.groups()];
    service.add({ configHash: HASH, partition: 'old', groups, areClosed, integrations: ['gone/webhook/0'], onDone });
    return service;
  }

  const written = () => writes.flatMap(({ changes }) => changes.map(({ record }) => record));

  it('sends open alerts as resolved to the previous receiver, and deletes the due times', async () => {
    run();
    await clock.advance(0);
    expect(written()).toMatchObject([
      { pending: { reason: 'route removed', alerts: [{ fingerprint: 'a', muted: true }] }, isCancelled: false },
    ]);
    expect(written()[0]?.pending?.alerts[0]?.endsAtMs).toBeGreaterThan(0);
    expect(writes[0]?.arms).toMatchObject([{ partition: 'default/webhook/0', mode: 'earlier' }]);
    expect(partitions).toEqual(['old', 'gone/webhook/0']);
  });

  it('closes alerts of records that were imported from Alertmanager', async () => {
    const { lastNotified, ...record } = notifiedOf(labelHash({ alertname: 'a' }));
    records = new Map([
      ['default/webhook/0', { ...record, lastNotified: lastNotified && { ...lastNotified, hashing: 'xxhash' } }],
    ]);
    run();
    await clock.advance(0);
    expect(written()).toMatchObject([{ pending: { reason: 'route removed', alerts: [{ fingerprint: 'a' }] } }]);
  });

  it('waits while another instance runs the previous configuration, or may run it', async () => {
    const me = { name: 'me', address: 'me:1', details: { config: '8' } };
    instances = null;
    run();
    await clock.advance(5_000);
    instances = [me, { name: 'other', address: 'other:1', details: { config: String(HASH) } }];
    await clock.advance(5_000);
    instances = [me, { name: 'older', address: 'older:1' }];
    await clock.advance(5_000);
    expect([writes, partitions]).toEqual([[], []]);
    instances = [me];
    await clock.advance(1_000);
    expect(writes).toHaveLength(1);
  });

  it('waits while another instance has the previous routes in another configuration', async () => {
    const other = (routes: string) => ({ name: 'other', address: 'other:1', details: { config: '9', routes } });
    instances = [other('old')];
    run();
    await clock.advance(5_000);
    expect([writes, partitions]).toEqual([[], []]);
    instances = [other('new')];
    await clock.advance(1_000);
    expect(writes).toHaveLength(1);
    expect(partitions).toContain('old');
  });

  it('records resolved alerts without delivery if `send_resolved` is false', async () => {
    run([anIntegration({ sendResolved: false })]);
    await clock.advance(0);
    expect(written()).toMatchObject([{ pending: null, lastNotified: { firing: [], resolved: ['a'] } }]);
  });

  it('does not notify of groups without open alerts', async () => {
    records.set('default/webhook/0', NO_RECORD);
    run();
    await clock.advance(0);
    expect(writes).toEqual([]);
  });

  it('waits for an attempt in progress, then closes what it has opened', async () => {
    const cancelled = { ...NO_RECORD, revision: 2, sequence: 9, isCancelled: true };
    records.set('default/webhook/0', cancelled);
    run();
    await clock.advance(3_000);
    expect(writes).toEqual([]);
    records.set('default/webhook/0', { ...notifiedOf('a'), isCancelled: false });
    await clock.advance(1_000);
    expect(written()).toMatchObject([{ pending: { reason: 'route removed' } }]);
    await clock.advance(5_000);
    expect(clock.pendingTimers).toBe(0);
  });

  describe('if another group has the same key', () => {
    const incidents = (receiver: string, key: string) =>
      anIntegration({ receiver, kind: 'pagerduty', incidentTarget: [key] });
    const sameKey = aRoute({ groupBy: ['alertname'], receiver: 'other' });
    const otherRecords = new Map<string, NotificationRecord>();

    beforeEach(() => {
      records = new Map([['default/pagerduty/0', notifiedOf('a')]]);
      otherRecords.clear();
    });

    it('does not end its incident, and waits until it has been notified of', async () => {
      run([incidents('default', 'service'), incidents('other', 'service')], true, sameKey, otherRecords);
      await clock.advance(3_000);
      expect([writes, partitions]).toEqual([[], []]);
      otherRecords.set('other/pagerduty/0', notifiedOf('a'));
      await clock.advance(1_000);
      expect(written()).toMatchObject([{ pending: null, lastNotified: { firing: [], resolved: ['a'] } }]);
      expect(clock.pendingTimers).toBe(0);
    });

    it('ends the incident if the alert ends before that', async () => {
      run([incidents('default', 'service'), incidents('other', 'service')], true, sameKey, otherRecords);
      await clock.advance(3_000);
      alerts.set('a', { ...stored('a'), endsAtMs: clock.nowMs() });
      await clock.advance(1_000);
      expect(written()).toMatchObject([{ pending: { reason: 'route removed' } }]);
    });

    it('ends incidents of another service', async () => {
      run([incidents('default', 'service'), incidents('other', 'another')], true, sameKey, otherRecords);
      await clock.advance(0);
      expect(written()).toMatchObject([{ pending: { reason: 'route removed' } }]);
    });
  });

  it('does not repeat a resolved notification that has failed', async () => {
    const failed = { sequence: 60, reason: 'route removed' as const, attempts: 1, error: 'gone', receiver: 'default' };
    const lastFailed = { ...failed, atMs: clock.nowMs(), groupKey: '', groupLabels: {} };
    records = new Map([
      ['default/webhook/0', { ...notifiedOf('a'), lastFailed }],
      ['default/webhook/1', { ...NO_RECORD, isCancelled: true }],
    ]);
    run([anIntegration(), anIntegration({ index: 1 })]);
    await clock.advance(3_000);
    expect(writes).toEqual([]);
  });

  it('retries a refused write, and does not close a group twice', async () => {
    result = 'conflict';
    run();
    await clock.advance(0);
    result = 'written';
    await clock.advance(1_000);
    expect(writes).toHaveLength(2);
    records.set('default/webhook/0', { ...notifiedOf('a'), ...written()[1] });
    run();
    await clock.advance(0);
    expect(writes).toHaveLength(2);
  });

  it('only deletes due times and records if groups are not closed, as Alertmanager', async () => {
    run([anIntegration()], false);
    await clock.advance(0);
    expect(writes).toEqual([]);
    expect(expired).toHaveLength(1);
    expect(partitions).toEqual(['old', 'gone/webhook/0']);
  });

  it('is done at once if a reload has removed nothing', async () => {
    const service = run();
    await clock.advance(0);
    instances = [{ name: 'me', address: 'me:1', details: { config: String(HASH) } }];
    service.add({ configHash: HASH, partition: null, groups: [], areClosed: true, integrations: [], onDone });
    await clock.advance(0);
    expect(onDone).toHaveBeenCalledTimes(2);
    expect(clock.pendingTimers).toBe(0);
  });

  it('reports groups whose receiver was removed, too: one log line, and a timeline event for each', async () => {
    const gone = [0, 1, 2, 3, 4].map((index) => `gone/webhook/${index}`);
    records = new Map(gone.map((integration) => [integration, notifiedOf('a')]));
    run();
    await clock.advance(0);
    expect(writes).toEqual([]);
    const examples = gone.slice(0, 3).map((integration) => `{}:{alertname="a"} (${integration})`);
    expect(warn.mock.calls).toEqual([
      [expect.stringContaining('No resolved notification possible'), { count: 5, examples }],
    ]);
    expect(events).toMatchObject(gone.map((integration) => ({ integration, kind: 'config' })));
  });
});
