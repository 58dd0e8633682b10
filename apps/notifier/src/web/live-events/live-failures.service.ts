import { Injectable } from '@nestjs/common';
import { toIntegrationName } from '@tocsin/api/timeline';
import { unique } from '@tocsin/common/collections';
import { ascending, clamp } from '@tocsin/common/order';
import { Clock, resultWithin } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import { ActiveConfig } from '../../config/active-config';
import { DeliveryQueue } from '../../storage/notifications/due-queues';
import type { GroupRecords } from '../../storage/notifications/group-records';
import { FailedNotificationIndex, NotificationLog } from '../../storage/notifications/notification-log';
import {
  type NotificationRecord,
  listOpenFingerprints,
  type RecordsByIntegration,
} from '../../storage/notifications/notification-record';

/** The failed notifications that the web UI shows. */
export interface LiveFailures {
  /** The number of all failed notifications, including those of groups that no longer have alerts. */
  readonly count: number;
  /** The group ID of each failed notification that was loaded. */
  readonly groupIds: readonly string[];
  /** By group ID. */
  readonly groups: ReadonlyMap<string, GroupFailures>;
}

/** The delivery problems of one alert group. */
interface GroupFailures {
  /** Integrations whose last notification failed, as `receiver/kind/index`. */
  readonly integrations: readonly string[];
  /** Other integrations, whose notification is being retried after a failed attempt. */
  readonly retrying: readonly string[];
  /** Why the group's escalation can't page anyone, if that is so. */
  readonly unreachable?: string | undefined;
  /** True if a notification has failed, has been retried for `LASTING_MS`, or has no one to go to. */
  readonly isLasting: boolean;
  /** Whether any integration was notified that the alert with this fingerprint is firing. */
  readonly hasNotified: (fingerprint: string) => boolean;
}

export const NO_FAILURES: LiveFailures = { count: 0, groupIds: [], groups: new Map() };

/**
 * The maximum number of failed notifications, and of groups with undelivered notifications, to load for the web UI. It
 * limits the cost when a receiver fails for every group.
 */
const MAX_MARKED = 1_000;

/** How long a notification must have been retried before the web UI treats its alerts as undelivered. */
const LASTING_MS = 10_000;

/** Minimum time between two loads. It is longer if loading takes more than a tenth of the time. */
const MIN_INTERVAL_MS = 1_000;
/** Caps the interval, because a clock jump can make a load appear to take hours. */
const MAX_INTERVAL_MS = 60_000;

/** How long a new client of the web UI waits for the failures to load. */
const MAX_WAIT_MS = 200;

/** Loads failed notifications in the background, so that the web UI gets alerts immediately even if Redis hangs. */
@Injectable()
export class LiveFailuresService {
  private loaded = NO_FAILURES;
  private loading: Promise<void> | null = null;
  private loadedAtMs = -Infinity;
  private intervalMs = MIN_INTERVAL_MS;
  private onChange = (): void => {};

  constructor(
    private readonly records: NotificationLog,
    private readonly failed: FailedNotificationIndex,
    private readonly deliveryQueue: DeliveryQueue,
    private readonly active: ActiveConfig,
    private readonly clock: Clock,
  ) {}

  /** Calls `onChange` whenever the set of failures changes. */
  follow(onChange: () => void): void {
    this.onChange = onChange;
  }

  /** Returns what was loaded last, and loads it again if that was a while ago. */
  current(): LiveFailures {
    if (hasPassed(this.intervalMs, this.loadedAtMs, this.clock.nowMs())) this.loading ??= this.reload();
    return this.loaded;
  }

  /**
   * Reloads the failed notifications if they are stale, and waits up to `MAX_WAIT_MS` for the result. A new client then
   * gets the failure banner with its first data, instead of later, when the banner would shift the layout.
   */
  async refresh(): Promise<void> {
    this.current();
    if (this.loading !== null) await resultWithin(this.clock, MAX_WAIT_MS, this.loading);
  }

  private async reload(): Promise<void> {
    const startMs = this.clock.nowMs();
    const before = this.loaded;
    // If the records cannot be loaded, the last known failures stay. The API reports that Redis is unavailable.
    this.loaded = await this.load().catch(() => before);
    this.loadedAtMs = this.clock.nowMs();
    this.intervalMs = clamp(10 * (this.loadedAtMs - startMs), MIN_INTERVAL_MS, MAX_INTERVAL_MS);
    this.loading = null;
    if (toChangeKey(before) !== toChangeKey(this.loaded)) this.onChange();
  }

  private async load(): Promise<LiveFailures> {
    const [{ entries, next }, waiting] = await Promise.all([
      this.failed.failedNotifications(MAX_MARKED, ''),
      this.waitingGroups(),
    ]);
    const groupIds = entries.map(({ groupId }) => groupId);
    const ids = unique([...groupIds, ...waiting]);
    if (ids.length === 0) return NO_FAILURES;
    const { records } = await this.records.load(ids);
    const groups = new Map<string, GroupFailures>();
    for (const [id, ofGroup] of records) {
      const failures = this.summarizeFailures(ofGroup);
      if (failures.integrations.length + failures.retrying.length > 0 || failures.unreachable) groups.set(id, failures);
    }
    return { count: next === null ? entries.length : await this.failed.failedCount(), groupIds, groups };
  }

  private async waitingGroups(): Promise<readonly string[]> {
    const { active, deliveryQueue } = this;
    const members = await Promise.all(active.integrations.all().map(({ key }) => deliveryQueue.members(key)));
    // Short queues come first, so that many notifications to one receiver don't hide a few to another.
    const fewestFirst = members.toSorted(ascending('length'));
    return fewestFirst.flat().slice(0, MAX_MARKED);
  }

  private summarizeFailures({ byIntegration: records, escalation }: GroupRecords): GroupFailures {
    const integrations: string[] = [];
    const retrying: string[] = [];
    let retriedSinceMs = Infinity;
    for (const [integration, { lastFailed, pending }] of records) {
      if (lastFailed !== null) integrations.push(integration);
      else if (pending !== null && pending.attempts > 0) {
        retrying.push(integration);
        retriedSinceMs = Math.min(retriedSinceMs, pending.decidedAtMs);
      }
    }
    const unreachable = escalation?.lastFailed;
    // If everyone on call is unreachable, the group's receiver is still notified, provided that it has integrations.
    const mayArrive = ([key, { pending }]: [string, NotificationRecord]): boolean =>
      pending !== null || toIntegrationName(key).receiver === unreachable?.receiver;
    const goesNowhere = Boolean(unreachable) && ![...records].some(mayArrive);
    const isLasting = goesNowhere || integrations.length > 0 || this.clock.nowMs() >= retriedSinceMs + LASTING_MS;
    return {
      integrations,
      retrying,
      unreachable: unreachable?.error,
      isLasting,
      hasNotified: createNotifiedTest(records),
    };
  }
}

function createNotifiedTest(records: RecordsByIntegration): GroupFailures['hasNotified'] {
  const notified = new Set<string>();
  let hasImported = false;
  for (const { lastNotified } of records.values()) {
    for (const fingerprint of listOpenFingerprints(lastNotified)) notified.add(fingerprint);
    hasImported ||= lastNotified?.hashing !== undefined;
  }
  // Notification log entries imported from Alertmanager may identify alerts by a different hash, so they can't be
  // compared by fingerprint. Assume that all alerts of such a group were notified.
  return (fingerprint) => hasImported || notified.has(fingerprint);
}

function toChangeKey({ count, groups }: LiveFailures): string {
  // JSON leaves out `hasNotified`, which is a function.
  return JSON.stringify([count, ...groups]);
}
