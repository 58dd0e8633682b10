import { AppError } from '@tocsin/common/errors/app-error';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { type Log, describeError } from '@tocsin/common/log/log';
import { counter } from '@tocsin/common/metrics/metric-definition';
import { MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import { type Clock, resultWithin } from '@tocsin/common/time/clock';
import type { CallResult } from '@tocsin/common/worker/channel';
import { ServiceThread } from '@tocsin/common/worker/service-thread';
import { readTextFile } from '@tocsin/config/text-file.loader';
import type { ApiResponse } from '@tocsin/http/server/api-handler';
import type { MetricsStore } from '@tocsin/promql-engine/metrics-store';
import type { PushedGroupRow } from './pushing/pushed-group.store';
import { RETRY_AFTER_HEADER } from './requests/requests';
import type { MetricsOptions } from './thread/metrics-options';
import type { MetricsMethods } from './thread/metrics.worker';
import type { ThreadData } from './thread/start-thread.service';

export type { MetricsSettings } from './thread/metrics-options';

/** The metrics that the main thread keeps about the metrics thread. */
export const THREAD_METRICS = {
  crashes: counter(
    'tocsin_metrics_thread_crashes_total',
    'Times that the thread of the built-in metrics store crashed and was restarted.',
  ),
} as const;

/** An HTTP server of this process that Tocsin can scrape itself. */
interface OwnServer {
  /** The server's base URL. Other machines get its metrics at `/metrics` below it. */
  readonly url: string;
  /** Returns the server's metrics in Prometheus's text format. */
  metrics(): Promise<string>;
}

/** A handle to the running built-in metrics store. */
export interface RunningMetrics extends MetricsStore {
  /**
   * Starts scraping these servers as the job `tocsin`, if `scrapesSelf` is set. With that option, rule results are
   * marked as partial until this is called, because Tocsin's own metrics are still missing.
   */
  scrapeSelf(servers: readonly OwnServer[]): Promise<void>;
  /** Returns the stored groups of pushed metrics. Throws if the thread is not running. */
  listPushedGroups(): Promise<readonly PushedGroupRow[]>;
  stop(): Promise<void>;
}

/** The error code for an invalid configuration or data that cannot be opened. */
export const METRICS_START_FAILED = 'metrics.start-failed';

/** How long to wait for the thread's metrics. The process's own metrics must be served even if the thread hangs. */
const METRICS_WAIT_MS = 2_000;

/**
 * Starts the built-in metrics store in its own thread. Throws if the data cannot be opened, or if `stopping` is aborted
 * first, because loading the data can take minutes.
 */
export async function startMetrics(
  options: MetricsOptions,
  clock: Clock,
  log: Log,
  stopping?: AbortSignal,
): Promise<RunningMetrics> {
  const registry = new MetricsRegistry(false);
  const { crashes } = registerMetrics(registry, THREAD_METRICS);
  /** The configuration in use. A restarted thread gets this text, because the file may have become invalid since. */
  let configText = await readConfig(options.configFile);
  /** The configuration that the current thread was started with. */
  let startText = configText;
  let ownServers: readonly OwnServer[] = [];
  const ownUrls = (): readonly string[] => ownServers.map(({ url }) => `${url}/metrics`);
  const thread = new ServiceThread<MetricsMethods>({
    name: 'metrics',
    calls: { metricsAt: async (host: string) => ownServers.find(({ url }) => new URL(url).host === host)?.metrics() },
    data: (): ThreadData => ({ ...options, configText: (startText = configText) }),
    log,
    clock,
    onCrash: () => crashes.inc(),
    onRestart: () => {
      // There was a reload while the thread was loading its data.
      if (configText !== startText) void reloadLater(configText);
      void thread.call('scrapeSelf', ownUrls());
    },
  });
  const reload = async (text: string): Promise<string | null> => {
    const error = valueOr(await thread.call('reload', text), null);
    // Keep the new text even if the thread was down, so that the restarted thread gets the new configuration.
    if (error === null) configText = text;
    return error;
  };
  const reloadLater = async (text: string): Promise<void> => {
    const error = await reload(text).catch(describeError);
    if (error !== null) log.error('The built-in metrics store cannot apply the reloaded configuration', { err: error });
  };
  const cancel = (): void => void thread.stop();
  stopping?.addEventListener('abort', cancel);
  try {
    stopping?.throwIfAborted();
    await thread.start();
  } catch (error) {
    throw new AppError(METRICS_START_FAILED, describeError(error));
  } finally {
    stopping?.removeEventListener('abort', cancel);
  }
  return {
    completeSinceMs: valueOr(await thread.call('completeSinceMs', undefined), clock.nowMs()),
    retentionMs: options.retentionMs,
    lookbackMs: options.queries.lookbackMs,
    lateMs: options.lateMs,
    queryAll: (expressions, atMs, signal, isClientQuery = false) =>
      thread.call('queryAll', { expressions, atMs, isClientQuery }, signal),
    scrapeFailures: async () => valueOr(await thread.call('scrapeFailures', undefined), []),
    summarizeTargets: async () => valueOr(await thread.call('summarizeTargets', undefined), null),
    write: (samples) => thread.call('write', samples),
    handle: async (request, signal) => {
      const response = await thread.call('handle', request, signal);
      return response.kind === 'done' ? response.value : unavailable(response.reason);
    },
    get configText() {
      return configText;
    },
    reload,
    metrics: async () => {
      const text = thread.call('metrics', undefined).then((result) => valueOr(result, ''));
      const texts = await Promise.all([registry.metrics(), resultWithin(clock, METRICS_WAIT_MS, text)]);
      return texts.join('');
    },
    scrapeSelf: async (servers) => {
      if (!options.scrapesSelf) return;
      ownServers = servers;
      await thread.call('scrapeSelf', ownUrls());
    },
    listPushedGroups: async () => {
      const groups = await thread.call('listPushedGroups', undefined);
      if (groups.kind !== 'done') throw new Error(groups.reason);
      return groups.value;
    },
    stop: () => thread.stop('stop'),
  };
}

async function readConfig(file: string | null): Promise<string> {
  if (file === null) return '';
  try {
    return await readTextFile(file);
  } catch (error) {
    throw new AppError(METRICS_START_FAILED, `${file}: ${describeFileError(error)}`);
  }
}

/** Returns a 503 response that tells senders to retry. */
function unavailable(reason: string): ApiResponse {
  return {
    status: 503,
    headers: { 'Content-Type': 'application/json', 'Access-Control-Allow-Origin': '*', ...RETRY_AFTER_HEADER },
    body: JSON.stringify({ status: 'error', errorType: 'unavailable', error: reason }),
  };
}

/** Returns the value of a call, or `fallback` if the thread is unavailable. */
function valueOr<Value, Fallback>(result: CallResult<Value>, fallback: Fallback): Value | Fallback {
  return result.kind === 'done' ? result.value : fallback;
}
