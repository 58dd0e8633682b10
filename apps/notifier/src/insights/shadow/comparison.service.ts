import { hash } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { countIf } from '@tocsin/common/collections';
import { Clock } from '@tocsin/common/time/clock';
import { runInSlices } from '@tocsin/common/time/slices';
import { type Alert, isResolved } from '@tocsin/labels/alert';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { ActiveConfig } from '../../config/active-config';
import { CurrentSuppression } from '../../dispatch/current-suppression';
import type { InvalidAlert } from '../../ingest/alerts.schema';
import { AlertStore } from '../../storage/alerts/alert-store';
import type { Integration, Notification } from '../../receivers/integration';
import type { ListedGroup } from './alertmanager-responses';
import type { ReplicaCounters } from './alertmanager.client';
import { compareAlerts, type Decision, type Finding, toFindingKey } from './compare-alerts';
import { ComparisonStore } from './comparison.store';
import { countDelivered, isAlertmanagerReason, isCatchingUp } from './count-notifications';
import type { AlertChanges } from './mirror.service';
import type { ShadowConfigSource } from './shadow-config.loader';

/** How many comparisons in a row must have a finding before it is reported. */
const CONFIRMING_STREAK = 2;

/** Compares what Alertmanager does with what Tocsin would do, and records the result. */
@Injectable()
export class ComparisonService {
  private readonly startedAtMs: number;
  private readonly countersByUrl = new Map<string, ReplicaCounters>();
  /** The fingerprints of the alerts that have been firing since before this process started. Null until they are known. */
  private earlyAlerts: Set<string> | null = null;
  /** For each finding of the last comparison, the number of consecutive comparisons that have found it. */
  private streaksByKey = new Map<string, number>();
  /** Whether a comparison has had any alert to compare since the start, or since the configuration changed. */
  private hasSeenAlerts = false;

  constructor(
    private readonly store: ComparisonStore,
    private readonly alertStore: AlertStore,
    private readonly active: ActiveConfig,
    private readonly suppression: CurrentSuppression,
    private readonly clock: Clock,
  ) {
    this.startedAtMs = clock.nowMs();
  }

  /**
   * Starts the report over if the configuration has changed on either side, because the change may have cured its
   * differences. Those that remain are found again.
   */
  recordConfig({ reportedText, rejection }: Pick<ShadowConfigSource, 'reportedText' | 'rejection'>): void {
    const nowMs = this.clock.nowMs();
    const reportedHash = hash('sha256', reportedText);
    const loadedHash = rejection === null ? this.active.config.hash : 'rejected';
    if (!this.store.useConfig(`${reportedHash} ${loadedHash}`, nowMs)) return;
    this.streaksByKey = new Map();
    this.hasSeenAlerts = false;
    this.store.addAlerts(countIf(this.alertStore.alerts.values(), (alert) => !isResolved(alert, nowMs)));
  }

  /** Counts the alerts that have started, and reports those that Tocsin rejects. */
  recordAlerts({ started, resolved, invalid }: AlertChanges): void {
    this.store.addAlerts(started.length);
    this.store.addDifferences(invalid.map(describeRejectedAlert), this.clock.nowMs());
    if (this.earlyAlerts === null) {
      this.earlyAlerts = new Set(started.map(({ fingerprint }) => fingerprint));
      return;
    }
    for (const { fingerprint } of [...started, ...resolved]) this.earlyAlerts.delete(fingerprint);
  }

  /** Reports that Tocsin rejects a configuration that Alertmanager has loaded. */
  recordRejectedConfig(error: string): void {
    const subject = 'the configuration';
    const finding: Finding = { kind: 'configuration', subject, alertmanager: 'loaded', tocsin: error };
    this.store.addDifferences([finding], this.clock.nowMs());
  }

  /** Counts the notifications that Alertmanager has sent since the last call. */
  recordCounters(counters: readonly ReplicaCounters[]): void {
    for (const current of counters) {
      const deliveredByKind = countDelivered(this.countersByUrl.get(current.url), current, this.startedAtMs);
      for (const [kind, delivered] of deliveredByKind) this.store.addNotifications(kind, 'alertmanager', delivered);
      this.countersByUrl.set(current.url, current);
    }
  }

  /** Counts a notification that Tocsin would have sent, and reports it if Alertmanager never sends that type. */
  recordNotification({ kind, key }: Pick<Integration, 'kind' | 'key'>, notification: Notification): void {
    if (this.earlyAlerts !== null && isCatchingUp(notification, this.earlyAlerts)) return;
    this.store.addNotifications(kind, 'tocsin', 1);
    if (isAlertmanagerReason(notification.reason)) return;
    const finding: Finding = {
      kind: 'notification',
      subject: formatLabelSet(notification.groupLabels),
      alertmanager: 'sends nothing',
      tocsin: `would have notified ${key} (${notification.reason})`,
    };
    this.store.addDifferences([finding], this.clock.nowMs());
  }

  /**
   * Compares the decisions about all alerts. A finding becomes a difference when the next comparison has it too,
   * because Alertmanager's silences, alerts, and groups aren't read at the same moment. `requestedAtMs` is when the
   * shadow began to read them.
   */
  async compare(groups: readonly ListedGroup[], requestedAtMs: number): Promise<void> {
    const nowMs = this.clock.nowMs();
    const decide = (fingerprint: string) => this.decide(fingerprint, requestedAtMs, nowMs);
    const findings = await runInSlices(compareAlerts(groups, decide));
    const streaksByKey = new Map<string, number>();
    const confirmed: Finding[] = [];
    for (const finding of findings) {
      const key = toFindingKey(finding);
      const streak = (this.streaksByKey.get(key) ?? 0) + 1;
      streaksByKey.set(key, streak);
      if (streak === CONFIRMING_STREAK) confirmed.push(finding);
    }
    this.streaksByKey = streaksByKey;
    this.store.addDifferences(confirmed, nowMs);
    if (!groups.some(({ alerts }) => alerts.length > 0)) return;
    // The findings of the first comparison aren't in the report yet, so it would look as if there were none.
    if (findings.length === 0 || this.hasSeenAlerts) this.store.markCompared();
    this.hasSeenAlerts = true;
  }

  /**
   * Returns Tocsin's decision about an alert, or null if it isn't firing. Also returns null if a silence or an
   * inhibition began or ended after `requestedAtMs`, because Alertmanager may have responded before or after that.
   */
  private decide(fingerprint: string, requestedAtMs: number, nowMs: number): Decision | null {
    const alert = this.alertStore.alerts.get(fingerprint);
    if (alert === undefined || isResolved(alert, nowMs)) return null;
    const before = this.findSuppression(alert, requestedAtMs);
    const current = this.findSuppression(alert, nowMs);
    if (before.isSilenced !== current.isSilenced || before.inhibitedBy !== current.inhibitedBy) return null;
    const groups = this.active.groups.listGroupsForAlert(alert);
    return { ...current, groups: groups.map(({ route, labels }) => ({ receiver: route.receiver, labels })) };
  }

  private findSuppression(alert: Alert, atMs: number): Omit<Decision, 'groups'> {
    const suppression = this.suppression.at(atMs);
    return {
      isSilenced: suppression.silencedBy(alert).length > 0,
      inhibitedBy: suppression.inhibitedBy(alert)?.fingerprint ?? null,
    };
  }
}

function describeRejectedAlert({ labels, reason }: InvalidAlert): Finding {
  const subject = labels === null ? 'an alert' : formatLabelSet(labels);
  return { kind: 'alert', subject, alertmanager: 'accepted', tocsin: `rejected: ${reason}` };
}
