import type { ReplicatedRecord } from '@tocsin/notifier/cluster/replica/replicated-notification-log.store';
import type {
  LoadedRecords,
  RecordWrite,
  RecordWriteResult,
} from '@tocsin/notifier/storage/notifications/notification-log';
import type { Claim, Completion, MemberRevision } from '@tocsin/state/due-queue/due-queue';
import { type ActualState, listMatchingRoutes } from './actual-state';
import type { CallListener } from './ports';
import { type Attempt, groupName, type Receivers } from './receivers';
import { ALERTS, type Scenario } from './scenario';
import type { SharedState } from './shared-state';
import type { SimulatedProcess, World } from './world';

interface Load {
  readonly step: number;
  /** By the clock of the process. */
  readonly atMs: number;
}

/** Observes calls of the shared state, and checks what receivers cannot see. */
export class StateObserver {
  /** Violations found so far. */
  readonly violations: string[] = [];
  /** Times at which the timer of a group was removed, by group ID. */
  readonly removed = new Map<string, number[]>();
  /** Names of groups as in `Attempt.key`, by group ID and integration. */
  readonly groupKeys = new Map<string, string>();
  /** Arguments of `load` calls by flushes. */
  readonly flushLoads = new WeakSet<object>();
  /** Group ID and integration of each record that became corrupt while no notifier had a copy. */
  private readonly lostRecords: string[] = [];
  /** Loads of notification records by flushes, by process and group ID. */
  private readonly loads = new Map<SimulatedProcess, Map<string, Load[]>>();

  constructor(
    private readonly scenario: Scenario,
    private readonly world: World,
    private readonly shared: SharedState,
    private readonly actual: ActualState,
    private readonly receivers: Receivers,
  ) {}

  readonly onCall: CallListener = ({ process, who, method, args, result }, hasReturned) => {
    if (hasReturned && method === 'write') this.confirmed(args[0] as RecordWrite[]);
    if (method === 'publish') this.published(args[0] as ReplicatedRecord[]);
    if (hasReturned) return;
    if (method === 'load' && this.flushLoads.has(args[0] as object)) this.loaded(process, result as LoadedRecords);
    if (method === 'write') this.written(process, args[0] as RecordWrite[], result as RecordWriteResult[]);
    if (who !== 'groups') return;
    if (method === 'complete') this.lookFor((args[0] as Completion[]).map(({ claim }) => claim));
    if (method === 'removeUnchanged') this.lookFor(args[0] as MemberRevision[]);
  };

  private loaded(process: SimulatedProcess, { records }: LoadedRecords): void {
    const loads = this.loads.get(process) ?? new Map<string, Load[]>();
    this.loads.set(process, loads);
    const load = { step: this.world.step, atMs: process.nowMs() };
    for (const groupId of records.keys()) loads.set(groupId, [...(loads.get(groupId) ?? []), load]);
  }

  private written(
    process: SimulatedProcess,
    writes: readonly RecordWrite[],
    results: readonly RecordWriteResult[],
  ): void {
    writes.forEach(({ groupId, fence, changes }, index) => {
      if (results[index] !== 'written') return;
      for (const { integration, record } of changes) {
        const { pending, lastNotified } = record;
        const isFlush = fence?.queue === 'groups';
        if (isFlush && pending !== null) {
          this.groupKeys.set(`${groupId} ${integration}`, groupName(integration, pending.group));
          const names = pending.alerts.map(
            ({ endsAtMs, fingerprint }) => (endsAtMs === 0 ? '+' : '-') + nameOf(fingerprint),
          );
          const key = groupName(integration, pending.group);
          this.world.log(
            () =>
              `${process.name} decides ${key} #${pending.sequence % 1_000_000}: ${names.join(' ')} (${pending.reason})`,
          );
          this.checkSuppression(process, groupId, integration, pending);
        } else if (isFlush) {
          this.world.log(() => `${process.name} decides not to notify ${integration} of ${groupId}`);
        }
        if (!isFlush && lastNotified !== null) this.delivered(process, groupId, integration, lastNotified.sequence);
      }
    });
  }

  /** A process knows that these notifications are recorded. */
  private confirmed(writes: readonly RecordWrite[]): void {
    for (const { groupId, changes } of writes) {
      for (const { integration, record } of changes) {
        if (record.lastNotified !== null)
          this.attemptsOf(groupId, integration, record.lastNotified.sequence, (it) => (it.isRecordConfirmed = true));
      }
    }
  }

  /** A notifier that has been in outage mode since the receiver got these notifications did not know of them. */
  private published(records: readonly ReplicatedRecord[]): void {
    for (const { groupId, integration, record } of records) {
      const { sequence = 0 } = record.lastNotified ?? {};
      this.attemptsOf(groupId, integration, sequence, (attempt) => {
        attempt.isMissed ||= this.world.lastOutageModeMs >= (attempt.receivedAtMs ?? 0);
      });
    }
  }

  /** Notes a corrupt record. Notifiers keep a copy of it only if it holds a notification. */
  corrupted({ groupId, integration, record }: ReplicatedRecord): void {
    if (record.lastNotified === null) this.lostRecords.push(`${groupId} ${integration}`);
  }

  /** Returns how often the record of `key` became corrupt while no notifier had a copy. */
  countLostRecords(key: string): number {
    return this.lostRecords.filter((id) => this.groupKeys.get(id) === key).length;
  }

  /** The last notification of this record may be repeated. `isLost`: notifiers may also forget it. */
  forgotten({ groupId, integration, record }: ReplicatedRecord, isLost: boolean): void {
    const { sequence = 0 } = record.lastNotified ?? {};
    this.attemptsOf(groupId, integration, sequence, (attempt) => {
      attempt.isDisturbed = true;
      attempt.isRecorded &&= !isLost;
    });
  }

  /**
   * Recorded notifications are not repeated. Two notifiers in outage mode may use the same sequence number, and each
   * records only its own notification.
   */
  private delivered(process: SimulatedProcess, groupId: string, integration: string, sequence: number): void {
    this.attemptsOf(groupId, integration, sequence, (attempt) => {
      attempt.isRecorded ||= !attempt.isInOutageMode || attempt.process === process;
    });
  }

  private attemptsOf(groupId: string, integration: string, sequence: number, change: (attempt: Attempt) => void): void {
    const key = this.groupKeys.get(`${groupId} ${integration}`);
    for (const attempt of this.receivers.attempts) {
      if (attempt.key === key && attempt.sequence === sequence) change(attempt);
    }
  }

  /** A flush must not notify of alerts that were suppressed when it read the state. */
  private checkSuppression(
    process: SimulatedProcess,
    groupId: string,
    integration: string,
    pending: NonNullable<RecordWrite['changes'][number]['record']['pending']>,
  ): void {
    // Notifiers in outage mode do not know each other's silences, and times are unknown if the clock is wrong.
    if (this.world.wasAnyInOutageMode || this.scenario.jump !== null) return;
    // An early flush and a regular one may run at the same time. The later load belongs to the other one. If both loaded in the same
    // millisecond, it may be the first one.
    const loads = this.loads.get(process)?.get(groupId) ?? [];
    const loadedMs = loads.findLast(({ atMs }) => atMs <= pending.decidedAtMs)?.atMs;
    const loadedStep = loads.find(({ atMs }) => atMs === loadedMs)?.step ?? 0;
    for (const { endsAtMs, fingerprint } of pending.alerts) {
      const alert = ALERTS.find((known) => known.fingerprint === fingerprint);
      if (endsAtMs !== 0 || alert === undefined) continue;
      const [name = ''] = integration.split('/');
      const routes = listMatchingRoutes(this.scenario, alert).filter(({ receiver }) => receiver === name);
      const isSuppressed = routes.every((route) =>
        this.actual.isCertainlySuppressed(alert, route, pending.decidedAtMs, loadedStep, this.world.step),
      );
      if (isSuppressed)
        this.violations.push(`${alert.name} was suppressed when a notification to ${integration} was decided`);
    }
  }

  private lookFor(members: readonly Pick<Claim, 'partition' | 'id'>[]): void {
    for (const { partition, id } of members) {
      void this.shared.flushQueue.dueTimes(partition, [id]).then(([dueMs]) => {
        if (dueMs === null) this.removed.set(id, [...(this.removed.get(id) ?? []), this.world.nowMs]);
      });
    }
  }
}

function nameOf(fingerprint: string): string {
  return ALERTS.find((known) => known.fingerprint === fingerprint)?.name ?? fingerprint;
}
