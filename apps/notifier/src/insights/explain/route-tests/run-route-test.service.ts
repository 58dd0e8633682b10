import { getOrAdd, unique } from '@tocsin/common/collections';
import type { NotifierConfig } from '../../../config/notifier-config';
import { GroupIndex } from '../../../dispatch/groups';
import { SimulatedNotifier } from '../simulation/simulated-notifier.task';
import type { Scenario, SimulatedNotification } from '../simulation/simulation';
import type { ActualGroup, ActualRouteNotification, RouteTestOutcome } from './route-test';
import type { RouteTest } from './route-test.schema';

/** Routes a test's alerts, and also simulates their notifications if the test expects any. */
export async function runRouteTest(config: NotifierConfig, { scenario, expect }: RouteTest): Promise<RouteTestOutcome> {
  const groups = routeAlerts(config, scenario);
  const receivers = unique(groups.map(({ receiver }) => receiver));
  if (expect.notifications === undefined) return { receivers, groups, notifications: null };
  const { notifications } = await new SimulatedNotifier(config, scenario).run();
  return { receivers, groups, notifications: distinct(notifications) };
}

function routeAlerts(config: NotifierConfig, scenario: Scenario): ActualGroup[] {
  const index = new GroupIndex(config.routes);
  const alerts = new Map(scenario.alerts.map(({ alert }) => [alert.fingerprint, alert]));
  const groups = new Map<string, ActualGroup & { alerts: ActualGroup['alerts'][number][] }>();
  for (const alert of alerts.values()) {
    for (const ref of index.listGroupsForAlert(alert)) {
      const group = getOrAdd(groups, ref.id, () => ({ receiver: ref.route.receiver, labels: ref.labels, alerts: [] }));
      group.alerts.push(alert.labels);
    }
  }
  return [...groups.values()];
}

/** Merges identical notifications to several integrations of a receiver. */
function distinct(notifications: readonly SimulatedNotification[]): ActualRouteNotification[] {
  const byKey = new Map<string, ActualRouteNotification>();
  for (const { atMs, receiver, groupKey, status, reason, alerts } of notifications) {
    const fingerprints = alerts.map(({ fingerprint }) => fingerprint);
    const key = JSON.stringify([atMs, receiver, groupKey, status, reason, fingerprints]);
    byKey.set(key, { atMs, receiver, status, reason, alerts: alerts.map(({ labels }) => labels) });
  }
  return [...byKey.values()];
}
