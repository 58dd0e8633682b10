import { chunk, findMax } from '@tocsin/common/collections';
import { type Log, createFailureLog } from '@tocsin/common/log/log';
import { getBackoffMs } from '@tocsin/common/time/backoff';
import { type Clock, sleep } from '@tocsin/common/time/clock';
import { pause } from '@tocsin/common/time/slices';
import type { HttpClientOptions } from '@tocsin/http/client/http-client';
import type { Labels } from '@tocsin/labels/label-set';
import type { RemoteWriteConfig } from '@tocsin/prometheus-config/remote-write-config';
import { RemoteWriteClient, type WriteOutcome } from './remote-write.client';
import type { RemoteWriteMetrics } from './remote-write.metrics';
import { type EncodedLabels, encodeLabels } from './write-request';

/** Maximum number of concurrent requests for one rule group. */
const REQUESTS_PER_GROUP = 4;

/** A series with its sample, encoded for a request: see `encodeWriteRequest`. */
export interface EncodedSeries {
  readonly bytes: Uint8Array;
  /** The time of its sample, epoch ms. */
  readonly atMs: number;
}

/** The conditions under which a write keeps sending and retrying. */
export interface WriteLimits {
  /** Returns whether this instance is still responsible for sending these samples. */
  readonly maySend: () => boolean;
  /** Prevents new requests. */
  readonly stopping: AbortSignal;
  /** Cancels running requests. */
  readonly cancelling: AbortSignal;
}

/** Sends samples to a remote write target, with retries. */
export class RemoteWriteTarget {
  /** Why the last request failed; null if it succeeded. */
  problem: string | null = null;
  private readonly failure;
  private readonly clock: Clock;
  private client: RemoteWriteClient;
  private isClosed = false;
  /**
   * Caches the encoded labels of each series, or null if relabeling drops the series. Keying by object identity works
   * because rules reuse the same label object for as long as the series exists.
   */
  private cached = new WeakMap<Labels, EncodedLabels | null>();

  /** Throws if a TLS file is missing or invalid. */
  constructor(
    public config: RemoteWriteConfig,
    private externalLabels: Labels,
    http: HttpClientOptions,
    private readonly metrics: RemoteWriteMetrics,
    log: Log,
  ) {
    this.clock = http.clock;
    this.failure = createFailureLog(log.child({ remote: config.name }));
    this.client = new RemoteWriteClient(config, http, (sent) => metrics.requested(config, sent));
  }

  get id(): string {
    return this.config.id;
  }

  get maxSamplesPerSend(): number {
    return this.config.queue.maxSamplesPerSend;
  }

  /** Adopts the configuration and client of another target, which must not be used afterward. */
  replaceWith({ config, client, externalLabels }: RemoteWriteTarget): void {
    void this.client.close();
    this.config = config;
    this.client = client;
    this.externalLabels = externalLabels;
    this.cached = new WeakMap();
  }

  /** Returns a series' encoded labels, after adding external labels and relabeling. Null if relabeling drops it. */
  encodeSeriesLabels(labels: Labels): EncodedLabels | null {
    let cached = this.cached.get(labels);
    if (cached === undefined) {
      // External labels do not overwrite labels of the series. Source: Prometheus `storage/remote`.
      const sent = this.config.relabel({ ...this.externalLabels, ...labels });
      cached = sent && encodeLabels(sent);
      this.cached.set(labels, cached);
    }
    return cached;
  }

  /** Maximum number of rule groups that are sent at the same time. */
  get maxConcurrentGroups(): number {
    return Math.ceil(this.config.queue.maxShards / REQUESTS_PER_GROUP);
  }

  /** Maximum number of samples of a rule group that are sent at the same time. */
  get maxConcurrentSamples(): number {
    return this.config.queue.maxSamplesPerSend * REQUESTS_PER_GROUP;
  }

  /** The most samples that the built-in metrics store sends at the same time. */
  get maxForwardedSamples(): number {
    return this.config.queue.maxSamplesPerSend * this.config.queue.maxShards;
  }

  /**
   * Sends series, each with one sample, and retries until the target has accepted or rejected all of them. Returns the
   * rejected series, or null if sending was stopped early. Samples older than `sample_age_limit` are dropped.
   *
   * Each series is in only one of the concurrent requests, so retrying a request can't put its samples out of order.
   */
  async write<Series extends EncodedSeries>(
    series: readonly Series[],
    limits: WriteLimits,
  ): Promise<readonly Rejected<Series>[] | null> {
    const requests: Promise<readonly Rejected<Series>[] | null>[] = [];
    for (const slice of chunk(series, this.maxSamplesPerSend)) {
      requests.push(writeInParts(slice, (part) => this.writePart(part, limits)));
      // Yield to the event loop, because compressing a request takes a few ms. A batch whose samples are all too old
      // sends no request, so nothing else would yield.
      await pause();
    }
    const rejected: Rejected<Series>[] = [];
    for (const result of await Promise.all(requests)) {
      if (result === null) return null;
      rejected.push(...result);
    }
    return rejected;
  }

  close(): Promise<void> {
    this.isClosed = true;
    return this.client.close();
  }

  private async writePart(part: readonly EncodedSeries[], { maySend, stopping, cancelling }: WriteLimits) {
    let failures = 0;
    while (!this.isClosed && !stopping.aborted && maySend()) {
      const { queue } = this.config;
      // Samples age while requests fail.
      const oldestMs = queue.sampleAgeLimitMs > 0 ? this.clock.nowMs() - queue.sampleAgeLimitMs : -Infinity;
      const series = part.filter(({ atMs }) => atMs >= oldestMs);
      if (series.length === 0) return this.countWritten(part, series);
      const outcome = await this.client.write(
        series.map(({ bytes }) => bytes),
        cancelling,
      );
      if (outcome.kind !== 'failed') {
        this.problem = null;
        this.failure.recovered('Remote write works again');
        return outcome.kind === 'written' ? this.countWritten(part, series) : outcome;
      }
      if (cancelling.aborted || this.isClosed) break;
      this.problem = outcome.reason;
      this.failure.failed('Remote write failed, will retry', outcome.reason);
      this.metrics.retried(this.config, series.length);
      failures++;
      const pauseMs = getBackoffMs(failures, { firstMs: queue.minBackoffMs, maxMs: queue.maxBackoffMs });
      await sleep(this.clock, Math.max(pauseMs, outcome.retryAfterMs ?? 0), stopping);
    }
    return null;
  }

  /** Updates the metrics after a successful write. The series in `part` that weren't `sent` count as too old. */
  private countWritten(part: readonly EncodedSeries[], sent: readonly EncodedSeries[]) {
    const newestMs = findMax(sent, ({ atMs }) => atMs);
    this.metrics.written(this.config, sent.length, newestMs);
    this.metrics.dropped(this.config, part.length - sent.length, 'too_old');
    return { kind: 'written' } as const;
  }
}

/**
 * After this many consecutive rejections, rejected requests are no longer split in half. Isolating one invalid series
 * among 2,000 takes only 11 splits, so more rejections mean that many series are invalid and each would cost a request.
 */
const MAX_REJECTED_IN_ROW = 16;

interface Rejected<Sample> {
  readonly samples: readonly Sample[];
  readonly reason: string;
}

/**
 * Writes samples, and returns those that the target rejects. Receivers accept or reject a request as a whole, so a
 * rejected request is split in half until the invalid samples are isolated. Returns null if `write` was stopped.
 */
export async function writeInParts<Sample>(
  samples: readonly Sample[],
  write: (part: readonly Sample[]) => Promise<Exclude<WriteOutcome, { kind: 'failed' }> | null>,
): Promise<readonly Rejected<Sample>[] | null> {
  const rejected: Rejected<Sample>[] = [];
  const parts = [samples];
  let rejectedInRow = 0;
  for (let part = parts.pop(); part !== undefined; part = parts.pop()) {
    const outcome = await write(part);
    if (outcome === null) return null;
    if (outcome.kind === 'written') {
      rejectedInRow = 0;
    } else if (part.length === 1 || ++rejectedInRow > MAX_REJECTED_IN_ROW) {
      rejected.push({ samples: part, reason: outcome.reason });
    } else {
      const middle = part.length >> 1;
      parts.push(part.slice(middle), part.slice(0, middle));
    }
  }
  return rejected;
}
