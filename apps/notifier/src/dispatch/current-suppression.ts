import { Injectable } from '@nestjs/common';
import { isUntilResolved } from '@tocsin/api/silences';
import { getOrAdd, unique } from '@tocsin/common/collections';
import { labelValue } from '@tocsin/labels/label-set';
import { AlertStore, type AlertView } from '../storage/alerts/alert-store';
import type { SuppressionNote } from '../storage/notifications/notification-record';
import type { MutedRoute, SuppressedBy, Suppression } from '../suppression/suppression';
import { findLongestSilence, isAcknowledgingSilence, type StoredSilence } from '../suppression/silences/silence';
import { SilenceLookup } from '../suppression/silences/silence-lookup';
import { UntilResolvedCheck } from '../suppression/silences/until-resolved';
import { findMuteEndMs, MAX_MUTE_MS } from '../suppression/time-intervals/interval-spans';
import { findTimeMute } from '../suppression/time-intervals/time-interval';
import { ActiveDispatch } from './active-dispatch';

const NO_SILENCES: readonly string[] = [];

/** Determines which alerts are silenced, inhibited, or muted under the running configuration. */
export class CurrentSuppression {
  readonly untilResolved: UntilResolvedCheck;

  constructor(
    private readonly active: Pick<ActiveDispatch, 'config' | 'inhibition'>,
    private readonly silences: Pick<SilenceLookup, 'isEmpty' | 'silencedBy' | 'get'>,
    /** Used to name inhibiting alerts, and to tell whether a silence that lasts until its alerts resolve has ended. */
    private readonly alerts: Pick<AlertView, 'get' | 'values'>,
  ) {
    this.untilResolved = new UntilResolvedCheck(alerts);
  }

  /** Returns a view of all suppression at `nowMs`. It caches results, so create a new one for each flush. */
  at(nowMs: number): Suppression {
    const { config, inhibition } = this.active;
    const endOfMute = this.muteEnds(nowMs);
    const hasEnded = this.endedSilences(nowMs);
    return {
      inhibitedBy: (alert) => inhibition?.inhibitedBy(alert, nowMs) ?? null,
      timeMute: (route) => (config.timeIntervals.size === 0 ? null : findTimeMute(route, config.timeIntervals, nowMs)),
      silencedBy: (alert) => {
        const ids = this.silences.isEmpty ? NO_SILENCES : this.silences.silencedBy(alert, nowMs);
        return ids.some(hasEnded) ? ids.filter((id) => !hasEnded(id)) : ids;
      },
      endMs: (by, route, untilMs) => {
        if (by.kind === 'inhibition') return inhibition?.sourceEndMs(by.fingerprint) ?? -Infinity;
        if (by.kind === 'silence') return this.longest(by)?.endsAtMs ?? -Infinity;
        return endOfMute(route, untilMs);
      },
      describe: (by, route) => this.describe(by, () => endOfMute(route, nowMs + MAX_MUTE_MS)),
      isAcknowledgement: (by) => this.isAcknowledgement(by),
    };
  }

  /** Returns whether a stored silence has this ID and ended before `nowMs`. */
  isExpiredSilence(id: string, nowMs: number): boolean {
    return (this.silences.get(id)?.endsAtMs ?? Infinity) < nowMs;
  }

  /**
   * Returns a function that tests whether a silence that lasts until its alerts resolve has ended. The test looks at
   * the alerts rather than the silence's stored end time, which lags behind and would suppress the resolved
   * notification. Results are cached, because the test scans all alerts.
   */
  private endedSilences(nowMs: number): (id: string) => boolean {
    const known = new Map<string, boolean>();
    return (id) => {
      const silence = this.silences.get(id);
      return getOrAdd(known, id, () => silence !== undefined && this.untilResolved.hasEnded(silence, nowMs));
    };
  }

  /**
   * Returns a cached lookup of when a route's mute ends, because that is slow to compute and many groups share a route.
   */
  private muteEnds(nowMs: number): (route: MutedRoute, untilMs: number) => number {
    const known = new Map<string, number>();
    return (route, untilMs) => {
      const key = JSON.stringify([route.activeTimeIntervals, route.muteTimeIntervals, untilMs]);
      return getOrAdd(known, key, () => findMuteEndMs(route, this.active.config.timeIntervals, nowMs, untilMs));
    };
  }

  private describe(by: SuppressedBy, muteEnd: () => number): SuppressionNote {
    if (by.kind === 'silence') {
      const silence = this.longest(by);
      const { createdBy = '', comment = '' } = silence ?? {};
      const hasKnownEnd = silence !== undefined && !isUntilResolved(silence);
      return { kind: 'silenced', by: createdBy, comment, untilMs: hasKnownEnd ? silence.endsAtMs : null };
    }
    if (by.kind === 'inhibition') {
      const source = this.alerts.get(by.fingerprint);
      const name = (source && labelValue(source.labels, 'alertname')) ?? `rule ${by.ruleName}`;
      return { kind: 'inhibited', by: name, comment: '', untilMs: null };
    }
    const endMs = muteEnd();
    const names = unique(by.names).join(', ');
    const text =
      by.kind === 'mute_time_interval' ? `time interval ${names}` : `being outside of time interval ${names}`;
    return { kind: 'muted', by: text, comment: '', untilMs: endMs === Infinity ? null : endMs };
  }

  private isAcknowledgement(by: SuppressedBy): boolean {
    const prefix = this.active.config.acknowledgementPrefix;
    if (by.kind !== 'silence') return false;
    return by.ids.some((id) => isAcknowledgingSilence(this.silences.get(id) ?? { comment: '' }, prefix));
  }

  private longest({ ids }: Extract<SuppressedBy, { kind: 'silence' }>): StoredSilence | undefined {
    return findLongestSilence(ids.flatMap((id) => this.silences.get(id) ?? []));
  }
}

/** The suppression of the alerts in the store, as opposed to those of an earlier time. */
@Injectable()
export class LiveSuppression extends CurrentSuppression {
  constructor(active: ActiveDispatch, silences: SilenceLookup, alertStore: AlertStore) {
    super(active, silences, alertStore.alerts);
  }
}
