import { AppError } from '@tocsin/common/errors/app-error';
import { ShutdownService } from '@tocsin/common/lifecycle/shutdown.service';
import { buildInfoLabels } from '@tocsin/common/metrics/build-info';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { hostPort, parseExternalUrl } from '@tocsin/http/server/listen-address';
import { type Listener, listenOn } from '@tocsin/http/server/listener.client';
import { remoteWriteMetrics } from '@tocsin/remote-write/remote-write.metrics';
import { type OpenDatasource, openDatasource } from '../datasource/open-datasource.client';
import { EvaluatorMetrics, prometheusVersion } from '../metrics/evaluator.metrics';
import { ActiveFiles } from '../reload/evaluator-files.loader';
import { RemoteWriteService } from '../remote-write/remote-write.service';
import type { External } from '../rules/rule-template';
import { METRICS_SINCE } from '../scheduling/group-schedule';
import { GroupStatesService } from '../state/group-states.service';
import { systemGroup } from '../system-alerts/system-rules';
import type { EvaluatorOptions } from './evaluator-options';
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
  readonly states: GroupStatesService;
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
  const metrics = new EvaluatorMetrics(registry);
  const active = new ActiveFiles(files, resources);
  const { kubernetes } = loaded;
  if (kubernetes !== null) shutdown.add('intake', 'rules of the Kubernetes API', () => kubernetes.stop());

  const listeners = await listenOn(options.listen);
  const pushListeners = await listenOn(options.metricsSource ? options.listenForPushes : []);
  const { host, port } = listeners[0]?.bound ?? { host: '', port: 0 };
  const address = hostPort(host, port);
  const url = externalUrlOf(options, port, loaded.guard?.isSecure ?? false);

  const datasource = openDatasource(options, http);
  const self = { name: options.instance, address, details: detailsOf(datasource) };
  const stores = openStores(backend, self, outageOptions(options, active), log);
  shutdown.add('stores', 'state', () => stores.stop());
  for (const rules of loaded.validRules) shutdown.add('queues', 'valid rules', () => rules.stop());
  const remoteWrite = new RemoteWriteService({ ...stores, http, registry, log });
  shutdown.add('queues', 'remote write', () => remoteWrite.stop());
  await remoteWrite.writer.prepare(files.config.remoteWrites, files.config.externalLabels).use();
  const states = new GroupStatesService(stores.states, log, stores.unreadable);
  const alerts = await openAlertSenders(options, { active, http, stores, states, registry, metrics });
  shutdown.add('queues', 'alerts', () => alerts.sender.close());
  if (options.metricsSource) {
    registry.include(options.metricsSource);
    // The metrics source has it, too. Without labels, it must not appear twice.
    registry.removeSingleMetric(remoteWriteMetrics.highest.name);
  }
  if (datasource?.kind === 'remote') shutdown.add('queues', 'datasource', () => datasource.servers.close());

  const external = (): External => ({ labels: active.config.externalLabels, url });
  const connections = { listeners, pushListeners, address, stores, states, remoteWrite, alerts, datasource };
  const opened = { ...loaded, ...connections, active, external, registry, metrics, shutdown };
  registry.beforeScrape(() => setGauges(opened));
  return opened;
}

function setGauges({ options: { build }, metrics: { all }, stores, kubernetes, active }: OpenEvaluator): void {
  all.buildInfo.set(buildInfoLabels({ ...build, version: prometheusVersion(build.version) }), 1);
  all.unreadableRows.set(stores.unreadable.count);
  all.alone.set(stores.mode?.isAlone ? 1 : 0);
  all.kubernetesUnavailable.set(kubernetes?.isCurrent === false ? 1 : 0);
  all.resourceErrors.set(active.resources.errors.length);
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
  if (!parsed.ok) throw new AppError('evaluator.external-url-invalid', parsed.error);
  return parsed.externalUrl;
}
