import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { wireFile } from '@tocsin/common/protobuf/testing/wire-bytes';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { machineClock } from '@tocsin/common/time/clock';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import type * as Zlib from 'node:zlib';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { side } from '../formats/testing/native-histograms';
import { ScrapeClient, type ScrapeResponse } from './scrape.client';
import { buildTargets } from './target-labels';
import { scrapeConfig } from './testing/scrape-configs';

const TEXT = 'text/plain; version=0.0.4; charset=utf-8';

// Only this function: a spy on the whole module would stay in the classes that other files use.
vi.mock('node:zlib', async (original) => {
  const zlib = await original<typeof Zlib>();
  return { ...zlib, gunzipSync: vi.fn(zlib.gunzipSync) };
});

let peer: HttpPeer;

beforeEach(async () => {
  peer = await HttpPeer.start();
});
afterEach(() => peer.stop());

async function scrape(settings = '', clock = machineClock): Promise<ScrapeResponse> {
  const config = scrapeConfig(`static_configs: [{targets: ['127.0.0.1:${peer.port}']}], ${settings}`);
  const [discovery] = config.discoveries;
  const [target] = buildTargets(discovery?.kind === 'static' ? discovery.groups : [], config).active;
  const client = new ScrapeClient(config, { clock, userAgent: 'Tocsin/1', environment: {} });
  try {
    return await client.scrape(target!, new AbortController().signal);
  } finally {
    void client.close();
  }
}

function answer(body: string | Buffer, headers: Record<string, string> = { 'content-type': TEXT }, status = 200): void {
  peer.answer = (_, response) => response.writeHead(status, headers).end(body);
}

const OPENMETRICS_2 = 'application/openmetrics-text; version=2.0.0; charset=utf-8';

const textOf = (page: ScrapeResponse) =>
  page.ok ? [page.format, Buffer.from(page.bytes).toString()] : page.error.reason;

describe('ScrapeClient', () => {
  it('sends the credentials, and what Prometheus says about formats and timeout', async () => {
    answer('a 1\n');
    await scrape('scrape_timeout: 2500ms, basic_auth: {username: me, password: secret}');
    expect(peer.requests).toMatchObject([
      {
        method: 'GET',
        target: '/metrics',
        headers: {
          accept:
            'application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.7,' +
            'application/openmetrics-text;version=0.0.1;q=0.6,' +
            'text/plain;version=1.0.0;escaping=allow-utf-8;q=0.5,text/plain;version=0.0.4;q=0.4,*/*;q=0.3',
          'accept-encoding': 'gzip',
          authorization: `Basic ${btoa('me:secret')}`,
          'user-agent': 'Tocsin/1',
          'x-prometheus-scrape-timeout-seconds': '2.5',
        },
      },
    ]);
  });

  it('asks for the wanted formats without compression', async () => {
    answer('a 1\n');
    await scrape('enable_compression: false, scrape_protocols: [PrometheusText0.0.4]');
    expect(peer.requests[0]?.headers).toMatchObject({
      accept: 'text/plain;version=0.0.4;q=0.7,*/*;q=0.6',
      'accept-encoding': 'identity',
    });
  });

  it.each([
    [TEXT, '', ['text', 'a 1\n']],
    ['Application/OpenMetrics-Text; version=1.0.0', '', ['openmetrics', 'a 1\n']],
    [
      'text/html',
      '',
      'unsupported Content-Type "text/html": check metrics_path, or set fallback_scrape_protocol if the response contains metrics',
    ],
    [
      '',
      '',
      'response without Content-Type: check metrics_path, or set fallback_scrape_protocol if the response contains metrics',
    ],
    ['text/html', 'fallback_scrape_protocol: PrometheusText0.0.4', ['text', 'a 1\n']],
    [OPENMETRICS_2, 'fallback_scrape_protocol: PrometheusText0.0.4', ['text', 'a 1\n']],
    [
      OPENMETRICS_2,
      'fallback_scrape_protocol: OpenMetricsText2.0.0',
      `unsupported Content-Type "${OPENMETRICS_2}": check metrics_path, or set fallback_scrape_protocol if the response contains metrics`,
    ],
    ['', 'fallback_scrape_protocol: OpenMetricsText1.0.0', ['openmetrics', 'a 1\n']],
  ])('reads the Content-Type %j with %j', async (type, settings, expected) => {
    answer('a 1\n', type === '' ? {} : { 'content-type': type });
    expect(textOf(await scrape(settings))).toEqual(expected);
  });

  it('asks for protobuf if native histograms are wanted, and converts them', async () => {
    const page = wireFile([[[1, 'h'], [3, 4], [4, [[7, [[1, 3], ...side(12, [1, 3])]]]]]]); // prettier-ignore
    answer(Buffer.from(page), { 'content-type': 'application/vnd.google.protobuf; encoding=delimited' });
    expect(textOf(await scrape('scrape_native_histograms: true'))[1]).toContain('{le="1"} 0\nh_bucket{le="2"} 3\n');
    expect(peer.requests[0]?.headers['accept']).toMatch(/^application\/vnd\.google\.protobuf;.*text\/plain/);
  });

  it('accepts an empty response of any type', async () => {
    answer('', { 'content-type': 'text/html' });
    expect(textOf(await scrape())).toEqual(['text', '']);
  });

  it('unpacks compressed responses of any length', async () => {
    const page = 'a 1\n'.repeat(1_000_000);
    answer(gzipSync(page), { 'content-type': TEXT, 'content-encoding': 'gzip' });
    const scraped = await scrape();
    expect(scraped.ok && Buffer.from(scraped.bytes).toString() === page).toBe(true);
  });

  it('decompresses a large response in another thread', async () => {
    const packed = gzipSync(Buffer.alloc(100 * 1024 * 1024, 'a 1\n'));
    const unpackedAtOnce = vi.mocked(gunzipSync).mock.calls.length;
    answer(packed, { 'content-type': TEXT, 'content-encoding': 'gzip' });
    expect((await scrape()).ok).toBe(true);
    expect(vi.mocked(gunzipSync).mock.calls).toHaveLength(unpackedAtOnce);
  });

  it('reports corrupt compressed responses', async () => {
    answer(gzipSync('a 1\n').subarray(0, 20), { 'content-type': TEXT, 'content-encoding': 'gzip' });
    expect(textOf(await scrape())).toBe('invalid gzip data: unexpected end of file');
  });

  it.each([
    ['plain', (text: string) => Buffer.from(text), {}],
    ['compressed', gzipSync, { 'content-encoding': 'gzip' }],
  ])('rejects responses over the limit: %s', async (_, encoded, headers) => {
    answer(encoded('a'.repeat(1_023)), { 'content-type': TEXT, ...headers });
    expect((await scrape('body_size_limit: 1KB')).ok).toBe(true);
    answer(encoded('a'.repeat(1_024)), { 'content-type': TEXT, ...headers });
    expect(await scrape('body_size_limit: 1KB')).toEqual({
      ok: false,
      error: { reason: 'body size limit exceeded', limit: 'body size' },
    });
  });

  it.each([
    [404, 'server returned HTTP status 404 Not Found'],
    [204, 'server returned HTTP status 204 No Content'],
  ])('fails for status %i', async (status, reason) => {
    answer('', {}, status);
    expect(textOf(await scrape())).toBe(reason);
  });

  it('names the address that rejected the credentials after a redirect', async () => {
    peer.answer = ({ target }, response) => {
      if (target === '/metrics') response.writeHead(302, { location: `${peer.origin('localhost')}/other` }).end();
      else response.writeHead(401).end();
    };
    const reason = `server returned HTTP status 401 Unauthorized (redirected to ${peer.origin('localhost')}/other)`;
    expect(textOf(await scrape())).toBe(reason);
  });

  it('connects to a Unix socket instead of the address', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'scrape-'));
    const server = createServer(({ url }, response) =>
      response.writeHead(200, { 'content-type': TEXT }).end(`${url} 1`),
    );
    await new Promise<void>((resolve) => server.listen(join(directory, 'app.sock'), resolve));
    const over = (name: string) =>
      scrape(`relabel_configs: [{target_label: __unix_socket__, replacement: ${join(directory, name)}}]`);
    try {
      expect(textOf(await over('app.sock'))).toEqual(['text', '/metrics 1']);
      expect(textOf(await over('other.sock'))).toBe(`no such socket: ${join(directory, 'other.sock')}`);
      expect(peer.requests).toEqual([]);
    } finally {
      server.close();
      await rm(directory, { recursive: true });
    }
  });

  it('fails after the timeout', async () => {
    const clock = new FakeClock();
    peer.answer = () => void clock.advance(10_000);
    expect(textOf(await scrape('', clock))).toBe('timed out after 10 s');
  });

  it('fails if its own files cannot be read', async () => {
    expect(textOf(await scrape('tls_config: {ca_file: /does/not/exist}'))).toMatch('/does/not/exist');
  });
});
