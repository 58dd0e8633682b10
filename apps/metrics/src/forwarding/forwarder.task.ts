import { getOrAdd } from '@tocsin/common/collections';
import { type Log, createFailureLog } from '@tocsin/common/log/log';
import { type Clock, sleep } from '@tocsin/common/time/clock';
import type { RemoteWriteConfig } from '@tocsin/prometheus-config/remote-write-config';
import type { RemoteWriteMetrics } from '@tocsin/remote-write/remote-write.metrics';
import type { RemoteWriteTarget, WriteLimits } from '@tocsin/remote-write/remote-write-target.client';
import { type EncodedLabels, encodeWriteRequest } from '@tocsin/remote-write/write-request';
import type { LogBatch, LogFollower, LogPosition } from '@tocsin/series-store/disk/log-follower.client';

/** How long to wait before polling the log again. Samples that arrive in the meantime are sent together. */
const PAUSE_MS = 1_000;

/** How long to wait after a failed read. The log is then reread from its start, where the series labels are. */
const RETRY_MS = 30_000;

/**
 * Tails the write-ahead log, and sends all samples to one remote write target.
 *
 * Samples are sent in batches called rounds. A round has at most one sample per series, so its requests can be sent
 * concurrently without reordering any series.
 */
export class Forwarder {
  private readonly stopping = new AbortController();
  private readonly limits: WriteLimits;
  private readonly running: Promise<void>;
  /** The encoded samples to send next, keyed by series ID. */
  private readonly round = new Map<number, { readonly bytes: Uint8Array; readonly atMs: number }>();
  /** The encoded labels of each series in the current write-ahead log file. Null if relabeling drops the series. */
  private readonly labels = new Map<number, EncodedLabels | null>();
  private part = -1;
  /** The log position after the last batch whose samples have all been sent or buffered for sending. */
  private end: LogPosition | null = null;
  private readonly rejections;
  private readonly readFailure;

  constructor(
    private readonly target: RemoteWriteTarget,
    private readonly follower: Pick<LogFollower, 'next' | 'close'>,
    /** Saves the position up to which the target has all samples. Forwarding resumes there after a restart. */
    private readonly save: (position: LogPosition) => void,
    private readonly metrics: RemoteWriteMetrics,
    private readonly clock: Clock,
    log: Log,
  ) {
    const { signal } = this.stopping;
    const targetLog = log.child({ remote: target.config.name });
    this.rejections = createFailureLog(targetLog);
    this.readFailure = createFailureLog(targetLog);
    this.limits = { maySend: () => true, stopping: signal, cancelling: signal };
    this.running = this.run();
  }

  get config(): RemoteWriteConfig {
    return this.target.config;
  }

  /** Whether there are samples that the target does not have yet. */
  get isBehind(): boolean {
    return this.round.size > 0;
  }

  /** Adopts the configuration and client of `next`, which must not be used afterward. */
  replaceTarget(next: RemoteWriteTarget): void {
    this.target.replaceWith(next);
    this.labels.clear();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.running;
    this.follower.close();
    await this.target.close();
  }

  private async run(): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      const batch = await this.next();
      const hasBatch = batch !== null && batch !== 'unreadable';
      const isGoingOn = hasBatch ? await this.add(batch) : await this.send();
      if (!isGoingOn) return;
      if (hasBatch) this.end = batch.end;
      else await sleep(this.clock, batch === null ? PAUSE_MS : RETRY_MS, signal);
    }
  }

  /** The next samples; null if there are none yet. */
  private async next(): Promise<LogBatch | 'unreadable' | null> {
    try {
      const batch = await this.follower.next();
      this.readFailure.recovered('Samples to forward can be read again');
      return batch;
    } catch (error) {
      this.readFailure.failed('Samples to forward cannot be read, will retry', error);
      return 'unreadable';
    }
  }

  /**
   * Buffers a batch's samples for sending. Flushes the buffer whenever it is full or a series repeats. Returns false if
   * the forwarder was stopped.
   */
  private async add({ samples: { series, samples }, end, labels }: LogBatch): Promise<boolean> {
    if (end.part !== this.part && !(await this.send())) return false;
    if (end.part !== this.part) this.labels.clear();
    this.part = end.part;
    let dropped = 0;
    let newestMs = 0;
    for (let at = 0; at < samples.length; at++) {
      const number = series[at]!;
      const isFull = this.round.has(number) || this.round.size >= this.target.maxForwardedSamples;
      if (isFull && !(await this.send())) return false;
      const encoded = getOrAdd(this.labels, number, () => this.target.encodeSeriesLabels(labels(number)));
      if (encoded === null) {
        dropped++;
        continue;
      }
      const atMs = samples.timesMs[at]!;
      const value = samples.isStale(at) ? 'stale' : samples.values[at]!;
      this.round.set(number, { bytes: encodeWriteRequest([{ labels: encoded, value }], atMs), atMs });
      newestMs = Math.max(newestMs, atMs);
    }
    this.metrics.toWrite(this.config, newestMs);
    this.metrics.dropped(this.config, dropped, 'dropped_series');
    return true;
  }

  /** Sends the buffered samples and saves the log position. Returns false if the forwarder was stopped first. */
  private async send(): Promise<boolean> {
    const { target, metrics, save } = this;
    if (this.round.size > 0) {
      const rejected = await target.write([...this.round.values()], this.limits);
      if (rejected === null) return false;
      for (const { samples, reason } of rejected) {
        metrics.rejected(target.config, samples.length);
        this.rejections.failed('Remote write target rejects samples', reason);
      }
      if (rejected.length === 0) this.rejections.recovered('Remote write target accepts samples again');
      this.round.clear();
    }
    if (this.end !== null) save(this.end);
    this.end = null;
    return true;
  }
}
