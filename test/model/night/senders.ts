import type { Alert } from '@tocsin/labels/alert';
import { anAlertWith } from '@tocsin/notifier/app/testing/an-alert';
import { HOUR_MS, MINUTE_MS, type NightEvent, REPEAT_MS, SECOND_MS, START_MS } from './night';
import type { ModelCluster } from './model-cluster';

/** How long senders repeat a resolved alert. */
const REPEAT_RESOLVED_MS = 15 * MINUTE_MS;
/** How long an alert still lives when its sender is cut off. */
const LAST_END_MS = 20 * SECOND_MS;

type AlertEvent = NightEvent & { readonly kind: 'fires' | 'resolves' };

/** The rule engines that send the alerts of a night. */
export class Senders {
  /** Resolves when everything that has been posted so far has arrived. */
  posted: Promise<void> = Promise.resolve();
  private readonly alerts = new Map<string, Alert>();
  /** Alerts whose sender is cut off. */
  private readonly cutOff = new Map<string, Alert>();

  constructor(private readonly cluster: ModelCluster) {}

  /** Posts the current alerts, now and at each interval. */
  repeat(): void {
    const { cluster } = this;
    cluster.after(REPEAT_MS, () => this.repeat());
    const sent = [...this.alerts].filter(([, { endsAtMs }]) => endsAtMs + REPEAT_RESOLVED_MS > cluster.world.nowMs);
    void this.post(sent.map(([name]) => name));
  }

  /** Posts all alerts, even those that resolved long ago. */
  postAll(): void {
    void this.post([...this.alerts.keys()]);
  }

  isFiring(alert: string): boolean {
    return (this.alerts.get(alert)?.endsAtMs ?? 0) > this.cluster.world.nowMs;
  }

  /** Lets an alert fire, resolve, or time out. Returns the event as it happened, or null if it changed nothing. */
  change(event: AlertEvent): Promise<NightEvent> | NightEvent | null {
    const { alerts } = this;
    const { nowMs } = this.cluster.world;
    const { kind, alert } = event;
    const [known, lost] = [alerts.get(alert), this.cutOff.get(alert)];
    const fires = this.isFiring(alert);
    if (fires === (kind === 'fires') || (lost?.endsAtMs ?? 0) >= nowMs) return null;
    if (event.isCutOff) return this.timeOut(event, known!);
    this.cutOff.delete(alert);
    const { startsAtMs = nowMs } = lost ?? {};
    alerts.set(alert, fires ? { ...known!, endsAtMs: nowMs, timeout: false } : { ...firing(alert, nowMs), startsAtMs });
    void this.post([alert]);
    return { ...event, isCutOff: lost !== undefined };
  }

  /** Lets an alert that has timed out return as a new firing, as it does if its sender has lost its state. */
  forgetStart(alert: string): void {
    this.cutOff.delete(alert);
  }

  /** The last message has an end in the near future. */
  private async timeOut(event: AlertEvent, known: Alert): Promise<NightEvent> {
    const { nowMs } = this.cluster.world;
    const last = { ...known, updatedAtMs: nowMs, endsAtMs: nowMs + LAST_END_MS, timeout: false };
    this.alerts.delete(event.alert);
    this.cutOff.set(event.alert, last);
    this.posted = this.posted.then(async () => {
      await this.cluster.ask((notifier) => notifier.post([last]).then(() => true));
    });
    // Postponed polls would make a later Redis outage seem to have begun before this end.
    this.cluster.keepPolling(LAST_END_MS + 5 * SECOND_MS);
    await this.cluster.sleep(LAST_END_MS);
    return event;
  }

  /** Like Prometheus, senders post to all notifiers, one message after the other, and again if none accepts. */
  private post(names: readonly string[]): Promise<void> {
    this.posted = this.posted.then(async () => {
      // Each attempt has the current state, so notifiers never hear of an end that came and went while they were down.
      const list = (): Alert[] => names.flatMap((name) => this.alerts.get(name) ?? []);
      if (list().length > 0) await this.cluster.ask((notifier) => notifier.post(list()).then(() => true));
    });
    return this.posted;
  }
}

function firing(alertname: string, nowMs: number): Alert {
  return anAlertWith(
    { alertname },
    {
      startsAtMs: nowMs,
      // Not before any clock that is wrong by a day.
      endsAtMs: START_MS + 72 * HOUR_MS,
      updatedAtMs: nowMs,
      generatorURL: 'http://prometheus/graph',
      timeout: true,
    },
  );
}
