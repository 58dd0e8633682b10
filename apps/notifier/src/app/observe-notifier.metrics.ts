import { INCIDENT } from '../notifications/notification-record';
import { observeOnCall } from '../on-call/on-call.metrics';
import { countAlerts, countAlertsByGroup } from '../pipeline/alert-counts';
import type { Pipeline } from './create-pipeline';
import type { OpenNotifier } from './open-notifier';

/** Failed notifications that are searched for those of people on call. */
const MAX_FAILED = 1_000;

/** Sets the gauges that are computed at each scrape. */
export function observeNotifier(
  { options, stores, connection, active, metrics, registry }: OpenNotifier,
  { suppression, deliverer }: Pipeline,
): void {
  const { backend } = options;
  const { alertStore, flushQueue, deliveryQueue, records } = stores;
  const nowMs = (): number => backend.clock.nowMs();
  metrics.observeState({
    alerts: () => countAlerts(alertStore.alerts.values(), suppression.at(nowMs()), nowMs()),
    alertsByGroup: () => countAlertsByGroup(alertStore.alerts, active.groups, suppression.at(nowMs()), nowMs()),
    groups: () => [...active.groups.groups()].length,
    replicaPosition: () => alertStore.position,
    instances: () => (backend.kind === 'redis' ? connection.instances() : null),
  });
  observeOnCall(registry, {
    schedules: () => active.config.schedules,
    hasUnreached: async () => {
      const { entries } = await records.failedNotifications(MAX_FAILED, '');
      return entries.some(({ integration }) => integration === INCIDENT);
    },
    nowMs,
  });
  registry.beforeScrape(async () => {
    if (backend.kind === 'redis') metrics.clockSkew(backend.skewMs());
    metrics.openCircuits(deliverer.openCircuits());
    metrics.dueQueueDepth('groups', await flushQueue.size([active.config.routes.partition]));
    metrics.dueQueueDepth('deliveries', await deliveryQueue.size(active.integrations.all().map(({ key }) => key)));
    metrics.failedNotifications(await records.failedCount());
  });
}
