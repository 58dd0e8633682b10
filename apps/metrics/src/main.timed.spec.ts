import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { nullLog } from '@tocsin/common/log/log';
import { type WireField, wireFile, wireMessage } from '@tocsin/common/protobuf/testing/wire-bytes';
import { compress } from '@tocsin/common/snappy/snappy';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { type Clock, machineClock } from '@tocsin/common/time/clock';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { RemoteStore } from '@tocsin/remote-write/testing/remote-store';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { side } from './formats/testing/native-histograms';
import { METRICS_START_FAILED, type RunningMetrics, startMetrics } from './main';
import { defaultOptions } from './testing/default-options';
import type { MetricsOptions } from './thread/metrics-options';

let metrics: RunningMetrics | null = null;
afterEach(async () => {
  await metrics?.stop();
  metrics = null;
});

async function start(
  options: Partial<MetricsOptions> = {},
  clock: Clock = machineClock,
  stopping?: AbortSignal,
): Promise<RunningMetrics> {
  return (metrics = await startMetrics({ ...defaultOptions(), ...options }, clock, nullLog, stopping));
}

const never = new AbortController().signal;
const request = (path: string, search = '') => ({ method: 'GET', path, search, headers: {}, body: new Uint8Array() });
const textOf = ({ body }: { body: string | Uint8Array }) => Buffer.from(body).toString();

describe('startMetrics', () => {
  it('stores the series of rules, which the next rule finds', async () => {
    const { write, queryAll } = await start();
    const atMs = Date.now();
    const samples = [
      { labels: { __name__: 'a', host: 'x' }, value: 2, atMs },
      { labels: { __name__: 'a', host: 'y' }, value: 'stale', atMs },
    ] as const;
    expect(await write(samples)).toEqual({ kind: 'done', value: new Map() });
    expect(await queryAll(['a * 2', 'a{', 'topk(NaN, a)'], atMs, never)).toMatchObject({
      kind: 'done',
      value: [
        { result: { ok: true, value: { type: 'vector', labels: [{ host: 'x' }], values: Float64Array.of(4) } } },
        { result: { ok: false, reason: 'invalid' } },
        { result: { ok: false, error: 'Parameter value is NaN' } },
      ],
    });
  });

  it('keeps series over a restart', async () => {
    const directory = testDirectory();
    const first = await start({ directory });
    await first.write([{ labels: { __name__: 'a' }, value: 7, atMs: Date.now() }]);
    await first.stop();
    const { queryAll } = await start({ directory });
    const found = { ok: true, value: { values: Float64Array.of(7) } };
    expect(await queryAll(['a'], Date.now(), never)).toMatchObject({ value: [{ result: found }] });
  });

  it('reports rules on a native histogram that it got in any way, even after a restart', async () => {
    const delimited = {
      'content-type': 'application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited',
    };
    const metric: WireField = [4, [[7, [[1, 3], ...side(12, [1, 3])]]]]; // prettier-ignore
    const toFamily = (name: string) => Buffer.from(wireFile([[[1, name], [3, 4], metric]])); // prettier-ignore
    const target = await HttpPeer.start((_, response) => response.writeHead(200, delimited).end(toFamily('scraped')));
    onTestFinished(() => target.stop());
    const [directory, configFile] = [testDirectory(), join(testDirectory(), 'prometheus.yml')];
    const job = `job_name: a, scrape_interval: 200ms, static_configs: [{targets: ['127.0.0.1:${target.port}']}]`;
    writeFileSync(configFile, `scrape_configs: [{${job}}]`);
    const first = await start({ directory, configFile });
    const post = (path: string, headers: Record<string, string>, body: Uint8Array) =>
      first.handle({ ...request(path), method: 'POST', headers, body: new Uint8Array(body) }, never);
    const write = (proto: string, fields: WireField[]) =>
      post('/api/v1/write', { 'content-type': `application/x-protobuf;proto=${proto}` }, compress(wireMessage(fields)));
    const histogram: WireField[] = [[1, 3], ...side(11, [1, 3]), [15, Date.now()]];
    await post('/metrics/job/a', delimited, toFamily('pushed'));
    const seriesV1: WireField = [1, [[1, [[1, '__name__'], [2, 'v1']]], [4, histogram]]]; // prettier-ignore
    await write('prometheus.WriteRequest', [seriesV1]);
    const seriesV2: WireField = [5, [[1, Uint8Array.of(1, 2)], [3, histogram]]]; // prettier-ignore
    await write('io.prometheus.write.v2.Request', [[4, ''], [4, '__name__'], [4, 'v2'], seriesV2]); // prettier-ignore
    const names = ['scraped', 'pushed', 'v1', 'v2'];
    const remedies = (name: string) =>
      expect.stringMatching(`${name}_bucket.*less accurate.*Prometheus as the datasource`);
    const reported = { value: names.map((name) => ({ result: { ruleError: remedies(name) } })) };
    await expect.poll(() => first.queryAll(names, Date.now(), never)).toMatchObject(reported);
    await first.stop();
    const { queryAll } = await start({ directory });
    expect(await queryAll(names, Date.now(), never)).toMatchObject(reported);
  });

  it('does not start if another process uses the directory', async () => {
    const directory = testDirectory();
    const first = await start({ directory });
    await expect(start({ directory })).rejects.toMatchObject({
      code: METRICS_START_FAILED,
      message: expect.stringContaining('in use'),
    });
    metrics = first;
  });

  it('says which limit rejects a series', async () => {
    const { write } = await start({ maxSeries: 1 });
    const samples = ['a', 'b'].map((name) => ({ labels: { __name__: name }, value: 1, atMs: Date.now() }));
    const refused = new Map([[1, expect.stringContaining('--metrics.max-series')]]);
    expect(await write(samples)).toEqual({ kind: 'done', value: refused });
  });

  it('evaluates a query, and returns 404 to unknown paths', async () => {
    const { handle } = await start();
    const answer = await handle(request('/api/v1/query', 'query=vector(1)&time=5'), never);
    expect([answer.status, JSON.parse(textOf(answer))]).toMatchObject([
      200,
      { data: { result: [{ value: [5, '1'] }] } },
    ]);
    expect(await handle(request('/nothing'), never)).toMatchObject({ status: 404 });
  });

  it('stores what clients push and write', async () => {
    const { handle, queryAll } = await start();
    const body = Buffer.from('queue_length 7\n');
    const push = { ...request('/metrics/job/shop'), method: 'POST', body };
    expect(await handle(push, never)).toMatchObject({ status: 200 });
    const found = {
      ok: true,
      value: { labels: [{ __name__: 'queue_length', job: 'shop' }], values: Float64Array.of(7) },
    };
    expect(await queryAll(['queue_length'], Date.now(), never)).toMatchObject({ value: [{ result: found }] });
    expect(await handle({ ...push, path: '/api/v1/write' }, never)).toMatchObject({ status: 400 });
  });

  it('scrapes targets, and shows them', async () => {
    const target = await HttpPeer.start((_, response) => {
      response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4' }).end('temperature 21\n');
    });
    onTestFinished(() => target.stop());
    const configFile = join(testDirectory(), 'prometheus.yml');
    const jobs = [
      { job_name: 'room', scrape_interval: '1s', static_configs: [{ targets: [new URL(target.origin()).host] }] },
    ];
    writeFileSync(configFile, JSON.stringify({ scrape_configs: jobs }));
    const startMs = Date.now();
    const { handle, queryAll } = await start({ configFile });
    expect(await queryAll(['temperature'], startMs, never)).toMatchObject({ value: [{ isPartial: true }] });
    const result = { value: { labels: [{ job: 'room' }], values: Float64Array.of(21) } };
    await expect
      .poll(() => queryAll(['temperature'], Date.now(), never))
      .toMatchObject({ value: [{ result, isPartial: false }] });
    const page = JSON.parse(textOf(await handle(request('/api/v1/targets'), never))) as unknown;
    expect(page).toMatchObject({ data: { activeTargets: [{ scrapePool: 'room', health: 'up' }] } });
  });

  it('scrapes servers of this process without a request, also after a reload and a crash', async () => {
    const configFile = join(testDirectory(), 'prometheus.yml');
    writeFileSync(configFile, 'global: {scrape_interval: 1s}');
    const posted = vi.spyOn(Worker.prototype, 'postMessage');
    const { handle, queryAll, reload, scrapeSelf } = await start({ configFile, scrapesSelf: true });
    let temperature = 20;
    expect(await queryAll(['temperature'], Date.now(), never)).toMatchObject({ value: [{ isPartial: true }] });
    // No one listens there.
    await scrapeSelf([{ url: 'https://127.0.0.1:443/alerts', metrics: async () => `temperature ${++temperature}\n` }]);
    const isScraped = async (): Promise<void> => {
      const before = temperature;
      const found = async (): Promise<boolean> => {
        const answer = await queryAll(
          [`temperature{job="tocsin", instance="127.0.0.1"} > ${before}`],
          Date.now(),
          never,
        );
        return answer.kind === 'done' && JSON.stringify(answer.value).includes('"temperature"');
      };
      await expect.poll(found).toBe(true);
    };
    await isScraped();
    const page = JSON.parse(textOf(await handle(request('/api/v1/targets'), never))) as unknown;
    const target = { scrapeUrl: 'https://127.0.0.1/alerts/metrics', health: 'up', lastError: '' };
    expect(page).toMatchObject({ data: { activeTargets: [target] } });
    expect(await reload('global: {scrape_interval: 1s, scrape_timeout: 900ms}')).toBeNull();
    await isScraped();
    await (posted.mock.contexts[0] as Worker).terminate();
    posted.mockRestore();
    await isScraped();
  });

  it('forwards samples, and types and descriptions of their metrics', async () => {
    const remote = await RemoteStore.start();
    onTestFinished(() => remote.stop());
    const configFile = join(testDirectory(), 'prometheus.yml');
    const target = { url: remote.url, metadata_config: { send_interval: '1s' } };
    writeFileSync(configFile, JSON.stringify({ remote_write: [target] }));
    const { handle } = await start({ configFile });
    const body = Buffer.from('# TYPE queue_length gauge\n# HELP queue_length Orders that wait.\nqueue_length 7\n');
    await handle({ ...request('/metrics/job/shop'), method: 'POST', body }, never);
    const samples = () => remote.values({ __name__: 'queue_length', job: 'shop' });
    await expect.poll(samples).toContain(7);
    const description = { name: 'queue_length', type: 2, help: 'Orders that wait.', unit: '' };
    const descriptions = () => remote.requests.flatMap(({ metadata }) => metadata);
    await expect.poll(descriptions).toContainEqual(description);
  });

  it('uses a new configuration, and keeps the old one if it is invalid', async () => {
    const configFile = join(testDirectory(), 'prometheus.yml');
    writeFileSync(configFile, 'global: {external_labels: {dc: eu}}');
    const { handle, reload, write } = await start({ configFile });
    await write([{ labels: { __name__: 'a' }, value: 1, atMs: Date.now() }]);
    const page = async () => textOf(await handle(request('/federate', 'match[]=a'), never));
    expect(await page()).toContain('a{dc="eu",instance=""} 1');
    expect(await reload('global: {external_labels: {dc: us}}')).toBeNull();
    expect(await page()).toContain('a{dc="us",instance=""} 1');
    expect(await reload('global: 7')).toContain('prometheus.yml');
    const unusable = 'remote_write: [{url: "http://x", tls_config: {ca_file: none.pem}}]';
    await expect(reload(`global: {external_labels: {dc: as}}\n${unusable}`)).rejects.toThrow('none.pem');
    expect(await page()).toContain('a{dc="us",instance=""} 1');
  });

  it('uses a configuration that came while its thread was starting again', async () => {
    const configFile = join(testDirectory(), 'prometheus.yml');
    writeFileSync(configFile, 'global: {external_labels: {dc: eu}}');
    const clock = new FakeClock();
    const posted = vi.spyOn(Worker.prototype, 'postMessage');
    onTestFinished(() => posted.mockRestore());
    const { handle, reload, write } = await start({ configFile }, clock);
    await write([{ labels: { __name__: 'a' }, value: 1, atMs: Date.now() }]);
    await (posted.mock.contexts[0] as Worker).terminate();
    await clock.advance(1_000);
    expect(await handle(request('/federate', 'match[]=a'), never)).toMatchObject({ status: 503 });
    expect(await reload('global: {external_labels: {dc: us}}')).toBeNull();
    await expect
      .poll(async () => textOf(await handle(request('/federate', 'match[]=a'), never)))
      .toContain('a{dc="us",instance=""} 1');
  });

  it('starts again with the configuration in use, not with a file that has become invalid', async () => {
    const configFile = join(testDirectory(), 'prometheus.yml');
    writeFileSync(configFile, 'global: {external_labels: {dc: eu}}');
    const clock = new FakeClock();
    const posted = vi.spyOn(Worker.prototype, 'postMessage');
    onTestFinished(() => posted.mockRestore());
    const { handle } = await start({ configFile }, clock);
    writeFileSync(configFile, 'global: 7');
    await (posted.mock.contexts[0] as Worker).terminate();
    await clock.advance(1_000);
    await expect.poll(async () => (await handle(request('/api/v1/query', 'query=1'), never)).status).toBe(200);
  });

  it('ends its start if it has to stop', async () => {
    const stopping = new AbortController();
    const starting = start({}, machineClock, stopping.signal);
    // By then its thread exists, and cannot have responded yet.
    await new Promise<void>((resolve) => process.nextTick(resolve));
    stopping.abort();
    await expect(starting).rejects.toMatchObject({ code: METRICS_START_FAILED });
    await expect(start({}, machineClock, stopping.signal)).rejects.toMatchObject({ code: METRICS_START_FAILED });
  });

  it('does not start with an invalid configuration', async () => {
    await expect(start({ configFile: '/no/such/file.yml' })).rejects.toThrow('/no/such/file.yml');
  });

  it('has metrics, even when it has stopped', async () => {
    const running = await start();
    expect(await running.metrics()).toContain('tocsin_metrics_thread_crashes_total 0');
    await running.stop();
    expect(await running.metrics()).toContain('tocsin_metrics_thread_crashes_total 0');
  });
});
