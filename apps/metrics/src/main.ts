import { AppError } from '@tocsin/common/errors/app-error';
import { fileReason } from '@tocsin/common/errors/input-errors';
import { type Log, reasonOf } from '@tocsin/common/log/log';
import { counter } from '@tocsin/common/metrics/metric-definition';
import { MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import { type Clock, resultWithin } from '@tocsin/common/time/clock';
import { ServiceThread } from '@tocsin/common/worker/service-thread.client';
import { readTextFile } from '@tocsin/config/text-file.loader';
import type { ApiResponse } from '@tocsin/http/server/api-handler';
import type { MetricsSource } from '@tocsin/promql-engine/metrics-source';
import { REPEAT_LATER } from './requests/requests';
import type { MetricsOptions } from './thread/metrics-options';
import type { MetricsMethods } from './thread/metrics.processor';
import type { ThreadData } from './thread/start-thread.service';

/** Counted by the main thread. */
export const THREAD_METRICS = {
  crashes: counter(
    'tocsin_metrics_thread_crashes_total',
    'How often the thread of the metrics source ended unexpectedly and was started again.',
  ),
} as const;

/** A server of this process. */
export interface OwnServer {
  /** Below it, other machines get the metrics at `/metrics`. */
  readonly url: string;
  /** Its metrics in the text format. */
  metrics(): Promise<string>;
}

export interface RunningMetrics extends MetricsSource {
  /** Scrapes these servers as the job `tocsin`, if `scrapesSelf` is set. Until then, results of queries are partial. */
  scrapeSelf(servers: readonly OwnServer[]): Promise<void>;
  stop(): Promise<void>;
}

/** The configuration is invalid, or the data cannot be opened. */
export const METRICS_START_FAILED = 'metrics.start-failed';

/** Longest wait for the metrics of the thread, ms. Those of the process are still needed if it hangs. */
const METRICS_WAIT_MS = 2_000;

/** Starts the metrics source in its own thread. Throws if it cannot open its data, or if `stopping` is aborted first: reading them can
 *  take minutes. */
export async function startMetrics(
  options: MetricsOptions,
  clock: Clock,
  log: Log,
  stopping?: AbortSignal,
): Promise<RunningMetrics> {
  const registry = new MetricsRegistry(false);
  const { crashes } = registerMetrics(registry, THREAD_METRICS);
  /** What is in use. If the thread starts again, it gets this text, because the file may have changed and be invalid. */
  let configText = await readConfig(options.configFile);
  /** What the thread got when it was started. */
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
    const result = await thread.call('reload', text);
    const error = result.kind === 'done' ? result.value : null;
    // If the thread has ended, the next one uses it.
    if (error === null) configText = text;
    return error;
  };
  const reloadLater = async (text: string): Promise<void> => {
    const error = await reload(text).catch(reasonOf);
    if (error !== null) log.error('The metrics source cannot use the last reload of the configuration', { err: error });
  };
  const cancel = (): void => void thread.stop();
  stopping?.addEventListener('abort', cancel);
  try {
    stopping?.throwIfAborted();
    await thread.start();
  } catch (error) {
    throw new AppError(METRICS_START_FAILED, reasonOf(error));
  } finally {
    stopping?.removeEventListener('abort', cancel);
  }
  const completeSince = await thread.call('completeSinceMs', undefined);
  return {
    completeSinceMs: completeSince.kind === 'done' ? completeSince.value : clock.nowMs(),
    retentionMs: options.retentionMs,
    lookbackMs: options.queries.lookbackMs,
    lateMs: options.lateMs,
    queryAll: (expressions, atMs, signal, isOfClient = false) =>
      thread.call('queryAll', { expressions, atMs, isOfClient }, signal),
    scrapeFailures: async () => {
      const failures = await thread.call('scrapeFailures', undefined);
      return failures.kind === 'done' ? failures.value : [];
    },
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
      const text = thread.call('metrics', undefined).then((result) => (result.kind === 'done' ? result.value : ''));
      const texts = await Promise.all([registry.metrics(), resultWithin(clock, METRICS_WAIT_MS, text)]);
      return texts.join('');
    },
    scrapeSelf: async (servers) => {
      if (!options.scrapesSelf) return;
      ownServers = servers;
      await thread.call('scrapeSelf', ownUrls());
    },
    stop: () => thread.stop('stop'),
  };
}

async function readConfig(file: string | null): Promise<string> {
  if (file === null) return '';
  try {
    return await readTextFile(file);
  } catch (error) {
    throw new AppError(METRICS_START_FAILED, `${file}: ${fileReason(error)}`);
  }
}

/** Senders repeat their requests. */
function unavailable(reason: string): ApiResponse {
  return {
    status: 503,
    headers: { 'Content-Type': 'application/json', 'Access-Control-Allow-Origin': '*', ...REPEAT_LATER },
    body: JSON.stringify({ status: 'error', errorType: 'unavailable', error: reason }),
  };
}
