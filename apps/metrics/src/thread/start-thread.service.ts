import { join } from 'node:path';
import { sumBy } from '@tocsin/common/collections';
import { readHeapLimitBytes } from '@tocsin/common/lifecycle/heap';
import type { Log } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { descending } from '@tocsin/common/order';
import { type Clock, machineClock } from '@tocsin/common/time/clock';
import type { CallMain } from '@tocsin/common/worker/channel';
import type { ApiRequest, ApiResponse } from '@tocsin/http/server/api-handler';
import { DEFAULT_PROMETHEUS_CONFIG, type PrometheusConfig } from '@tocsin/prometheus-config/prometheus-config';
import { type LoadedConfig, readPrometheusConfig } from '@tocsin/prometheus-config/prometheus-config.loader';
import { withRemoteWriteUrls } from '@tocsin/prometheus-config/remote-write.schema';
import { toScrapeDefaults } from '@tocsin/prometheus-config/scrape-defaults.schema';
import type { RuleResult, RuleSample } from '@tocsin/promql-engine/metrics-store';
import { RemoteWriteMetrics } from '@tocsin/remote-write/remote-write.metrics';
import { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import { openSeriesStore, type SeriesStore } from '@tocsin/series-store/series.store';
import { makeDirectory } from '@tocsin/state/disk/directory-lock';
import { DiskStore } from '@tocsin/state/disk/disk-store';
import { ForwardingService, LOG_POSITION } from '../forwarding/forwarding.service';
import { MetadataForwardingService } from '../forwarding/metadata-forwarding.service';
import { DeduplicatingMetadataSink } from '../ingesting/deduplicating-metadata-sink';
import { PushHandler, type PushHandlerOptions } from '../pushing/push.handler';
import { PushedGroupsService } from '../pushing/pushed-groups.service';
import { PushingMetrics } from '../pushing/pushing.metrics';
import { QueryApiHandler } from '../querying/query-api.handler';
import type { QueryContext } from '../querying/query-context';
import { RuleExpressions } from '../querying/rule-expressions';
import { RemoteWriteReceiverMetrics } from '../receiving/receiving.metrics';
import { REMOTE_WRITE_PATHS, RemoteWriteHandler } from '../receiving/remote-write.handler';
import { RecordingService } from '../recording/recording.service';
import { QueryRunner, registerQueryingMetrics } from '../requests/query-runner.service';
import { ScrapeClient, createSelfFetcher } from '../scraping/scrape.client';
import { LISTED_TARGETS, ScrapeService } from '../scraping/scrape.service';
import { withSelfJob } from '../scraping/self-job';
import type { MetricsOptions } from './metrics-options';
import { openSharedState } from './open-shared-state.service';

/** What the thread gets from the main thread. */
export interface ThreadData extends MetricsOptions {
  /** Text of the configuration file; '' without a file. */
  readonly configText: string;
}

/** How often pushed values are appended again, so that their series don't go stale. */
const PUSHED_INTERVAL_MS = 15_000;

/**
 * The heap limit divided by this is how many series a rule group's results may have. A series takes up to about a
 * quarter of this in the main thread, which has the same heap limit.
 */
const HEAP_BYTES_PER_RESULT_SERIES = 4_096;

/** The shares of the heap for what the thread keeps. The rest is for requests, queries, and garbage. */
const HEAP_SHARES = { labels: 1 / 4, pushedGroups: 1 / 3, metadata: 1 / 32 };

/** Opens the store and starts everything that fills it. Throws if the configuration is invalid. */
export async function startThread({ configText, ...options }: ThreadData, log: Log, callMain: CallMain) {
  const first = await load(options.configFile, configText);
  if (!first.ok) throw new Error(first.errors.join('\n'));
  let { config } = first;
  // Create the directory first, with mode 0700. If it were created as a subdirectory's parent, the umask would decide.
  makeDirectory(options.directory);
  const registry = new MetricsRegistry(false);
  const metadata = new MetricMetadata(readHeapLimitBytes() * HEAP_SHARES.metadata);
  const state = await DiskStore.open(join(options.directory, 'state'), log);
  const shared = await openSharedState(options, state, machineClock, log);
  const { clock } = shared;
  const store = await openStore(options, registry, clock, log);
  const http = { userAgent: `Tocsin/${options.build.version}`, clock, log, environment: process.env };
  const valueLimit = (): number => config.scraping?.defaults.labelValueLengthLimit ?? 0;

  const positions = state.table('forwarding', LOG_POSITION);
  const forwarding = new ForwardingService(store, positions, http, new RemoteWriteMetrics(registry), log);
  const metadataForwarding = new MetadataForwardingService(metadata, http, log);
  const applyForwarding = async ({ remoteWrites, externalLabels }: PrometheusConfig): Promise<void> => {
    const remotes = withRemoteWriteUrls(remoteWrites, options.remoteWriteUrls);
    await forwarding.apply(remotes, externalLabels);
    await metadataForwarding.apply(remotes);
  };
  registry.beforeScrape(() => forwarding.observe());
  await applyForwarding(config);

  const scraping = new ScrapeService(store, metadata, http, registry, log, (job, clientOptions) =>
    job.isSelf ? createSelfFetcher(callMain) : new ScrapeClient(job, clientOptions),
  );
  let selfUrls: readonly string[] = [];
  const scrape = (): void => {
    const { configs = [], defaults = toScrapeDefaults({}, 'utf8') } = config.scraping ?? {};
    scraping.apply(withSelfJob({ configs, defaults }, selfUrls));
  };
  scrape();
  const targets = state.table('targets', LISTED_TARGETS);
  scraping.endRemoved(targets.get('listed') ?? []);

  const context = (): Omit<QueryContext, 'nowMs'> => ({
    source: store.source,
    metadata,
    scraped: scraping,
    ...toQuerySettings(options, config),
  });
  const runner = new QueryRunner(clock, options.queries, () => store.source.isComplete);
  registerQueryingMetrics(registry, runner);

  const pushOptions = {
    intervalMs: PUSHED_INTERVAL_MS,
    retentionMs: options.pushedRetentionMs,
    maxBytes: readHeapLimitBytes() * HEAP_SHARES.pushedGroups,
    valueLimit,
  };
  const pushing = new PushedGroupsService(pushOptions, shared.pushedGroups, store, metadata, clock, log);
  await pushing.start();
  const pushMetrics = new PushingMetrics(registry, pushing);
  const pushes = new PushHandler(pushing, pushMetrics, toPushHandlerOptions(options, clock.nowMs()), runner);

  const recording = new RecordingService(store, shared.ruleSeries, clock, log);
  await recording.start();
  const api = new QueryApiHandler(context, runner, clock);
  const writes = new RemoteWriteHandler(
    store,
    new DeduplicatingMetadataSink(metadata),
    new RemoteWriteReceiverMetrics(registry),
    clock,
    valueLimit,
  );
  const rules = new RuleExpressions();
  const maxResultSeries = readHeapLimitBytes() / HEAP_BYTES_PER_RESULT_SERIES;

  return {
    queryAll: async (
      { expressions, atMs, isClientQuery }: { expressions: readonly string[]; atMs: number; isClientQuery?: boolean },
      signal: AbortSignal,
    ): Promise<readonly PackedResult[]> => {
      // Don't cache the parsed form of a lone expression. Most are one-off checks for why an alert's data is missing,
      // and their text differs each time.
      const current = context();
      const evaluate = (text: string) => rules.evaluate(text, expressions.length > 1, atMs, current);
      const results = isClientQuery
        ? [{ result: await runner.run(() => evaluate(expressions[0]!), null, signal), durationMs: 0 }]
        : await runner.runForRules(expressions.map(evaluate), signal);
      const lacksSelf = options.scrapesSelf && selfUrls.length === 0;
      // Check `lacksSelf` first. The first read of `scrapedTwiceMs` freezes the set of targets to wait for, and that
      // set must include Tocsin's own servers.
      const isPartial = lacksSelf || atMs < scraping.scrapedTwiceMs;
      const whole = results.map((timed) => ({ ...timed, isPartial }));
      return rejectLargestResults(whole, maxResultSeries).map(packResult);
    },
    scrapeFailures: () => scraping.failures(),
    summarizeTargets: () => scraping.summarizeTargets(),
    write: (samples: readonly RuleSample[]) => recording.write(samples),
    handle: async (request: ApiRequest, signal: AbortSignal): Promise<ApiResponse> => {
      if (REMOTE_WRITE_PATHS.includes(request.path)) return writes.handle(request, signal);
      return (await api.handle(request, signal)) ?? pushes.handle(request, signal);
    },
    /**
     * Applies a new configuration text. Returns its errors, or null on success. Throws if a file that it refers to is
     * unusable.
     */
    reload: async (text: string): Promise<string | null> => {
      const loaded = await load(options.configFile, text);
      if (!loaded.ok) return loaded.errors.join('\n');
      await applyForwarding(loaded.config);
      config = loaded.config;
      scrape();
      return null;
    },
    /** Adds this process's own servers as scrape targets. `urls` are their metrics endpoints. */
    scrapeSelf: (urls: readonly string[]): void => {
      selfUrls = urls;
      scrape();
    },
    listPushedGroups: async () => (await shared.pushedGroups.read(null)).groups,
    metrics: () => registry.metrics(),
    completeSinceMs: () => store.completeSinceMs,
    stop: async () => {
      recording.stop();
      targets.put('listed', scraping.listedTargets);
      await Promise.all([scraping.stop(), pushing.stop(), forwarding.stop(), metadataForwarding.stop()]);
      await shared.close();
      await Promise.all([store.close(), state.close()]);
    },
  };
}

function openStore(
  { directory, retentionMs, lateMs, maxSeries, maxMemoryBytes }: MetricsOptions,
  metrics: MetricsRegistry,
  clock: Clock,
  log: Log,
): Promise<SeriesStore> {
  // Label strings live on the JavaScript heap, which may be far smaller than the memory limit. Pushed groups and
  // queries also copy them.
  const maxTextBytes = Math.min(maxMemoryBytes / 2, readHeapLimitBytes() * HEAP_SHARES.labels);
  const limits = { lateMs, maxSeries, maxBytes: maxMemoryBytes, maxTextBytes };
  return openSeriesStore({ directory: join(directory, 'series'), windowMs: retentionMs, limits, clock, log, metrics });
}

function toQuerySettings({ hostname, queries }: MetricsOptions, config: PrometheusConfig) {
  const { lookbackMs, maxSamples, features, delayedNameRemoval = false } = queries;
  const options = { lookbackMs, maxSamples, delayedNameRemoval, subqueryStepMs: config.evaluationIntervalMs };
  return { hostname, externalLabels: config.externalLabels, features, options };
}

function toPushHandlerOptions({ isWipeAllowed, build }: MetricsOptions, startedAtMs: number): PushHandlerOptions {
  const { version, revision, branch } = build;
  return { isWipeAllowed, status: { startedAtMs, build: { version, revision, branch } } };
}

async function load(file: string | null, text: string): Promise<LoadedConfig> {
  if (file === null) return { ok: true, config: DEFAULT_PROMETHEUS_CONFIG };
  return readPrometheusConfig(text, file, process.env, { scraping: 'scrapes' });
}

/** Replaces the largest of a rule group's results with errors, until the others total at most `maxSeries`. */
export function rejectLargestResults(results: readonly RuleResult[], maxSeries: number): readonly RuleResult[] {
  let total = sumBy(results, countSeries);
  if (total <= maxSeries) return results;
  const rejected = new Set<RuleResult>();
  for (const one of results.toSorted(descending(countSeries))) {
    if (total <= maxSeries) break;
    total -= countSeries(one);
    rejected.add(one);
  }
  return results.map((one) => {
    if (!rejected.has(one)) return one;
    const error = `the result has ${countSeries(one)} series, which don't fit into the evaluator's memory`;
    return { ...one, result: { ok: false, reason: 'execution', error }, isTooLarge: true };
  });
}

function countSeries({ result }: RuleResult): number {
  return result.ok && result.value.type === 'vector' ? result.value.labels.length : 0;
}

/**
 * A rule's result as it is sent between threads. Null stands for an empty result that took less than a millisecond.
 * That is the case for most rules, and copying the full result would cost more than evaluating the rule.
 */
type PackedResult = RuleResult | null;

/** Replaces a fast, empty rule result with null, to make it cheaper to send to the main thread. */
export function packResult(whole: RuleResult): PackedResult {
  const { result, durationMs, isPartial } = whole;
  if (durationMs > 0 || isPartial || !result.ok || result.ruleError !== undefined) return whole;
  if (result.value.type !== 'vector' || result.value.labels.length > 0) return whole;
  const { warnings, infos } = result.annotations;
  return warnings.length + infos.length === 0 ? null : whole;
}
