import { type Log, onReasonChange } from '@tocsin/common/log/log';
import type { HttpClient } from '@tocsin/http/client/http-client.client';
import { type DiscoveredEndpoints, endpointsOf } from '@tocsin/prometheus-config/discovery/discovered-endpoints';
import type { TargetGroup } from '@tocsin/prometheus-config/discovery/target-group';
import type { AlertmanagerConfig } from '@tocsin/prometheus-config/prometheus-config';
import type { AlertMessage } from '@tocsin/state/queue/alerts.queue';
import { AlertBacklog, type WaitingAlert } from './alert-backlog';
import { type AlertmanagerEndpoint, type EndpointTarget, QUEUE_CAPACITY } from './alertmanager-endpoint.client';
import { relabelAlerts } from './alerts-to-send';

/** Returns the endpoint of the previous configuration, or a new one. */
export type OpenEndpoint = (url: string, target: EndpointTarget) => AlertmanagerEndpoint;

/** The Alertmanagers of one entry of `alerting.alertmanagers`. Each of them gets all alerts. */
export class AlertmanagerSet {
  found: DiscoveredEndpoints = { active: [], dropped: [], problems: [] };
  private endpoints: ReadonlyMap<string, AlertmanagerEndpoint> = new Map();
  /** Alerts that wait because no Alertmanager is discovered. */
  private readonly backlog = new AlertBacklog(QUEUE_CAPACITY);
  private readonly invalidTargets;
  private readonly noneDiscovered;

  constructor(
    readonly config: AlertmanagerConfig,
    private readonly http: HttpClient,
    log: Log,
  ) {
    this.invalidTargets = onReasonChange(log);
    this.noneDiscovered = onReasonChange(log);
  }

  get all(): Iterable<AlertmanagerEndpoint> {
    return this.endpoints.values();
  }

  /** Replaces the discovered targets. */
  update(groups: readonly TargetGroup[], open: OpenEndpoint): void {
    const { timeoutMs } = this.config;
    this.found = endpointsOf(groups, this.config);
    const { active, problems } = this.found;
    if (problems.length > 0)
      this.invalidTargets.failed('Invalid discovered Alertmanagers are ignored', problems.join(', '));
    else this.invalidTargets.recovered('All discovered Alertmanagers are valid again');
    const before = this.endpoints;
    const target = { http: this.http, timeoutMs };
    this.endpoints = new Map(active.map((url) => [url, before.get(url) ?? open(url, target)]));
    this.sendWaiting(dropEndpoints([...before.values()], ({ url }) => !this.endpoints.has(url)));
  }

  /** Call it when the set is replaced. Drops the endpoints that are no longer configured; alerts that wait for all of them go to
   *  the next set. */
  handOver(next: AlertmanagerSet | undefined, isGone: (endpoint: AlertmanagerEndpoint) => boolean): void {
    const waiting = dropEndpoints([...this.all], isGone);
    next?.sendWaiting([...this.backlog.oldest(QUEUE_CAPACITY), ...waiting]);
  }

  send(alerts: readonly AlertMessage[], evaluationTimeMs: number): void {
    const relabelled = relabelAlerts(alerts, this.config.alertRelabelConfigs);
    const waiting = relabelled.map((alert) => ({ alert, evaluationTimeMs }));
    if (this.endpoints.size === 0) return this.sendWaiting(waiting);
    for (const endpoint of this.endpoints.values()) endpoint.add(waiting);
  }

  /** Closes connections after running requests. */
  async close(): Promise<void> {
    await this.http.close();
  }

  /** Sends alerts and those that have waited longer, as soon as an Alertmanager is discovered. */
  private sendWaiting(alerts: readonly WaitingAlert[]): void {
    this.backlog.add(alerts);
    if (this.endpoints.size > 0) {
      this.noneDiscovered.recovered('Alertmanager discovered, sending waiting alerts');
      const backlog = this.backlog.oldest(QUEUE_CAPACITY);
      this.backlog.remove(backlog);
      for (const endpoint of this.endpoints.values()) endpoint.add(backlog);
    } else if (alerts.length > 0) {
      const { length: dropped } = this.found.dropped;
      const reason = dropped === 0 ? 'none discovered' : `relabel_configs drops all ${dropped} discovered`;
      this.noneDiscovered.failed('Alerts are waiting for an Alertmanager', reason);
    }
  }
}

/** Drops the endpoints that are gone. Returns their waiting alerts if none is left that sends them. */
function dropEndpoints(
  endpoints: readonly AlertmanagerEndpoint[],
  isGone: (endpoint: AlertmanagerEndpoint) => boolean,
): WaitingAlert[] {
  const gone = endpoints.filter(isGone);
  const waiting = gone.flatMap((endpoint) => endpoint.drop());
  return gone.length === endpoints.length ? waiting : [];
}
