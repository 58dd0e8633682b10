import { type Clock, sleep } from '@tocsin/common/time/clock';
import type { HttpClientOptions } from '@tocsin/http/client/http-client.client';
import type { Labels } from '@tocsin/labels/label-set';
import type { RemoteWriteConfig } from '@tocsin/prometheus-config/remote-write-config';
import { RemoteWriteClient } from '@tocsin/remote-write/remote-write.client';
import { writeInParts } from '@tocsin/remote-write/write-in-parts';
import { encodeLabels, writeRequest } from '@tocsin/remote-write/write-request';
import type { SeriesSample } from '../recording/series-writer';

/** How long to retry a failed request, ms. */
const RETRY_LIMIT_MS = 60_000;
const RETRY_MS = 1_000;

/** Samples that the remote write target did not accept. */
export interface RejectedSamples {
  readonly count: number;
  /** The first reason. */
  readonly reason: string;
}

/** Writes samples of the past to a remote write target. A request contains samples with many timestamps, which the
 *  evaluator's queue does not support. */
export class HistoryWriter {
  private readonly client: RemoteWriteClient;
  private readonly clock: Clock;
  private readonly encoded = new WeakMap<Labels, Uint8Array | null>();

  constructor(
    private readonly config: RemoteWriteConfig,
    private readonly externalLabels: Labels,
    http: HttpClientOptions,
  ) {
    this.client = new RemoteWriteClient(config, http, () => undefined);
    this.clock = http.clock;
  }

  /** Writes samples. Those of a series must be sorted by time. Returns rejected ones; null if there are none. */
  async write(samples: readonly SeriesSample[], signal: AbortSignal): Promise<RejectedSamples | null> {
    const parts = samples.flatMap(({ labels, value, atMs }) => {
      const encoded = this.encode(labels);
      return encoded === null ? [] : [writeRequest([{ labels: encoded, value }], atMs)];
    });
    let count = 0;
    let reason = '';
    const { maxSamplesPerSend } = this.config.queue;
    for (let from = 0; from < parts.length && !signal.aborted; from += maxSamplesPerSend) {
      const request = parts.slice(from, from + maxSamplesPerSend);
      const rejected = await writeInParts(request, (part) => this.writePart(part, signal));
      for (const one of rejected ?? []) {
        count += one.samples.length;
        reason ||= one.reason;
      }
    }
    return count === 0 ? null : { count, reason };
  }

  close(): Promise<void> {
    return this.client.close();
  }

  private encode(labels: Labels): Uint8Array | null {
    let encoded = this.encoded.get(labels);
    if (encoded === undefined) {
      const sent = this.config.relabel({ ...this.externalLabels, ...labels });
      this.encoded.set(labels, (encoded = sent && encodeLabels(sent)));
    }
    return encoded;
  }

  private async writePart(part: readonly Uint8Array[], signal: AbortSignal) {
    const untilMs = this.clock.nowMs() + RETRY_LIMIT_MS;
    for (;;) {
      const outcome = await this.client.write(part, signal);
      if (outcome.kind !== 'failed') return outcome;
      if (signal.aborted) return null;
      if (this.clock.nowMs() >= untilMs) return { kind: 'rejected', reason: outcome.reason } as const;
      await sleep(this.clock, outcome.retryAfterMs ?? RETRY_MS, signal);
    }
  }
}
