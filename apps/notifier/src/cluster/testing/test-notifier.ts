import type { Clock } from '@tocsin/common/time/clock';
import type { Alert } from '@tocsin/labels/alert';
import { type AcknowledgementFields, anAcknowledgement } from '../../on-call/testing/an-acknowledgement';
import { planWrites } from '../../storage/alerts/plan-writes';
import { NO_RECORD } from '../../storage/notifications/notification-record';
import type { Silence } from '../../suppression/silences/silence';
import { type LocalState, openLocalState } from '../outage-mode/local-state.store';
import { MergeBackService, type MergedCounts } from '../outage-mode/merge-back.service';
import { RememberedDueTimes } from '../outage-mode/remembered-due-times';
import { NotificationReplica, ReplicatedNotificationLog } from '../replica/replicated-notification-log.store';
import type { KnownGroups, StatePorts } from '../ports/state-ports';

/** The integration of all groups. */
export const INTEGRATION = 'team/webhook/0';

/** The parts of a notifier that hold state. */
export class TestNotifier {
  readonly replica = new NotificationReplica();
  readonly dueTimes = new RememberedDueTimes();
  readonly groups: KnownGroups = {
    partition: 'partition',
    ids: () => this.replica.groups().keys(),
    has: (id) => this.replica.groups().has(id),
    recordsKeptMs: 1_000_000,
  };
  /** The number of notifications sent in outage mode. */
  sentInOutageMode = 0;

  constructor(
    readonly shared: StatePorts,
    private readonly clock: Clock,
  ) {}

  /** Copies the shared records of a group into the replica. */
  async loadRecords(groupId: string): Promise<void> {
    await new ReplicatedNotificationLog(this.shared.records, this.replica, () => {}).load([groupId]);
  }

  openLocalState(reachedAtMs = this.clock.nowMs()): Promise<LocalState> {
    const { shared, replica, dueTimes, groups, clock } = this;
    const onNotified = (count: number) => (this.sentInOutageMode += count);
    return openLocalState({
      shared,
      replica,
      dueTimes,
      groups,
      reachedAtMs,
      steadyAtMs: reachedAtMs,
      clock,
      onNotified,
    });
  }

  mergeBack(local: LocalState, lostData: boolean, shared = this.shared): Promise<MergedCounts> {
    const groups = { read: () => this.groups };
    return new MergeBackService(shared, this.replica, groups, this.clock).mergeBack(local, lostData);
  }
}

/** Accepts an alert as `POST /api/v2/alerts` does. */
export async function post(ports: StatePorts, alert: Alert, nowMs: number): Promise<void> {
  await ports.alertStore.commit({ writes: planWrites(ports.alertStore.alerts, [alert], nowMs), arms: [] });
}

/** Records a notification as delivered. */
export async function notify(ports: StatePorts, groupId: string, atMs: number, ...firing: string[]): Promise<void> {
  const { records } = await ports.records.load([groupId]);
  const known = records.get(groupId)?.byIntegration.get(INTEGRATION) ?? NO_RECORD;
  const sequence = Math.max(known.sequence + 1, atMs);
  const record = { ...known, sequence, lastNotified: { sequence, atMs, firing, resolved: [] } };
  const changes = [{ integration: INTEGRATION, expectedRevision: known.revision, record }];
  await ports.records.write([{ groupId, fence: null, changes, arms: [] }]);
}

export async function silence(ports: StatePorts, id: string, changes: Partial<Silence>): Promise<void> {
  const expectedVersion = ports.silences.get(id)?.version ?? 0;
  const silence: Silence = {
    id,
    matcherSets: [],
    startsAtMs: 0,
    endsAtMs: 1,
    updatedAtMs: 0,
    createdBy: '',
    comment: '',
    annotations: {},
    ...changes,
  };
  await ports.silences.write([{ kind: 'store', expectedVersion, row: silence }]);
}

export async function acknowledge(
  { acknowledgements }: StatePorts,
  groupId: string,
  changes: Partial<AcknowledgementFields>,
): Promise<void> {
  const expectedVersion = acknowledgements.get(groupId)?.version ?? 0;
  await acknowledgements.write([{ kind: 'store', expectedVersion, row: anAcknowledgement({ groupId, ...changes }) }]);
}
