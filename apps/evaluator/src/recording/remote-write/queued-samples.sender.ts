import { setMaxListeners } from 'node:events';
import { addCount } from '@tocsin/common/collections';
import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import type { RemoteWriteTarget } from '@tocsin/remote-write/remote-write-target.client';
import type { RemoteWriteMetrics } from '@tocsin/remote-write/remote-write.metrics';
import { type DueQueue, LEASE_MS, type PartitionCapacity, POISON_INTERVAL_MS } from '@tocsin/state/due-queue/due-queue';
import { DueRunner, type LeasedClaim } from '@tocsin/state/due-queue/due-runner';
import type { Rejection, SampleQueue } from './sample-queue';
import { decodeRecord, splitRecord, type SampleRecord } from './sample-record';

/** How long `stop` waits before it cancels running requests, in ms. The samples of those requests stay queued. */
const CANCEL_AFTER_MS = 5_000;

/**
 * Sends queued samples to remote write targets. A rule group's samples with the same timestamp are sent together, and
 * later samples wait until the target has accepted or rejected the earlier ones.
 */
export class QueuedSamplesSender {
  private readonly runner: DueRunner;
  private readonly stopping = new AbortController();
  private cancelling = new AbortController();
  private readonly load = new Map<string, number>();

  constructor(
    private readonly queue: SampleQueue,
    private readonly due: DueQueue,
    /** Returns the targets that this evaluator may send to right now, by ID. */
    private readonly targets: () => ReadonlyMap<string, RemoteWriteTarget>,
    private readonly metrics: RemoteWriteMetrics,
    private readonly clock: Clock,
    log: Log,
  ) {
    // Turn off Node's listener limit, because each request adds a listener and any number of groups may be sending.
    setMaxListeners(0, this.stopping.signal, this.cancelling.signal);
    this.runner = new DueRunner({
      queue: due,
      clock,
      leaseMs: LEASE_MS,
      partitions: () => this.partitions(),
      maxDelayMs: () => POISON_INTERVAL_MS,
      handle: (claims) => this.sendAll(claims),
      mayClaim: () => true,
      onPoison: () => undefined,
      log,
    });
  }

  start(): void {
    this.runner.start();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    const cancelling = this.clock.setTimer(CANCEL_AFTER_MS, () => this.cancelling.abort());
    await this.runner.stop();
    cancelling.cancel();
  }

  /** Cancels the running requests. Their samples stay queued for whichever evaluator claims them next. */
  cancelRequests(): void {
    this.cancelling.abort();
    this.cancelling = new AbortController();
    setMaxListeners(0, this.cancelling.signal);
  }

  private partitions(): PartitionCapacity[] {
    return Array.from(this.targets(), ([partition, { maxConcurrentGroups }]) => ({
      partition,
      max: maxConcurrentGroups - (this.load.get(partition) ?? 0),
    }));
  }

  private async sendAll(claims: readonly LeasedClaim[]): Promise<void> {
    const results = await Promise.allSettled(claims.map((claim) => this.sendGroup(claim)));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  private async sendGroup(claim: LeasedClaim): Promise<void> {
    const { partition } = claim;
    addCount(this.load, partition);
    try {
      const isDone = await this.sendQueued(claim);
      const nowMs = this.clock.nowMs();
      await this.due.complete([{ claim, unchanged: isDone ? null : nowMs, changed: nowMs }]);
    } finally {
      addCount(this.load, partition, -1);
      this.runner.wake();
    }
  }

  /** Sends one rule group's queued samples to one target. Returns false if it stops before all are sent. */
  private async sendQueued(claim: LeasedClaim): Promise<boolean> {
    const { partition, id: groupId } = claim;
    while (!this.stopping.signal.aborted && claim.isHeld()) {
      const target = this.targets().get(partition);
      if (!target) return false;
      const records = await this.queue.oldest(partition, groupId, target.maxConcurrentSamples);
      if (records.length === 0) return true;
      const read = records.map(({ position, text }) => ({ ...decodeRecord(text), position }));
      // Only one timestamp at a time: see `RemoteWriteTarget.write`.
      const later = read.findIndex(({ atMs }) => atMs !== read[0]!.atMs);
      const together = later === -1 ? read : read.slice(0, later);
      const rejections = await this.write(target, together, claim);
      if (rejections === null) return false;
      const through = together.at(-1)?.position ?? 0;
      await this.queue.removeSent({ remote: partition, groupId, through, rejections });
    }
    return false;
  }

  private async write(target: RemoteWriteTarget, records: readonly SampleRecord[], claim: LeasedClaim) {
    const rejected = await target.write(records.flatMap(splitRecord), {
      maySend: () => claim.isHeld() && this.targets().has(claim.partition),
      stopping: this.stopping.signal,
      cancelling: this.cancelling.signal,
    });
    if (rejected === null) return null;
    const rejections = new Map<string, Rejection>();
    for (const { samples, reason } of rejected) {
      this.metrics.rejected(target.config, samples.length);
      for (const { ruleId } of samples) if (!rejections.has(ruleId)) rejections.set(ruleId, { ruleId, reason });
    }
    return [...rejections.values()];
  }
}
