import { findMax } from '@tocsin/common/collections';
import { type Log, describeError } from '@tocsin/common/log/log';
import { isBug } from '@tocsin/common/log/stack';
import { type Clock, sleep } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import type { HttpClientOptions } from '@tocsin/http/client/http-client';
import type { Labels } from '@tocsin/labels/label-set';
import type { RemoteWriteConfig } from '@tocsin/prometheus-config/remote-write-config';
import { RemoteWriteTarget } from '@tocsin/remote-write/remote-write-target.client';
import type { RemoteWriteMetrics } from '@tocsin/remote-write/remote-write.metrics';
import { toReasonsByRule, type SeriesBatch, type SeriesWriter, type WriteResult } from '../series-writer';
import type { SampleAddition, SampleQueue } from './sample-queue';
import { toSampleAdditions } from './sample-record';
import { SendProgress } from './send-progress';

/**
 * The longest time that `write` waits until samples can be queried, in ms. Waiting longer would further delay the rules
 * that read these samples.
 */
const LONGEST_WAIT_MS = 10_000;
/** How often to check whether the target is failing while waiting for samples to be sent, in ms. */
const CHECK_MS = 100;

/** Writes series to all remote write targets: queues them durably, so that they are sent in order. */
export class RemoteSeriesWriter implements SeriesWriter {
  private readonly progress = new SendProgress();
  private isClosed = false;
  private readonly clock: Clock;
  /** By id. */
  /** The targets by ID. Replaced by a reload. */
  targets: ReadonlyMap<string, RemoteWriteTarget> = new Map();

  constructor(
    private readonly queue: SampleQueue,
    private readonly http: HttpClientOptions,
    private readonly metrics: RemoteWriteMetrics,
    private readonly log: Log,
  ) {
    this.clock = http.clock;
    queue.onSent((sent) => this.progress.add(sent));
  }

  /** Creates the targets of a new configuration; throws if one is invalid. They are used after `use()`. */
  prepare(configs: readonly RemoteWriteConfig[], externalLabels: Labels): { use(): Promise<void> } {
    const next = configs.map(
      (config) => new RemoteWriteTarget(config, externalLabels, this.http, this.metrics, this.log),
    );
    return { use: () => this.replace(next) };
  }

  async write(batch: SeriesBatch, mode: 'queued' | 'written', signal: AbortSignal): Promise<WriteResult> {
    const additions = this.additionsFor(batch);
    if (additions.length === 0) return { kind: 'accepted' };
    const positions: number[] = [];
    try {
      for (const { position, dropped } of await this.queue.add(additions)) {
        const target = this.targets.get(additions[positions.length]?.remote ?? '');
        if (target) this.metrics.dropped(target.config, dropped, 'queue_full');
        positions.push(position);
      }
    } catch (error) {
      if (isBug(error)) throw error;
      return { kind: 'failed', reasons: toReasonsByRule(batch, `series could not be queued: ${describeError(error)}`) };
    }
    if (mode === 'queued') return { kind: 'accepted' };
    const waits = additions.map((addition, at) => this.untilSent(addition, positions[at] ?? 0, signal));
    const delay = (await Promise.all(waits)).find((reason) => reason !== null) ?? null;
    const reasons = new Map<string, string>();
    for (const { ruleId } of batch.rules) {
      const rejection = this.takeRejection(batch.groupId, ruleId);
      if (rejection !== null) reasons.set(ruleId, rejection);
    }
    if (reasons.size > 0) return { kind: 'failed', reasons };
    if (delay === null) return { kind: 'accepted' };
    return { kind: 'delayed', reasons: toReasonsByRule(batch, delay) };
  }

  takeRejection(groupId: string, ruleId: string): string | null {
    return this.progress.takeRejection(groupId, ruleId);
  }

  /** Closes the connections to all targets. Call this method only after sending has stopped. */
  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all(Array.from(this.targets.values(), (target) => target.close()));
  }

  private additionsFor(batch: SeriesBatch): SampleAddition[] {
    const newestMs = findMax(batch.rules, ({ samples }) => samples.at(-1)?.atMs ?? 0);
    return Array.from(this.targets.values(), (target) => {
      const { additions, dropped } = toSampleAdditions(target, batch);
      this.metrics.dropped(target.config, dropped, 'dropped_series');
      if (additions.length > 0) this.metrics.toWrite(target.config, newestMs);
      return additions;
    }).flat();
  }

  /** Waits until the target has accepted or rejected a queued batch. Returns null then, or the reason for giving up. */
  private async untilSent({ remote, groupId }: SampleAddition, position: number, signal: AbortSignal) {
    if (this.progress.isSent(remote, groupId, position)) return null;
    const wake = new AbortController();
    const cancel = this.progress.onSent(remote, groupId, position, () => wake.abort());
    const startMs = this.clock.nowMs();
    try {
      while (!wake.signal.aborted) {
        if (signal.aborted || this.isClosed) return 'stopped before the series were written';
        const problem = this.targets.get(remote)?.problem ?? null;
        if (problem !== null) return problem;
        const isOverdue = hasPassed(LONGEST_WAIT_MS, startMs, this.clock.nowMs());
        if (isOverdue) return `remote write took longer than ${LONGEST_WAIT_MS / 1000}s`;
        await sleep(this.clock, CHECK_MS, wake.signal);
      }
      return null;
    } finally {
      cancel();
    }
  }

  private async replace(next: readonly RemoteWriteTarget[]): Promise<void> {
    const before = this.targets;
    const after = new Map<string, RemoteWriteTarget>();
    for (const target of next) {
      const { id, url } = target.config;
      const existing = before.get(id);
      if (existing && existing.config.url !== url) this.metrics.targetRemoved(existing.config);
      existing?.replaceWith(target);
      after.set(id, existing ?? target);
      this.metrics.targetAdded(target.config);
    }
    this.targets = after;
    for (const [id, target] of before) {
      if (after.has(id)) continue;
      this.metrics.targetRemoved(target.config);
      void target.close();
    }
    await this.queue.keepOnly([...after.keys()]);
  }
}
