import { nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { type Clock, machineClock } from '@tocsin/common/time/clock';
import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';
import type { Labels } from '@tocsin/labels/label-set';
import { DEFAULT_REMOTE_WRITE_LIMITS, type RemoteWriteConfig } from '@tocsin/prometheus-config/remote-write-config';
import { RemoteWriteTarget } from '@tocsin/remote-write/remote-write-target.client';
import { RemoteWriteMetrics } from '@tocsin/remote-write/remote-write.metrics';
import { RemoteStore } from '@tocsin/remote-write/testing/remote-store';
import { encodeLabels, encodeWriteRequest } from '@tocsin/remote-write/write-request';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { ReplicaHealthService } from '../../cluster/replica-health.service';
import { memoryStore } from '../../testing/memory-store';
import type { SeriesSample } from '../series-writer';
import { seriesWriterContract } from '../series-writer.contract';
import { DiskSampleQueue } from './disk-sample-queue';
import { RemoteWriteService } from './remote-write.service';
import { SAMPLES_QUEUE } from './sample-queue';

const never = new AbortController().signal;
const startMs = Date.UTC(2026, 0, 1);
/** Timers run, but the time stands still, so that no lease expires and no write is overdue on a slow machine. */
const clock: Clock = { nowMs: () => startMs, setTimer: (delayMs, run) => machineClock.setTimer(delayMs, run) };
const http = { userAgent: 'Tocsin/0', clock, environment: {} };

let store: RemoteStore;
let disk: ReturnType<typeof memoryStore>;
const opened: RemoteWriteService[] = [];

beforeEach(async () => {
  store = await RemoteStore.start();
  disk = memoryStore();
});

afterEach(async () => {
  await Promise.all(opened.splice(0).map((one) => one.stop()));
  await store.stop();
});

function remote(more: Partial<RemoteWriteConfig> = {}): RemoteWriteConfig {
  return {
    id: 'id',
    name: 'name',
    url: store.url,
    timeoutMs: 120_000,
    headers: {},
    relabel: (labels) => labels,
    queue: { ...DEFAULT_REMOTE_WRITE_LIMITS, minBackoffMs: 1, maxBackoffMs: 5 },
    metadata: null,
    http: DEFAULT_HTTP_CONFIG,
    ...more,
  };
}

async function open(configs: readonly RemoteWriteConfig[] = [remote()], externalLabels: Labels = {}) {
  const samplesDue = new DiskDueQueue({ queue: SAMPLES_QUEUE, store: new MemoryStore(), clock });
  const samples = new DiskSampleQueue({ store: disk, due: samplesDue, clock });
  const registry = new MetricsRegistry(false);
  const health = { isCovered: () => false, onCovered: vi.fn<ReplicaHealthService['onCovered']>() };
  const cover = () => {
    health.isCovered = () => true;
    for (const [listener] of health.onCovered.mock.calls) listener();
  };
  const series = new RemoteWriteService(
    { samples, samplesDue },
    http,
    registry,
    nullLog,
    health as unknown as ReplicaHealthService,
  );
  opened.push(series);
  await series.writer.prepare(configs, externalLabels).use();
  series.start();
  const write = (samples: readonly SeriesSample[], mode: 'queued' | 'written' = 'queued', groupId = 'g') =>
    series.writer.write({ groupId, rules: [{ ruleId: 'r', samples }] }, mode, never);
  const metric = async (name: string) => {
    await registry.metrics();
    const { values = [] } = (await registry.getMetricsAsJSON()).find((one) => one.name === name) ?? {};
    return values.reduce((sum, { value }) => sum + value, 0);
  };
  return { writer: series.writer, stop: () => series.stop(), write, metric, samplesDue, cover };
}

const sample = (name: string, second: number, value: SeriesSample['value'] = second): SeriesSample => {
  return { labels: { __name__: name }, value, atMs: startMs + second * 1_000 };
};
const seconds = (count: number) => Array.from({ length: count }, (_, second) => second);

seriesWriterContract('RemoteSeriesWriter', async () => ({
  writer: (await open()).writer,
  values: (name) => store.values({ __name__: name }),
  reject: (body) => void (store.interfere = () => ({ status: 400, body })),
  tearDown: async () => {},
}));

describe('RemoteSeriesWriter', () => {
  it('stops retrying, and leaves the samples to the others, once another evaluator covers for this one', async () => {
    store.interfere = () => ({ status: 502, body: 'no route to host' });
    const { write, samplesDue, cover } = await open();
    expect(await write([sample('a', 1)], 'written')).toMatchObject({ kind: 'delayed' });
    cover();
    await expect.poll(() => samplesDue.claimMembers('id', ['g'], 1_000)).toMatchObject([{ kind: 'claimed' }]);
  });

  it('sends headers, external labels and stale markers like Prometheus', async () => {
    const { write } = await open(undefined, { cluster: 'a', job: 'external' });
    const labels = { __name__: 'up', job: 'own' };
    expect(await write([{ labels, value: 'stale', atMs: startMs }], 'written')).toEqual({ kind: 'accepted' });
    const [request] = store.requests;
    expect(request?.headers).toMatchObject({
      'content-type': 'application/x-protobuf',
      'content-encoding': 'snappy',
      'x-prometheus-remote-write-version': '0.1.0',
      'user-agent': 'Tocsin/0',
    });
    expect(request?.series).toEqual([
      {
        labels: { __name__: 'up', job: 'own', cluster: 'a' },
        samples: [{ atMs: startMs, value: NaN, bits: '7ff0000000000002' }],
      },
    ]);
  });

  it('loses nothing and keeps the order while requests fail', async () => {
    let requests = 0;
    const faults = [{ status: 500 }, { status: 503 }, { status: 429, headers: { 'retry-after': '0' } }, null];
    store.interfere = () => faults[requests++ % faults.length] ?? null;
    const { write, metric } = await open();
    for (const second of seconds(30)) {
      for (const groupId of ['g', 'h']) {
        await write([sample(`a_${groupId}`, second), sample(`b_${groupId}`, second)], 'queued', groupId);
      }
    }
    for (const name of ['a_g', 'a_h', 'b_g', 'b_h']) {
      await expect.poll(() => store.values({ __name__: name })).toEqual(seconds(30));
    }
    await expect.poll(() => metric('prometheus_remote_storage_samples_total')).toBe(120);
    expect(await metric('prometheus_remote_storage_samples_failed_total')).toBe(0);
    expect(await metric('prometheus_remote_storage_samples_retried_total')).toBeGreaterThan(0);
  });

  it('repeats a request that was accepted but failed', async () => {
    let isLost = false;
    store.interfere = async () => {
      isLost = !isLost;
      return isLost ? null : { status: 502 };
    };
    const { write } = await open();
    for (const second of seconds(10)) await write([sample('a', second)]);
    await expect.poll(() => store.values({ __name__: 'a' })).toEqual(seconds(10));
  });

  it('sends queued samples after a restart', async () => {
    store.interfere = () => ({ status: 500 });
    const before = await open();
    for (const second of seconds(5)) await before.write([sample('a', second)]);
    await before.stop();
    opened.length = 0;
    store.interfere = () => null;
    const after = await open();
    await after.write([sample('a', 5)]);
    await expect.poll(() => store.values({ __name__: 'a' })).toEqual(seconds(6));
  });

  it('loses only rejected series of a request, and reports them for their rule', async () => {
    const { write, writer, metric } = await open();
    await write([sample('bad', 5)], 'written');
    const names = ['a', 'b', 'c', 'd', 'e'];
    expect(await write([...names, 'bad'].map((name) => sample(name, 1)))).toEqual({ kind: 'accepted' });
    for (const name of names) await expect.poll(() => store.values({ __name__: name })).toEqual([1]);
    await expect
      .poll(() => writer.takeRejection('g', 'r'))
      .toMatch(/^remote write to http:\/\/127.0.0.1:\d+\/api\/v1\/write: status 400: out of order sample$/);
    expect(writer.takeRejection('g', 'r')).toBeNull();
    expect(await metric('prometheus_remote_storage_samples_failed_total')).toBe(1);
    expect(await write([sample('bad', 2)], 'written')).toMatchObject({ kind: 'failed' });
  });

  it('returns the failure of the target in mode "written"', async () => {
    store.interfere = () => ({ status: 500, body: 'no disk' });
    const { write } = await open();
    expect(await write([sample('a', 0)], 'written')).toMatchObject({
      kind: 'delayed',
      reasons: new Map([['r', expect.stringMatching(/no disk/)]]),
    });
  });

  it('hides the values of headers that the target repeats in its failure', async () => {
    store.interfere = () => ({ status: 500, body: 'tenant 1 must not use s3cret-value' });
    const { write } = await open([remote({ headers: { 'x-tenant': '1', 'x-anything': 's3cret-value' } })]);
    expect(await write([sample('a', 0)], 'written')).toMatchObject({
      reasons: new Map([['r', expect.stringMatching(/tenant 1 must not use <\w+>/)]]),
    });
  });

  it('writes to several targets with their own relabelling, even if one fails', async () => {
    const other = await RemoteStore.start();
    const relabel = ({ secret, ...labels }: Labels): Labels | null => (secret === undefined ? labels : null);
    store.interfere = () => ({ status: 500 });
    const { write, metric } = await open([remote(), remote({ id: 'other', name: 'other', url: other.url, relabel })]);
    await write([sample('a', 0), { ...sample('b', 0), labels: { __name__: 'b', secret: 'x' } }]);
    await expect.poll(() => other.values({ __name__: 'a' })).toEqual([0]);
    expect(other.series.size).toBe(1);
    await expect.poll(() => metric('prometheus_remote_storage_samples_pending')).toBe(2);
    expect(await metric('prometheus_remote_storage_samples_dropped_total')).toBe(1);
    await other.stop();
  });

  it('limits the samples of a request to max_samples_per_send', async () => {
    const { write } = await open([remote({ queue: { ...DEFAULT_REMOTE_WRITE_LIMITS, maxSamplesPerSend: 10 } })]);
    await write(
      seconds(95).map((at) => sample(`a${at}`, 0)),
      'written',
    );
    expect(store.series.size).toBe(95);
    expect(store.requests.map(({ series }) => series.length).sort((a, b) => b - a)).toEqual([...Array(9).fill(10), 5]);
  });

  it('sends queued samples to a changed URL', async () => {
    store.interfere = () => ({ status: 500 });
    const { write, writer } = await open();
    await write([sample('a', 0)]);
    const moved = await RemoteStore.start();
    await writer.prepare([remote({ url: moved.url })], {}).use();
    await expect.poll(() => moved.values({ __name__: 'a' })).toEqual([0]);
    await moved.stop();
  });

  it('stops sending to a removed target, so that other instances can', async () => {
    store.interfere = () => ({ status: 500 });
    const metrics = new RemoteWriteMetrics(new MetricsRegistry(false));
    const target = new RemoteWriteTarget(remote(), {}, http, metrics, nullLog);
    const bytes = encodeWriteRequest([{ labels: encodeLabels({ __name__: 'a' }), value: 1 }], startMs);
    const limits = { maySend: () => true, stopping: never, cancelling: never };
    const written = target.write([{ bytes, atMs: startMs }], limits);
    await expect.poll(() => store.requests.length).toBeGreaterThan(1);
    await target.close();
    expect(await written).toBeNull();
  });
});
