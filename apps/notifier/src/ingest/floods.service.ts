import { Injectable } from '@nestjs/common';
import { setNewest, unique } from '@tocsin/common/collections';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { hasPassed } from '@tocsin/common/time/set-back';
import { isResolved } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { Platform } from '@tocsin/state/instance/platform';
import { AlertStore } from '../storage/alerts/alert-store';
import { RESOLVED_KEPT_MS, ForgetAlertsService } from '../storage/alerts/forget-alerts.service';
import { describeFlood, describeShortage, type Flood } from '../storage/alerts/memory-budget';
import { StateConnection } from '../storage/connection/state-connection';
import { sanitizeText } from '../storage/timeline/rejection';
import { IngestAlertsService } from './ingest-alerts.service';
import { createOwnAlert } from './own-alert';

/** The time between two deletions of resolved alerts during a flood. */
const ROUND_INTERVAL_MS = 1_000;

/** How long a flood lasts after its last rejection. Senders repeat their alerts more often, so it doesn't flap. */
const KEEP_FIRING_MS = 5 * 60_000;

/** The time between two refreshes of `TocsinMemoryFull`. */
const REFRESH_INTERVAL_MS = 30_000;

/** How long `TocsinMemoryFull` keeps firing without a refresh, for example after the notifier has stopped. */
const ALERT_LIFETIME_MS = 10 * 60_000;

const MAX_REMEMBERED_FLOODS = 100;
const MAX_NAME_LENGTH = 200;

/** The maximum number of floods that a message names. */
export const MAX_NAMED_FLOODS = 3;

/** A flood, with the time and the sender of the last alert that didn't fit. */
type RecordedFlood = Flood & {
  readonly atMs: number;
  readonly sender: string;
};

/**
 * Remembers which alert names and receivers have exceeded their share of the memory budget. During a flood, it raises
 * the built-in alert `TocsinMemoryFull`, and deletes resolved alerts early (ADR 36).
 */
@Injectable()
export class FloodsService {
  /** The floods by `toKey`, ordered by the time of their last rejection. */
  private readonly floodsByKey = new Map<string, RecordedFlood>();
  /** Null unless `TocsinMemoryFull` is firing. */
  private episode: { readonly startsAtMs: number; readonly rounds: PeriodicTask } | null = null;
  private sentSummary = '';
  private isStopped = false;

  constructor(
    private readonly intake: IngestAlertsService,
    private readonly alertStore: AlertStore,
    private readonly forgetAlerts: ForgetAlertsService,
    private readonly connection: StateConnection,
    private readonly platform: Platform,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {}

  @OnStop('workers', 'floods')
  async stop(): Promise<void> {
    this.isStopped = true;
    await this.episode?.rounds.stop();
  }

  /** Records that an alert didn't fit because of this flood. Call `updateAlert` afterward. */
  record(flood: Flood, sender: string): void {
    const { clock, log } = this;
    const atMs = clock.nowMs();
    const key = toKey(flood);
    const known = this.floodsByKey.get(key);
    setNewest(this.floodsByKey, MAX_REMEMBERED_FLOODS, key, { ...flood, atMs, sender });
    const isNew = known === undefined || hasPassed(KEEP_FIRING_MS, known.atMs, atMs);
    // A sender chooses the names, so only the first few floods are logged.
    if (isNew && this.listCurrent().length <= MAX_NAMED_FLOODS) {
      log.error('A flood has used up its share of the memory; there is no room for its new alerts or annotations', {
        [flood.kind]: flood.name,
        ...(flood.kind === 'alertname' && { receiver: unique(flood.receivers).join() }),
        hint: 'stop the flood of alerts, or raise the memory limit',
      });
    }
    if (this.episode !== null || this.isStopped) return;
    const report = {
      log,
      failed: 'Cannot update TocsinMemoryFull or delete the resolved alerts of a flood',
      recovered: 'Updating TocsinMemoryFull and deleting resolved alerts works again',
    };
    const rounds = new PeriodicTask({ clock, delayMs: () => ROUND_INTERVAL_MS, round: () => this.runRound(), report });
    this.episode = { startsAtMs: atMs, rounds };
    rounds.start();
  }

  /** Lists the floods of the last five minutes at this notifier, ordered by kind and name. */
  listCurrent(): RecordedFlood[] {
    const nowMs = this.clock.nowMs();
    const current = [...this.floodsByKey.values()].filter(({ atMs }) => !hasPassed(KEEP_FIRING_MS, atMs, nowMs));
    return current.sort((a, b) => (toKey(a) < toKey(b) ? -1 : 1));
  }

  /**
   * Returns the flood of an alert name on these receivers, or of one of them, if it is so recent that senders may still
   * be repeating its resolved alerts.
   */
  findRecent(alertname: string, receivers: readonly string[]): RecordedFlood | undefined {
    if (this.floodsByKey.size === 0) return undefined;
    const nowMs = this.clock.nowMs();
    const candidates = receivers.map((name): Flood => ({ kind: 'receiver', name }));
    return [{ kind: 'alertname', name: alertname, receivers } as const, ...candidates]
      .map((flood) => this.floodsByKey.get(toKey(shortenFlood(flood))))
      .find((flood) => flood !== undefined && !hasPassed(RESOLVED_KEPT_MS, flood.atMs, nowMs));
  }

  readonly hasFlooded = (alertname: string, receivers: readonly string[]): boolean =>
    this.findRecent(alertname, receivers) !== undefined;

  /** Returns the summary of `TocsinMemoryFull` if it is firing for any notifier on these hosts, and otherwise null. */
  findAlertSummary(hostnames: readonly string[]): string | null {
    const { alertStore, platform, clock } = this;
    for (const host of [platform.hostname, ...hostnames]) {
      const alert = alertStore.alerts.get(fingerprint(toAlertLabels(host)));
      if (alert !== undefined && !isResolved(alert, clock.nowMs()))
        return labelValue(alert.annotations, 'summary') ?? '';
    }
    return null;
  }

  /** Raises or refreshes `TocsinMemoryFull`, unless it is up to date. Throws if the store fails. */
  async updateAlert(): Promise<void> {
    const { intake, alertStore, clock } = this;
    const { hostname } = this.platform;
    const floods = this.listCurrent().slice(0, MAX_NAMED_FLOODS);
    if (this.episode === null || floods.length === 0) return;
    const nowMs = clock.nowMs();
    const labels = toAlertLabels(hostname);
    const summary = `The notifier on ${hostname} has no room for more ${floods.map(describeFlood).join(' and ')}`;
    const stored = alertStore.alerts.get(fingerprint(labels));
    const isFresh = stored && !isResolved(stored, nowMs) && !hasPassed(REFRESH_INTERVAL_MS, stored.updatedAtMs, nowMs);
    // Notifiers on the same host share the alert, and must not keep overwriting each other's summary.
    if (isFresh && summary === this.sentSummary) return;
    const description =
      `No one is notified of new ones, because ${describeShortage(floods)}. Existing alerts still update and resolve, ` +
      "but keep their old annotations if the new ones don't fit. " +
      'Stop the source of the flood, or restart Tocsin with more memory.';
    const times = { startsAtMs: this.episode.startsAtMs, endsAtMs: nowMs + ALERT_LIFETIME_MS };
    const alert = createOwnAlert({ labels, annotations: { summary, description }, ...times }, nowMs);
    await intake.ingest([alert], nowMs, 'the notifier');
    this.sentSummary = summary;
  }

  private async runRound(): Promise<void> {
    if (this.listCurrent().length === 0) return this.endEpisode();
    await this.updateAlert();
    // A deletion in outage mode isn't merged into Redis, where the alert would then still be firing.
    const state = this.connection.status();
    if (state === null || state.phase === 'shared') await this.forgetAlerts.forgetResolved(0);
  }

  private async endEpisode(): Promise<void> {
    const { intake, alertStore, platform, clock, log } = this;
    const nowMs = clock.nowMs();
    const stored = alertStore.alerts.get(fingerprint(toAlertLabels(platform.hostname)));
    if (stored !== undefined) await intake.ingest([createOwnAlert({ ...stored, endsAtMs: nowMs }, nowMs)], nowMs);
    // Another flood may have begun in the meantime.
    if (this.listCurrent().length > 0) return;
    void this.episode?.rounds.stop();
    this.episode = null;
    log.info('The flood has ended; all alerts are accepted');
  }
}

/** Returns the flood with a name that is safe to keep in memory and to print, because senders choose alert names. */
export function shortenFlood(flood: Flood): Flood {
  return { ...flood, name: sanitizeText(flood.name, MAX_NAME_LENGTH) };
}

function toKey(flood: Flood): string {
  const receivers = flood.kind === 'alertname' ? unique(flood.receivers).toSorted() : [];
  return JSON.stringify([flood.kind, flood.name, ...receivers]);
}

function toAlertLabels(hostname: string): Labels {
  return { alertname: 'TocsinMemoryFull', instance: hostname, severity: 'critical' };
}
