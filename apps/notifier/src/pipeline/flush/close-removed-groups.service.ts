import { type Log, onReasonChange } from '@tocsin/common/log/log';
import type { Clock, Timer } from '@tocsin/common/time/clock';
import type { DueQueue } from '@tocsin/state/due-queue/due-queue';
import type { Instance } from '@tocsin/state/instance/instance-registry';
import type { AlertStore } from '../../alerts/alert-store';
import type { LoadedRecords, NotificationLog, RecordChange, RecordWrite } from '../../notifications/notification-log';
import { recordExpiryMs } from '../../notifications/notification-record';
import type { Timeline } from '../../timeline/timeline-event';
import { type ActiveConfig, integrationsFor } from '../active-config';
import { configuredRouteLabels, type GroupRef, isGroupFiring, type RouteLabelsOf } from '../groups';
import { AlertLookup, closeGroup, type GroupRecords, type ReportingGroup } from './close-removed-group';

/** What the previous configuration had, and the running one has not. */
export interface RemovedByReload {
  /** Hash of the previous configuration. Null: only the ids of its routes were replaced. */
  readonly configHash: number | null;
  /** Partition of the due queue `groups`. Null: it is still in use. */
  readonly partition: string | null;
  /** Groups without alerts in the running configuration. */
  readonly groups: readonly GroupRef[];
  /** Whether receivers get a resolved notification for these groups. Alertmanager sends none. */
  readonly areClosed: boolean;
  /** Keys. */
  readonly integrations: readonly string[];
  /** Called when everything is closed and removed. */
  readonly onDone: () => void;
}

/** Wait between two rounds: a thirtieth of the time since the last removal, within these limits. */
const MIN_INTERVAL_MS = 1_000;
const MAX_INTERVAL_MS = 30_000;
const WAIT_RATIO = 1 / 30;
const MAX_BATCH = 100;
/** For the log. */
const MAX_EXAMPLES = 3;

export interface CloseRemovedGroupsParts {
  readonly active: Pick<ActiveConfig, 'config' | 'groups' | 'integrations'>;
  readonly alertStore: Pick<AlertStore, 'alerts'>;
  readonly records: NotificationLog;
  readonly flushQueue: Pick<DueQueue, 'removePartition'>;
  readonly deliveryQueue: Pick<DueQueue, 'removePartition'>;
  /** Null: not known yet. */
  readonly instances: () => readonly Instance[] | null;
  readonly clock: Clock;
  readonly log: Log;
  readonly timeline: Timeline;
  /** Default: as configured. */
  readonly routeLabelsOf?: RouteLabelsOf;
}

/**
 * Sends resolved notifications for open alerts of groups that a reload removed, and deletes the due times of these
 * groups.
 *
 * It waits until no instance runs the previous configuration or one with the same routes, because the groups still exist there. An incident
 * that another group also uses stays open.
 */
export class CloseRemovedGroupsService {
  private waiting: Waiting[] = [];
  private timer: Timer | null = null;
  private isRunning = false;
  private running: Promise<void> = Promise.resolve();
  private isStopped = false;
  private readonly failure;

  constructor(private readonly parts: CloseRemovedGroupsParts) {
    this.failure = onReasonChange(parts.log);
  }

  add(removed: RemovedByReload): void {
    const { partition, groups, integrations } = removed;
    if (partition === null && groups.length === 0 && integrations.length === 0) return removed.onDone();
    this.waiting.push({ ...removed, removedAtMs: this.parts.clock.nowMs() });
    this.schedule(0);
  }

  /** Resolves when the current round has finished. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.timer?.cancel();
    await this.running;
  }

  private schedule(delayMs: number): void {
    if (this.isStopped || this.isRunning || this.waiting.length === 0) return;
    this.timer?.cancel();
    this.timer = this.parts.clock.setTimer(delayMs, () => {
      this.isRunning = true;
      this.running = this.processAll().then(() => {
        this.isRunning = false;
        this.schedule(this.intervalMs());
      });
    });
  }

  private intervalMs(): number {
    const removedAtMs = Math.max(...this.waiting.map((removed) => removed.removedAtMs));
    const waitedMs = this.parts.clock.nowMs() - removedAtMs;
    return Math.min(Math.max(waitedMs * WAIT_RATIO, MIN_INTERVAL_MS), MAX_INTERVAL_MS);
  }

  private async processAll(): Promise<void> {
    for (const removed of [...this.waiting]) {
      if (this.isInUse(removed)) continue;
      try {
        const groups = await this.process(removed);
        const rest = groups.length > 0 ? [{ ...removed, groups }] : [];
        if (rest.length === 0) await this.removeDueTimes(removed);
        this.waiting = this.waiting.flatMap((other) => (other === removed ? rest : other));
        if (rest.length === 0) removed.onDone();
        this.failure.recovered('Groups of removed routes can be closed again');
      } catch (error) {
        this.failure.failed('Groups of removed routes could not be closed', error);
      }
    }
  }

  private isInUse({ configHash, partition }: RemovedByReload): boolean {
    const instances = this.parts.instances();
    if (instances === null) return true;
    const hash = String(configHash);
    // A later reload may have brought the routes back here: then nothing of them is removed.
    const isRemoved = partition !== this.parts.active.config.routes.partition;
    return instances.some(({ details }) => {
      // An instance that does not report its configuration may be running this one.
      const { config = hash, routes } = details ?? {};
      return config === hash || (isRemoved && routes === partition);
    });
  }

  /** Returns the groups that need another round. */
  private async process({ groups, areClosed, removedAtMs }: Waiting): Promise<readonly GroupRef[]> {
    const { active, clock, records } = this.parts;
    const removed = groups.filter(({ id }) => active.groups.group(id) === undefined);
    const unfinished: GroupRef[] = [];
    const unclosed: UnclosedGroup[] = [];
    for (let start = 0; start < removed.length; start += MAX_BATCH) {
      const batch = removed.slice(start, start + MAX_BATCH);
      if (areClosed) unfinished.push(...(await this.close(batch, removedAtMs, unclosed)));
      const nowMs = clock.nowMs();
      await records.expire(
        batch.map((group) => ({ groupId: group.id, expiresAtMs: recordExpiryMs(nowMs, group.route) })),
      );
    }
    this.report(unclosed);
    return unfinished;
  }

  private async removeDueTimes({ partition, integrations }: RemovedByReload): Promise<void> {
    const { active, flushQueue, deliveryQueue } = this.parts;
    if (partition !== null && partition !== active.config.routes.partition) await flushQueue.removePartition(partition);
    for (const key of integrations) {
      if (active.integrations.byKey(key) === undefined) await deliveryQueue.removePartition(key);
    }
  }

  /** Returns the groups that need another round, and adds what cannot be closed to `unclosed`. */
  private async close(
    groups: readonly GroupRef[],
    removedAtMs: number,
    unclosed: UnclosedGroup[],
  ): Promise<GroupRef[]> {
    const { active, alertStore, clock, records, routeLabelsOf = configuredRouteLabels } = this.parts;
    const sameKey = new Map(groups.map((group) => [group.id, active.groups.withKeyOf(group)]));
    const ids = [...sameKey].flatMap(([id, others]) => [id, ...others.map((other) => other.id)]);
    const loaded = await records.load([...new Set(ids)]);
    const alerts = new AlertLookup(alertStore.alerts);
    const context = { nowMs: clock.nowMs(), removedAtMs, alerts, routeLabelsOf };
    const closed = groups.map((group) => {
      const others = (sameKey.get(group.id) ?? []).map((other) => this.reporting(other, loaded, context.nowMs));
      const ofGroup = loaded.records.get(group.id) ?? NO_RECORDS;
      return { group, ...closeGroup(group, ofGroup, others, active.integrations, context) };
    });
    const changed = closed.filter(({ changes }) => changes.length > 0);
    const results = await records.write(
      changed.map(({ group, changes }) => recordWrite(group, changes, context.nowMs)),
    );
    const refused = new Set(changed.filter((_, index) => results[index] !== 'written'));
    const unfinished = closed.filter((one) => one.isUnfinished || refused.has(one));
    for (const one of closed) {
      if (!unfinished.includes(one))
        unclosed.push(...one.missing.map((integration) => ({ group: one.group, integration })));
    }
    return unfinished.map(({ group }) => group);
  }

  private reporting({ id, route }: GroupRef, { records }: LoadedRecords, nowMs: number): ReportingGroup {
    const { active, alertStore } = this.parts;
    const ofGroup = records.get(id) ?? NO_RECORDS;
    return {
      integrations: integrationsFor(active, route.receiver, ofGroup, nowMs),
      records: ofGroup,
      isFiring: isGroupFiring(active.groups, alertStore.alerts, id, nowMs),
    };
  }

  private report(unclosed: readonly UnclosedGroup[]): void {
    if (unclosed.length === 0) return;
    const { log, clock, timeline } = this.parts;
    log.warn('No resolved notification possible: route and receiver of firing groups were removed', {
      count: unclosed.length,
      examples: unclosed.slice(0, MAX_EXAMPLES).map(({ group, integration }) => `${group.key} (${integration})`),
    });
    const nowMs = clock.nowMs();
    for (const { group, integration } of unclosed) {
      timeline.record({
        atMs: nowMs,
        kind: 'config',
        group: group.id,
        groupKey: group.key,
        receiver: group.route.receiver,
        integration,
        message: 'no resolved notification possible: route and receiver were removed',
      });
    }
  }
}

interface Waiting extends RemovedByReload {
  readonly removedAtMs: number;
}

const NO_RECORDS: GroupRecords = new Map();

function recordWrite({ id }: GroupRef, changes: readonly RecordChange[], dueMs: number): RecordWrite {
  const arms = changes.map(({ integration }) => ({ partition: integration, id, dueMs, mode: 'earlier' as const }));
  return { groupId: id, fence: null, changes, arms };
}

/** A group with open alerts at an integration that was removed, too. */
interface UnclosedGroup {
  readonly group: GroupRef;
  readonly integration: string;
}
