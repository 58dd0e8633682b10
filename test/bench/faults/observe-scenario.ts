import { type Exporter } from '../../support/exporter';
import { Started } from '../../support/started';
import { sleep } from '../../support/wait-for';
import { type NotifiedAlert, type Observation } from './check-notifications';
import { type Contender } from './clusters';
import { startInfrastructure, type Zone } from './infrastructure';
import { type Scenario } from './scenarios';
import { ALERT_NAME, FAULT_STARTS_AT_MS, planAlerts, type PlannedAlert, RUN_MS } from './workload';

/** Time for the replicas to find each other and to start scraping. */
const SETTLE_MS = 10_000;

/** Prometheus's timeout for sending alerts, and the number of resend delays for which an alert stays valid. */
const SEND_TIMEOUT_MS = 10_000;
const VALID_RESENDS = 4;

/** The proxies run in this process, so a longer stall is a fault of every link, on top of the scenario's. */
const MAX_LAG_MS = 2_000;

/** An observation, with what it takes to investigate it. */
export interface RecordedRun extends Observation {
  /** All other times count from here. */
  readonly startedAt: Date;
  /** The output of each of `Cluster.processes`. */
  readonly logs: readonly string[];
}

/** Runs a new cluster through a scenario. Throws if a process doesn't start or exits, or if the machine is too busy. */
export async function observeScenario(scenario: Scenario, contender: Contender): Promise<RecordedRun> {
  const started = new Started();
  try {
    const infrastructure = await startInfrastructure(scenario, started);
    const { notifierUrls, processes } = await contender.start(scenario, infrastructure.zones, started);
    await sleep(SETTLE_MS);

    const alerts = planAlerts();
    const startedAt = new Date();
    const player = new AlertPlayer(startedAt.getTime(), infrastructure.exporter, notifierUrls);
    const fault = sleep(FAULT_STARTS_AT_MS).then(() => scenario.inject(infrastructure));
    await Promise.all([sleep(RUN_MS), fault, ...alerts.map((alert) => player.play(alert))]);

    const crashed = processes.find(({ hasEnded }) => hasEnded);
    if (crashed) throw new Error(`a process exited during the run:\n${crashed.tail()}`);
    // A graceful shutdown would wait for the requests that hang.
    await Promise.all(processes.map((process) => process.kill()));
    if (player.worstLagMs > MAX_LAG_MS) {
      throw new Error(
        `the benchmark itself fell ${player.worstLagMs} ms behind; use an idle machine or lower --parallel`,
      );
    }
    const notified = listNotified(infrastructure.zones, startedAt.getTime());
    return { startedAt, alerts, notified, endedAtMs: RUN_MS, logs: processes.map(({ output }) => output) };
  } finally {
    await started.stopAll();
  }
}

/** Returns the alerts in all requests that the receiver didn't reject, even if the sender didn't wait for the response. */
function listNotified(zones: readonly Zone[], startedAtMs: number): NotifiedAlert[] {
  return zones
    .flatMap(({ receiver }) => receiver.arrivals)
    .filter(({ status, body }) => (status === 200 || status === null) && body.groupLabels['alertname'] === ALERT_NAME)
    .sort((a, b) => a.atMs - b.atMs)
    .flatMap(({ body, atMs }) =>
      body.alerts.map(({ labels, status }) => ({
        id: labels['id'] ?? '',
        isFiring: status === 'firing',
        atMs: atMs - startedAtMs,
      })),
    );
}

/** The source of a run's alerts, which starts and ends them at their planned times. */
class AlertPlayer {
  /** The longest time by which a step missed its planned time. */
  worstLagMs = 0;

  constructor(
    private readonly startedAtMs: number,
    private readonly exporter: Exporter,
    private readonly notifierUrls: readonly string[],
  ) {}

  play(alert: PlannedAlert): Promise<void> {
    const { source } = alert;
    return source.kind === 'rule' ? this.expose(alert, source.group) : this.keepPosting(alert, source.resendMs);
  }

  private async expose({ id, interval, startsAtMs, endsAtMs }: PlannedAlert, group: number): Promise<void> {
    const series = `problem{group="${group}",id="${id}",interval="${interval}"}`;
    this.exporter.set(series, 0);
    await this.waitUntil(startsAtMs);
    this.exporter.set(series, 1);
    if (endsAtMs > RUN_MS) return;
    await this.waitUntil(endsAtMs);
    this.exporter.set(series, 0);
  }

  /** Posts each change immediately, and repeats the current state every `resendMs`, as Prometheus does. */
  private async keepPosting(alert: PlannedAlert, resendMs: number): Promise<void> {
    for (let atMs = alert.startsAtMs; atMs < Math.min(alert.endsAtMs, RUN_MS); atMs += resendMs) {
      await this.waitUntil(atMs);
      this.post(alert, atMs + VALID_RESENDS * resendMs);
    }
    for (let atMs = alert.endsAtMs; atMs < RUN_MS; atMs += resendMs) {
      await this.waitUntil(atMs);
      this.post(alert, alert.endsAtMs);
    }
  }

  /** Sends an alert to every notifier, and ignores failures because Prometheus doesn't retry either. */
  private post({ id, interval, startsAtMs }: PlannedAlert, endsAtMs: number): void {
    const body = JSON.stringify([
      {
        labels: { alertname: ALERT_NAME, id, interval },
        startsAt: new Date(this.startedAtMs + startsAtMs),
        endsAt: new Date(this.startedAtMs + endsAtMs),
        generatorURL: 'http://prometheus:9090/graph',
      },
    ]);
    const headers = { 'content-type': 'application/json' };
    for (const url of this.notifierUrls) {
      fetch(`${url}/api/v2/alerts`, { method: 'POST', headers, body, signal: AbortSignal.timeout(SEND_TIMEOUT_MS) })
        .then((response) => response.arrayBuffer())
        .catch(() => {});
    }
  }

  private async waitUntil(atMs: number): Promise<void> {
    const plannedAtMs = this.startedAtMs + atMs;
    await sleep(Math.max(0, plannedAtMs - Date.now()));
    this.worstLagMs = Math.max(this.worstLagMs, Date.now() - plannedAtMs);
  }
}
