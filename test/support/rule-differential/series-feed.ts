import { compress } from '@tocsin/common/snappy/snappy';
import { type SeriesSample } from '@tocsin/evaluator/recording/series-writer';
import { encodeLabels, encodeWriteRequest } from '@tocsin/remote-write/write-request';
import { type Random } from '../random';
import { sleep } from '../wait-for';

/** Interval between samples, ms. */
const TICK_MS = 500;
/** Samples are written this long before their time, so that no evaluation happens before them, ms. */
const LEAD_MS = 10_000;

/** A series whose value changes from time to time. It can also end, with (`gone`) or without (`silent`) a stale
 *  marker. */
interface Target {
  readonly labels: Record<string, string>;
  state: number | 'gone' | 'silent';
  total: number;
  untilMs: number;
}

/** Writes the same changing series to several stores by remote write. */
export class SeriesFeed {
  private readonly targets: Target[];
  private isStopped = false;
  private running: Promise<void> = Promise.resolve();

  constructor(
    private readonly urls: readonly string[],
    private readonly random: Random,
  ) {
    this.targets = ['a', 'a', 'a', 'b', 'b', 'c'].map((job, at) => {
      return { labels: { job, instance: String(at) }, state: 10 * at, total: 0, untilMs: 0 };
    });
  }

  /** The first samples, too, are written before their time: a concurrent evaluation sees them in no store. */
  async start(): Promise<void> {
    let atMs = Math.floor((Date.now() + LEAD_MS) / TICK_MS) * TICK_MS;
    const feedUntil = async (endMs: number): Promise<void> => {
      for (; atMs <= endMs; atMs += TICK_MS) await this.write(this.samplesAt(atMs));
    };
    await feedUntil(Date.now() + LEAD_MS);
    const run = async (): Promise<void> => {
      while (!this.isStopped) {
        await feedUntil(Date.now() + LEAD_MS);
        await sleep(TICK_MS / 2);
      }
    };
    this.running = run();
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.running;
  }

  private samplesAt(atMs: number): SeriesSample[] {
    const samples: SeriesSample[] = ['a', 'b'].map((job) => {
      return { labels: { __name__: 'limit', job }, value: 120, atMs };
    });
    for (const target of this.targets) {
      const before = target.state;
      if (atMs >= target.untilMs) this.change(target, atMs);
      if (target.state === 'silent') continue;
      const isOver = target.state === 'gone';
      if (isOver && typeof before !== 'number') continue;
      if (typeof target.state === 'number') target.total += target.state;
      const { labels, state, total } = target;
      samples.push({ labels: { __name__: 'load', ...labels }, value: state === 'gone' ? 'stale' : state, atMs });
      samples.push({ labels: { __name__: 'load_total', ...labels }, value: isOver ? 'stale' : total, atMs });
    }
    return samples;
  }

  private change(target: Target, atMs: number): void {
    const { random } = this;
    target.untilMs = atMs + random.pick([500, 1_000, 2_000, 4_000, 8_000, 15_000]);
    const isAway = random.integer(1, 4) === 1;
    // A series without a stale marker still exists for the look-back of five minutes.
    if (isAway) target.state = random.integer(1, 4) === 1 ? 'silent' : 'gone';
    else target.state = random.integer(0, 100);
  }

  private async write(samples: readonly SeriesSample[]): Promise<void> {
    const encoded = samples.map(({ labels, value }) => ({ labels: encodeLabels(labels), value }));
    const body = compress(encodeWriteRequest(encoded, samples[0]?.atMs ?? 0));
    const headers = { 'content-encoding': 'snappy', 'content-type': 'application/x-protobuf' };
    await Promise.all(
      this.urls.map(async (url) => {
        const response = await fetch(`${url}/api/v1/write`, { method: 'POST', headers, body: Buffer.from(body) });
        if (!response.ok) throw new Error(`feeding ${url}: ${response.status} ${await response.text()}`);
      }),
    );
  }
}
