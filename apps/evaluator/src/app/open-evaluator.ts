import { AppError } from '@tocsin/common/errors/app-error';
import { ShutdownService } from '@tocsin/common/lifecycle/shutdown.service';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { parseExternalUrl } from '@tocsin/http/server/external-url';
import { hostPort } from '@tocsin/http/server/listen-address';
import { type Listener, listenOn } from '@tocsin/http/server/listener.client';
import { remoteWriteMetrics } from '@tocsin/remote-write/remote-write.metrics';
import { type OpenDatasource, openDatasource } from '../datasource/open-datasource.client';
import { EvaluatorMetrics } from '../metrics/evaluator.metrics';
import { ActiveFiles } from '../reload/active-files';
import { RemoteWriteService } from '../remote-write/remote-write.service';
import type { External } from '../rules/rule-template';
import { METRICS_SINCE } from '../scheduling/group-schedule';
import { systemGroup } from '../system-alerts/system-rules';
import type { EvaluatorOptions } from './evaluator-options';
import { EVALUATOR_URL_INVALID } from './evaluator.errors';
import type { LoadedEvaluator } from './load-evaluator';
import { type AlertSenders, openAlertSenders } from './open-alert-senders';
import { type EvaluatorStores, openStores } from './open-stores';

export interface OpenEvaluator extends LoadedEvaluator {
  readonly active: ActiveFiles;
  readonly listeners: readonly Listener[];
  /** These only accept metrics. */
  readonly pushListeners: readonly Listener[];
  /** `host:port` of the first listener. */
  readonly address: string;
  /** As of the last reload. */
  readonly external: () => External;
  readonly stores: EvaluatorStores;
  readonly remoteWrite: RemoteWriteService;
  readonly alerts: AlertSenders;
  /** Null: rules are not evaluated. */
  readonly datasource: OpenDatasource | null;
  readonly registry: MetricsRegistry;
  readonly metrics: EvaluatorMetrics;
  readonly shutdown: ShutdownService;
}

/** Opens ports, state, queues and clients; `shutdown` closes them. */
export async function openEvaluator(loaded: LoadedEvaluator): Promise<OpenEvaluator> {
  const { options, http, files, resources } = loaded;
  const { backend, log } = options;
  const shutdown = new ShutdownService(backend.clock, log);
  const registry = new MetricsRegistry();
  const metrics = new EvaluatorMetrics(registry, options.build);
  const active = new ActiveFiles(files, resources);
  const { kubernetes } = loaded;
  if (kubernetes !== null) {
    shutdown.add('intake', 'rules of the Kubernetes API', () => kubernetes.stop());
    metrics.observeKubernetes(kubernetes, () => active.resourceErrors);
  }

  const listeners = await listenOn(options.listen);
  const pushListeners = await listenOn(options.metricsSource ? options.listenForPushes : []);
  const { host, port } = listeners[0]?.bound ?? { host: '', port: 0 };
  const address = hostPort(host, port);
  const url = externalUrlOf(options, port, loaded.guard?.isSecure ?? false);

  const datasource = openDatasource(options, http);
  const self = { name: options.instance, address, details: detailsOf(datasource) };
  const stores = openStores(backend, self, outageOptions(options, active), log);
  metrics.observeState(stores.unreadable, () => stores.mode?.isAlone ?? false);
  shutdown.add('stores', 'state', () => stores.stop());
  for (const rules of loaded.validRules) shutdown.add('queues', 'valid rules', () => rules.stop());
  const remoteWrite = new RemoteWriteService({ ...stores, http, registry, log });
  shutdown.add('queues', 'remote write', () => remoteWrite.stop());
  await remoteWrite.writer.prepare(files.config.remoteWrites, files.config.externalLabels).use();
  const alerts = await openAlertSenders(options, { active, http, metrics, shutdown, mode: stores.mode });
  if (options.metricsSource) {
    registry.include(options.metricsSource);
    // The metrics source has it, too. Without labels, it must not appear twice.
    registry.removeSingleMetric(remoteWriteMetrics.highest.name);
  }
  if (datasource !== null) shutdown.add('queues', 'datasource', () => datasource.client.close());

  const external = (): External => ({ labels: active.config.externalLabels, url });
  const connections = { listeners, pushListeners, address, stores, remoteWrite, alerts, datasource };
  return { ...loaded, ...connections, active, external, registry, metrics, shutdown };
}

function outageOptions(options: EvaluatorOptions, active: ActiveFiles) {
  const { redisOutageGraceMs: graceMs = 30_000, forOutageToleranceMs, systemAlerts = [] } = options;
  const ofSystemAlerts = systemGroup(systemAlerts);
  const groupOf = (id: string) =>
    id === ofSystemAlerts.id ? ofSystemAlerts : active.groups.find((one) => one.id === id);
  return { graceMs, forOutageToleranceMs, groupOf };
}

/** What other instances know about this one. */
function detailsOf(datasource: OpenDatasource | null): Readonly<Record<string, string>> {
  return datasource?.kind === 'built-in' ? { [METRICS_SINCE]: String(datasource.metricsSource.completeSinceMs) } : {};
}

function externalUrlOf({ externalUrl, hostname }: EvaluatorOptions, port: number, isSecure: boolean): string {
  const parsed = parseExternalUrl({ externalUrl, routePrefix: undefined, hostname, port, isSecure });
  if (!parsed.ok) throw new AppError(EVALUATOR_URL_INVALID, parsed.error);
  return parsed.externalUrl;
}
