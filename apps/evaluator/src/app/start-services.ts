import { displayUrl } from '@tocsin/http/client/http-result';
import { HttpServer, type HttpServerOptions } from '@tocsin/http/server/http-server.service';
import { readOwnHosts } from '@tocsin/http/server/web-guard.service';
import { redactedConfig } from '@tocsin/prometheus-config/redacted-config';
import { unhealthyBecause } from '@tocsin/state/instance/backend.client';
import { diskMap, redisMap } from '@tocsin/state/values/stored-map.store';
import type { ApiParts } from '../api/api-parts';
import { BODY_LIMITS, isMetricsInput } from '../api/paths';
import { TryRuleClient } from '../api/try-rule.client';
import { ScrapePoolsClient } from '../datasource/scrape-pools.client';
import { EvaluationHistory } from '../evaluation/evaluation-history';
import { NO_REMOVED_JOBS, type RemovedJobs, ScrapePoolsService } from '../missing-data/scrape-pools.service';
import { BuiltInSeriesWriter } from '../recording/built-in-series-writer.client';
import type { SeriesWriter } from '../recording/series-writer';
import { RuleReloadService } from '../reload/rule-reload.service';
import type { RuleGroup } from '../rules/rule-group';
import { AbandonedGroupsService } from '../scheduling/abandoned-groups.service';
import { GroupSchedulerService } from '../scheduling/group-scheduler.service';
import { sentLabels } from '../sending/alerts-to-send';
import { systemGroup } from '../system-alerts/system-rules';
import { EvaluatorModule, PushModule } from './app.module';
import { createGroupEvaluator } from './group-evaluator';
import type { OpenEvaluator } from './open-evaluator';

const HOME_LINKS = ['-/ready', 'metrics', 'api/v1/rules', 'api/v1/alerts'];

/** Starts the HTTP server, remote write and the evaluation of rules. */
export async function startServices(
  opened: OpenEvaluator,
): Promise<{ server: HttpServer; reloader: RuleReloadService }> {
  const { options, active, stores, states, remoteWrite, alerts, datasource, metrics, shutdown } = opened;
  const { backend, log } = options;
  const { clock } = backend;
  const systemGroups = options.systemAlerts?.length ? [systemGroup(options.systemAlerts)] : [];
  const groups = (): RuleGroup[] => [...active.groups, ...systemGroups];
  const evaluatedGroups = (): RuleGroup[] => (datasource === null ? systemGroups : groups());

  const history = new EvaluationHistory();
  const evaluator = createGroupEvaluator({
    datasource: datasource?.client ?? null,
    scrapePools: startScrapePools(opened),
    states,
    sender: alerts.sender,
    writer: writerOf(opened),
    groups: () => active.groups,
    external: opened.external,
    relabelConfigs: () => active.config.alertRelabelConfigs,
    settings: { ...options, findsMissingSeries: options.systemAlerts?.includes('TocsinRuleReadsNothing') ?? false },
    restoreToleranceMs: options.forOutageToleranceMs,
    history,
    metrics,
    clock,
    log,
  });
  const scheduler = new GroupSchedulerService(stores.evaluations, stores.instances, evaluator, metrics, clock, log);
  const abandoned = new AbandonedGroupsService(stores.evaluations, states, scheduler, groups, clock, log);
  const reloader = createReloader(opened, () => scheduler.apply(evaluatedGroups()));
  const server = await createServer(opened, { states, history, reloader, groups });

  shutdown.add('intake', 'http server', () => server.close());
  shutdown.add('intake', 'reload', () => reloader.stop());
  for (const listener of opened.listeners) server.serve(listener);
  await startPushServer(opened);
  remoteWrite.start();
  await stores.start();
  shutdown.add('workers', 'evaluations', () => scheduler.stop());
  stores.mode?.onSwitch(() => scheduler.wake());
  await scheduler.apply(evaluatedGroups());
  shutdown.add('workers', 'abandoned groups', async () => abandoned.stop());
  abandoned.start();
  opened.kubernetes?.follow(() => void reloader.resourcesChanged());
  return { server, reloader };
}

/** Starts to follow the scrape pools of a remote datasource. Every evaluator does so, because any of them may get any rule group. */
function startScrapePools({ datasource, options: { backend, log }, shutdown }: OpenEvaluator): RemovedJobs {
  if (datasource?.kind !== 'remote') return NO_REMOVED_JOBS;
  const { servers } = datasource;
  const store =
    backend.kind === 'embedded'
      ? diskMap(backend.store, backend.store.textTable('scrape-pools'))
      : redisMap(backend.redis.commands, backend.keys.scrapePools());
  const datasourceKey = servers.options.urls
    .map((url) => displayUrl(url))
    .sort()
    .join(' ');
  const api = new ScrapePoolsClient(servers);
  const scrapePools = new ScrapePoolsService({ api, store, datasourceKey, clock: backend.clock, log });
  shutdown.add('workers', 'scrape pools', () => scrapePools.stop());
  scrapePools.start();
  return scrapePools;
}

/** The built-in metrics source forwards the series of its rules to remote write targets, like all others. */
function writerOf({ datasource, remoteWrite: { writer } }: OpenEvaluator): () => SeriesWriter | null {
  if (datasource?.kind !== 'built-in') return () => (writer.targets.size > 0 ? writer : null);
  const stored = new BuiltInSeriesWriter(datasource.metricsSource);
  return () => stored;
}

/** `applyGroups`: evaluates the active rules instead of the previous ones. */
function createReloader(
  { options, active, remoteWrite, alerts, reload, loadResources, metrics }: OpenEvaluator,
  applyGroups: () => Promise<void>,
): RuleReloadService {
  return new RuleReloadService({
    isCurrent: active.files.ruleFileErrors.length === 0,
    load: reload,
    prepare: async (files) => {
      const alertmanagers = alerts.alertmanagers.prepare(files.config.alertmanagers);
      const targets = remoteWrite.writer.prepare(files.config.remoteWrites, files.config.externalLabels);
      // The metrics source uses the new file from here on, so this is the last step that may fail.
      const error = (await options.metricsSource?.reload(files.config.text)) ?? null;
      if (error !== null) throw new Error(error);
      return async () => {
        alertmanagers.use();
        await targets.use();
        active.replace({ files });
      };
    },
    applyRules: async () => {
      active.replace({ resources: await loadResources(active.files.parsing) });
      await applyGroups();
      return active.groups.length;
    },
    metrics,
    clock: options.backend.clock,
    log: options.log,
  });
}

type ServedParts = Pick<ApiParts, 'states' | 'history' | 'groups'> & { readonly reloader: RuleReloadService };

function createServer(opened: OpenEvaluator, { reloader, ...parts }: ServedParts): Promise<HttpServer> {
  const { options, active, stores, alerts, datasource, external, registry, shutdown } = opened;
  const { backend, build } = options;
  const { clock } = backend;
  const ruleEvaluation = new TryRuleClient(datasource?.client ?? null, external);
  shutdown.add('intake', 'rule evaluations of API clients', () => ruleEvaluation.close());
  const module = EvaluatorModule.of({
    base: {
      home: { name: 'Tocsin evaluator', version: build.version, links: HOME_LINKS },
      readiness: stores.mode ?? { notReadyBecause: () => null },
      unhealthyBecause: () => unhealthyBecause(backend),
      reloader,
      registry,
    },
    api: {
      ...options,
      ...parts,
      metricsSource: options.metricsSource ?? null,
      webPageUrl: options.notifierPublicUrl ?? options.notifier?.externalUrl ?? null,
      folder: process.cwd(),
      startedAtMs: opened.startedAtMs,
      datasource: datasource && {
        ...datasource,
        displayUrl:
          datasource.kind === 'built-in' ? external().url : displayUrl(datasource.servers.options.urls[0] ?? ''),
        ruleEvaluation,
        publicUrl: options.datasourcePublicUrl,
        servesQueries: options.servesQueries,
      },
      config: () => redactedConfig(active.config.text),
      lastReload: () => reloader.last,
      alertmanagers: () => alerts.alertmanagers.known,
      sentLabels: (labels) => sentLabels(labels, external().labels, active.config.alertRelabelConfigs),
      aloneSinceMs: () => stores.mode?.aloneSinceMs ?? null,
      nowMs: () => clock.nowMs(),
    },
  });
  return HttpServer.create({ ...serverOptions(opened), module });
}

/** Serves the addresses that only accept metrics. */
async function startPushServer(opened: OpenEvaluator): Promise<void> {
  const { options, pushListeners, shutdown } = opened;
  if (!options.metricsSource || pushListeners.length === 0) return;
  const server = await HttpServer.create({ ...serverOptions(opened), module: PushModule.of(options.metricsSource) });
  shutdown.add('intake', 'http server for metrics', () => server.close());
  for (const listener of pushListeners) server.serve(listener);
}

function serverOptions({ options, guard, external }: OpenEvaluator): Omit<HttpServerOptions, 'module'> {
  return {
    log: options.log,
    guard,
    bodyLimits: BODY_LIMITS,
    takesTokens: isMetricsInput,
    allowedOrigins: () => [external().url, ...(options.allowedOrigins ?? [])],
    // Also without an external URL: the evaluator has no page that changes anything.
    hosts: readOwnHosts([external().url, options.notifier?.externalUrl ?? ''], options.hostname),
  };
}
