import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Log, nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import type { RemoteWriteLimits } from '@tocsin/prometheus-config/remote-write-config';
import { createRemoteWriteConfig } from '@tocsin/prometheus-config/remote-write.schema';
import { RemoteWriteMetrics } from '@tocsin/remote-write/remote-write.metrics';
import { RemoteStore } from '@tocsin/remote-write/testing/remote-store';
import { SampleBatch } from '@tocsin/series-store/series-sink';
import { openSeriesStore, type SeriesStore } from '@tocsin/series-store/series.store';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { ForwardingService, LOG_POSITION } from './forwarding.service';

const STALE_BITS = '7ff0000000000002';

let clock: FakeClock;
let remote: RemoteStore;
let directory: string;
let state: MemoryStore;
let errors: string[];
const log: Log = { ...nullLog, error: (message) => void errors.push(message), child: () => log };

beforeEach(async () => {
  clock = new FakeClock();
  remote = await RemoteStore.start();
  onTestFinished(() => remote.stop());
  directory = testDirectory();
  state = new MemoryStore();
  errors = [];
});

/** Opens store and forwarding, as a start of the process does. `queue`: null: without a target. */
async function start(externalLabels = {}, queue: Partial<RemoteWriteLimits> | null = {}) {
  const registry = new MetricsRegistry(false);
  const store = await openSeriesStore({
    directory,
    windowMs: 86_400_000,
    limits: {},
    clock,
    log,
    metrics: registry,
  });
  const positions = state.table('forwarding', LOG_POSITION);
  const http = { userAgent: 'test', clock, environment: {} };
  const forwarding = new ForwardingService(store, positions, http, new RemoteWriteMetrics(registry), log);
  const target = createRemoteWriteConfig(remote.url);
  const targets = queue === null ? [] : [{ ...target, queue: { ...target.queue, ...queue } }];
  await forwarding.apply(targets, externalLabels);
  const stop = async (): Promise<void> => {
    await forwarding.stop();
    await store.close();
  };
  onTestFinished(stop);
  return { store, forwarding, registry, stop };
}

/** Stores a value of each series. */
function append(
  store: SeriesStore,
  values: Readonly<Record<string, number | 'stale'>>,
  timeMs: number = clock.nowMs(),
): void {
  const batch = new SampleBatch();
  for (const [name, value] of Object.entries(values)) {
    const series = store.getOrCreateSeries({ __name__: name })!;
    if (value === 'stale') batch.addStale(series, timeMs);
    else batch.add(series, timeMs, value);
  }
  expect(store.append(batch)).toMatchObject({ ok: true });
}

/** Requests need real time, pauses simulated time. */
async function forwarded(name: string, values: readonly number[]): Promise<void> {
  await expect
    .poll(async () => {
      await clock.advance(1_000);
      return remote.values({ __name__: name });
    })
    .toEqual(values);
}

describe('forwarding', () => {
  it('sends everything that is stored, in order, and continues after a restart where it was', async () => {
    const first = await start();
    for (const value of [1, 2, 3]) {
      append(first.store, { a: value, b: -value });
      await clock.advance(5_000);
    }
    await forwarded('a', [1, 2, 3]);
    await forwarded('b', [-1, -2, -3]);
    await first.stop();
    const before = remote.requests.length;

    const second = await start();
    append(second.store, { a: 4 });
    await forwarded('a', [1, 2, 3, 4]);
    expect(remote.requests.slice(before).flatMap(({ series }) => series)).toHaveLength(1);
    expect(remote.problems).toEqual([]);
  });

  it('keeps samples while the target is unavailable, also over a restart', async () => {
    const first = await start();
    append(first.store, { a: 1 });
    await forwarded('a', [1]);
    remote.interfere = () => ({ status: 503 });
    append(first.store, { a: 2 });
    await expect
      .poll(async () => {
        await clock.advance(1_000);
        return remote.requests.length;
      })
      .toBeGreaterThan(2);
    await first.stop();

    const { store } = await start();
    await clock.advance(1_000);
    append(store, { a: 3 });
    remote.interfere = () => null;
    await forwarded('a', [1, 2, 3]);
  });

  it('loses nothing in a restart if the target became unavailable just when a log was full', async () => {
    const first = await start();
    append(first.store, { a: 1 });
    await forwarded('a', [1]);
    remote.interfere = () => ({ status: 503 });
    await clock.advance(10 * 60_000);
    append(first.store, { a: 2 });
    // It is 19 minutes newer than the first sample, so it begins the next log. When it is read, the one before is not sent yet.
    append(first.store, { a: 3 }, clock.nowMs() + 9 * 60_000);
    await expect
      .poll(async () => {
        await clock.advance(30_000);
        return existsSync(join(directory, '00000001.chunks'));
      })
      .toBe(true);
    await first.stop();

    remote.interfere = () => null;
    await start();
    await forwarded('a', [1, 2, 3]);
  });

  it('says in metrics how far an unavailable target is behind, also one that was never available', async () => {
    const seconds = async (registry: MetricsRegistry) => {
      const lines = (await registry.metrics()).matchAll(/_queue_highest_(\w*)timestamp_seconds\{.*\} (.*)$/gm);
      return Object.fromEntries(Array.from(lines, ([, kind, value]) => [kind || 'to send', Number(value)]));
    };
    remote.interfere = () => ({ status: 503 });
    const { store, forwarding, registry } = await start();
    append(store, { a: 1 });
    await expect.poll(() => clock.advance(1_000).then(() => remote.requests.length)).toBeGreaterThan(0);
    await clock.advance(600_000);
    append(store, { a: 2 });
    const newest = clock.nowMs() / 1_000;
    forwarding.observe();
    expect(await seconds(registry)).toEqual({ 'to send': newest, sent_: 0 });
    remote.interfere = () => null;
    await forwarded('a', [1, 2]);
    expect(await seconds(registry)).toEqual({ 'to send': newest, sent_: newest });
  });

  it('sends everything to a target that was first available after restarts', async () => {
    remote.interfere = () => ({ status: 503 });
    for (const value of [1, 2]) {
      const { store, stop } = await start();
      append(store, { a: value });
      await clock.advance(5_000);
      await stop();
    }
    remote.interfere = () => null;
    const { store } = await start();
    append(store, { a: 3 });
    await forwarded('a', [1, 2, 3]);
  });

  it('sends as many requests at the same time as max_shards allows', async () => {
    const { store } = await start({}, { maxSamplesPerSend: 1, maxShards: 6 });
    let answer = (): void => {};
    const answered = new Promise<null>((resolve) => (answer = () => resolve(null)));
    let waiting = 0;
    remote.interfere = () => {
      waiting++;
      return answered;
    };
    const names = Array.from({ length: 20 }, (_, at) => `series_${at}`);
    append(store, Object.fromEntries(names.map((name) => [name, 1])));
    await expect.poll(() => clock.advance(1_000).then(() => waiting)).toBe(6);
    answer();
    for (const name of names) await forwarded(name, [1]);
    expect(waiting).toBe(20);
  });

  it('drops only the samples that the target rejects', async () => {
    const { store } = await start();
    remote.interfere = (series) =>
      series.some(({ labels }) => labels['__name__'] === 'bad') ? { status: 400, body: 'bad' } : null;
    append(store, { a: 1, bad: 1, b: 1 });
    await forwarded('a', [1]);
    await forwarded('b', [1]);
    await clock.advance(1_000);
    append(store, { a: 2 });
    await forwarded('a', [1, 2]);
    expect(remote.values({ __name__: 'bad' })).toEqual([]);
  });

  it('adds external labels, also changed ones, and keeps stale markers', async () => {
    const { store, forwarding } = await start({ region: 'eu' });
    append(store, { a: 1 });
    await expect
      .poll(async () => {
        await clock.advance(1_000);
        return remote.values({ __name__: 'a', region: 'eu' });
      })
      .toEqual([1]);
    await forwarding.apply([createRemoteWriteConfig(remote.url)], { region: 'us' });
    append(store, { a: 'stale' });
    await expect
      .poll(async () => {
        await clock.advance(1_000);
        return remote.series.get('{__name__="a", region="us"}')?.map(({ bits }) => bits);
      })
      .toEqual([STALE_BITS]);
  });

  it('sends only new samples to a target that was removed during a restart and added again', async () => {
    const first = await start();
    append(first.store, { a: 1 });
    await forwarded('a', [1]);
    await first.forwarding.stop();
    append(first.store, { a: 2 });
    await first.stop();

    const { store, forwarding } = await start({}, null);
    await clock.advance(1_000);
    append(store, { a: 3 });
    await forwarding.apply([createRemoteWriteConfig(remote.url)], {});
    await clock.advance(1_000);
    append(store, { a: 4 });
    await forwarded('a', [1, 4]);
  });

  it('tries again later if the disk fails to read', async () => {
    const { store } = await start();
    append(store, { a: 1 });
    const file = join(directory, '00000001.log');
    renameSync(file, `${file}.away`);
    await expect
      .poll(async () => {
        await clock.advance(1_000);
        return errors;
      })
      .toEqual(['Samples to forward cannot be read, will retry']);
    renameSync(`${file}.away`, file);
    await forwarded('a', [1]);
  });

  it('continues after a log that cannot be read', async () => {
    const first = await start();
    append(first.store, { a: 1 });
    await forwarded('a', [1]);
    await first.stop();
    const file = join(directory, '00000001.log');
    rmSync(file);
    // Reading it is an error.
    mkdirSync(file);

    const { store } = await start();
    append(store, { a: 2 });
    await forwarded('a', [1, 2]);
    expect(errors).toEqual([
      'A data file cannot be read, its samples are missing',
      'Samples were not forwarded: removed or unreadable',
    ]);
  });

  it('drops only samples that are older than sample_age_limit', async () => {
    const { store, registry } = await start({}, { sampleAgeLimitMs: 300_000 });
    const batch = new SampleBatch();
    batch.add(store.getOrCreateSeries({ __name__: 'late' })!, clock.nowMs() - 600_000, 1);
    batch.add(store.getOrCreateSeries({ __name__: 'a' })!, clock.nowMs(), 2);
    expect(store.append(batch)).toMatchObject({ ok: true });
    const sentMs = clock.nowMs();
    await forwarded('a', [2]);
    expect(remote.values({ __name__: 'late' })).toEqual([]);
    const page = await registry.metrics();
    expect(page).toMatch(/samples_dropped_total{.*reason="too_old".*} 1\n/);
    expect(page).toMatch(new RegExp(`queue_highest_sent_timestamp_seconds{.*} ${sentMs / 1_000}\\n`));
  });

  it('ends when a target is removed from the configuration', async () => {
    const { store, forwarding, registry } = await start();
    append(store, { a: 1 });
    await forwarded('a', [1]);
    expect(await registry.metrics()).toContain(remote.url);
    await forwarding.apply([], {});
    expect(await registry.metrics()).not.toContain(remote.url);
    expect([...state.textTable('forwarding').entries()]).toEqual([]);
    append(store, { b: 1 });
    await clock.advance(10_000);
    expect(remote.values({ __name__: 'b' })).toEqual([]);
  });
});
