import { type Log, nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import type { Instance } from '@tocsin/state/instance/instance-registry';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { anIntegration, aNotifierConfig, aRoute } from '../../app/testing/a-config';
import { anAlert } from '../../app/testing/an-alert';
import { GroupIndex } from '../../dispatch/groups';
import { IntegrationRegistry } from '../../receivers/configured.integration';
import { buildRouteTree } from '../../routing/route';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import type { RecordWrite, RecordWriteResult } from '../../storage/notifications/notification-log';
import {
  NO_RECORD,
  type NotificationRecord,
  type PendingNotification,
} from '../../storage/notifications/notification-record';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { ActiveConfig } from '../active-config';
import { RemovedGroupsService } from './removed-groups.service';
import { RetireGroupsService } from './retire-groups.service';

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

const listNotifiedAlerts = (...firing: string[]): NotificationRecord => ({
  ...NO_RECORD,
  revision: 4,
  sequence: 50,
  lastNotified: { sequence: 50, atMs: 1, firing, resolved: [] },
});

describe('RemovedGroupsService', () => {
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
  const carryOver = vi.fn(async () => undefined);

  beforeEach(() => {
    clock = new FakeClock();
    onDone.mockClear();
    carryOver.mockClear();
    instances = [{ name: 'me', address: 'me:1', details: { config: '8' } }];
    records = new Map([['default/webhook/0', { ...listNotifiedAlerts('a'), pending: {} as PendingNotification }]]);
    writes = [];
    partitions = [];
    events = [];
    expired = [];
    result = 'written';
    alerts = new Map([['a', stored('a')]]);
    warn.mockClear();
  });

  function run() {
    const old = new GroupIndex(buildRouteTree(aRoute({ groupBy: ['alertname'] })), alerts.values());
    const routes = buildRouteTree(aRoute({ groupBy: ['other'] }));
    const current = new GroupIndex(routes, alerts.values());
    const integrations = new IntegrationRegistry([anIntegration()]);
    const active = { config: aNotifierConfig({ routes }), groups: current, integrations } as ActiveConfig;
    const notificationLog = {
      load: async (ids: readonly string[]) => ({
        position: 0,
        records: new Map(ids.map((id) => [id, { byIntegration: records, escalation: null }])),
      }),
      write: async (written: readonly RecordWrite[]) => {
        writes.push(...written);
        return written.map(() => result);
      },
      expire: async (groups: readonly { groupId: string }[]) => {
        expired.push(...groups.map(({ groupId }) => groupId));
      },
    } as never;
    const queue = { removePartition: async (partition: string) => void partitions.push(partition) } as never;
    const timeline = { record: (event: TimelineEvent) => void events.push(event) };
    const log = { ...nullLog, warn } as Log;
    const retirement = new RetireGroupsService(active, notificationLog, queue, queue, timeline, clock, log);
    const connection = { instances: () => instances && { live: () => instances } } as never;
    const service = new RemovedGroupsService(active, retirement, { carryOver } as never, connection, clock, log);
    const groups = [...old.groups()];
    service.add(
      {
        configHash: HASH,
        partition: 'old',
        previousGroups: old,
        groups,
        integrations: ['gone/webhook/0'],
      },
      onDone,
    );
    return service;
  }

  const written = () => writes.flatMap(({ changes }) => changes.map(({ record }) => record));

  it('cancels pending notifications without sending a resolved one, and deletes the due times', async () => {
    run();
    await clock.advance(0);
    expect(written()).toEqual([listNotifiedAlerts('a')]);
    expect(writes[0]?.arms).toEqual([]);
    expect(expired).toHaveLength(1);
    expect(partitions).toEqual(['old', 'gone/webhook/0', 'gone/webhook/0/line']);
  });

  it('makes a deferred email due and overdue, so that it is reported instead of retried', async () => {
    const notification = { deadlineMs: 1e15 } as PendingNotification;
    const deferred = { notification, previous: null, recipients: [], retryAtMs: 1e15 };
    records = new Map([['default/email/0', { ...listNotifiedAlerts('a'), deferred }]]);
    run();
    await clock.advance(0);
    expect(written()[0]?.deferred?.notification.deadlineMs).toBe(clock.nowMs());
    expect(writes[0]?.arms).toMatchObject([{ partition: 'default/email/0', dueMs: clock.nowMs() }]);
  });

  it('logs the groups whose receivers were notified of firing alerts, and adds them to the timeline', async () => {
    run();
    await clock.advance(0);
    const fields = { count: 1, examples: ['{}:{alertname="a"} (default)'] };
    expect(warn.mock.calls).toEqual([[expect.stringContaining('removed groups with firing alerts'), fields]]);
    expect(events).toMatchObject([{ kind: 'config', groupKey: '{}:{alertname="a"}', receiver: 'default' }]);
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
    expect([writes, partitions, carryOver.mock.calls]).toEqual([[], [], []]);
    instances = [me];
    await clock.advance(1_000);
    expect(carryOver).toHaveBeenCalledOnce();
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

  it('neither writes nor logs anything for groups without open alerts', async () => {
    records.set('default/webhook/0', NO_RECORD);
    run();
    await clock.advance(0);
    expect([writes, events, warn.mock.calls]).toEqual([[], [], []]);
  });

  it('retries a rejected write', async () => {
    result = 'conflict';
    run();
    await clock.advance(0);
    expect(onDone).not.toHaveBeenCalled();
    result = 'written';
    await clock.advance(1_000);
    expect([writes.length, events.length, onDone.mock.calls.length]).toEqual([2, 1, 1]);
  });

  it('is done immediately if a reload has removed nothing', async () => {
    const service = run();
    await clock.advance(0);
    instances = [{ name: 'me', address: 'me:1', details: { config: String(HASH) } }];
    const previousGroups = new GroupIndex(buildRouteTree(aRoute()));
    service.add({ configHash: HASH, partition: null, previousGroups, groups: [], integrations: [] }, onDone);
    await clock.advance(0);
    expect(onDone).toHaveBeenCalledTimes(2);
    expect(clock.pendingTimers).toBe(0);
  });
});
