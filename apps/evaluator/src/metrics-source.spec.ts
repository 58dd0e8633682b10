import { writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { nullLog } from '@tocsin/common/log/log';
import { freePort } from '@tocsin/common/testing/free-port';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { machineClock } from '@tocsin/common/time/clock';
import type { ApiRequest } from '@tocsin/http/server/api-handler';
import type { MetricsStore } from '@tocsin/promql-engine/metrics-store';
import { type Backend, openBackend } from '@tocsin/state/instance/backend';
import { hashSync } from 'bcryptjs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { EvaluatorOptions } from './app/evaluator-options';
import { type RunningEvaluator, startEvaluator } from './main';
import { DEFAULT_OPTIONS } from './testing/default-options';

let folder: string;
let backend: Backend;
let evaluator: RunningEvaluator | null;
/** Requests to the built-in metrics store. */
let seen: string[];
/** Configurations that it got after its start. */
let reloads: string[];

beforeEach(async () => {
  folder = testDirectory();
  [evaluator, seen, reloads] = [null, [], []];
  const storagePath = join(folder, 'data');
  backend = await openBackend({ redisUrl: null, redisPrefix: '', storagePath, clock: machineClock, log: nullLog });
});

afterEach(async () => {
  await evaluator?.stop();
  await backend.close();
});

async function start(options: Partial<EvaluatorOptions>, configText = ''): Promise<void> {
  const metricsStore: MetricsStore = {
    completeSinceMs: 0,
    retentionMs: Infinity,
    lookbackMs: 300_000,
    lateMs: 0,
    scrapeFailures: async () => [],
    summarizeTargets: async () => null,
    configText,
    queryAll: async (expressions) => ({ kind: 'done', value: expressions.map(() => null) }),
    write: async () => ({ kind: 'done', value: new Map() }),
    handle: async ({ method, path }: ApiRequest) => {
      seen.push(`${method} ${path}`);
      return { status: 200, headers: {}, body: '' };
    },
    reload: async (text) => {
      reloads.push(text);
      return text.includes('bad') ? 'refused' : null;
    },
    metrics: async () => '',
  };
  evaluator = await startEvaluator({ ...DEFAULT_OPTIONS, backend, metricsStore, ...options });
}

describe('an evaluator with a built-in metrics store', () => {
  const written = (text: string): string => {
    const configFile = join(folder, 'prometheus.yml');
    writeFileSync(configFile, text);
    return configFile;
  };

  it('passes its configuration file on if that has changed since the built-in metrics store read it', async () => {
    const configFile = written('global: {external_labels: {dc: us}}');
    await start({ configFile }, 'global: {external_labels: {dc: eu}}');
    expect(reloads).toEqual(['global: {external_labels: {dc: us}}']);
  });

  it('does not reload it otherwise', async () => {
    await start({ configFile: written('global: {}') }, 'global: {}');
    expect(reloads).toEqual([]);
  });

  it('does not start if the built-in metrics store cannot use the changed file', async () => {
    await expect(start({ configFile: written('global: {external_labels: {dc: bad}}') })).rejects.toThrow('refused');
  });
});

describe('--metrics.listen-address', () => {
  async function startWithPort(options: Partial<EvaluatorOptions> = {}): Promise<string> {
    const address = { host: '127.0.0.1', port: await freePort() };
    await start({ listenForPushes: [address], ...options });
    return `http://${address.host}:${address.port}`;
  }

  it('accepts metrics, and serves nothing about rules and series', async () => {
    const url = await startWithPort();
    const statusOf = async (request: string): Promise<number> => {
      const [method = '', path = ''] = request.split(' ');
      return (await fetch(url + path, { method })).status;
    };
    const inputs = ['POST /metrics/job/shop', 'PUT /metrics/job/shop', 'POST /api/v1/write', 'GET /api/v1/metrics'];
    inputs.push('HEAD /-/healthy', 'HEAD /-/ready');
    expect(await Promise.all(inputs.map(statusOf))).toEqual(inputs.map(() => 200));
    expect([...seen].sort()).toEqual([...inputs].sort());
    seen = [];
    const others = [
      ...['query?query=up', 'query_range', 'series', 'labels', 'label/job/values', 'metadata', 'targets', 'rules'],
      ...['alerts', 'alertmanagers', 'status/config', 'status/flags', 'status/tsdb'],
    ].map((path) => `GET /api/v1/${path}`);
    others.push('GET /federate', 'GET /graph', 'POST /api/v1/query', 'POST /-/reload');
    expect(await Promise.all(others.map(statusOf))).toEqual(others.map(() => 404));
    expect(seen).toEqual([]);
  });

  it('needs the password of --web.config.file', async () => {
    const webConfigFile = join(folder, 'web.yml');
    writeFileSync(webConfigFile, `basic_auth_users: {jobs: '${hashSync('secret', 4)}'}`);
    const url = await startWithPort({ webConfigFile });
    const push = async (headers: Record<string, string>): Promise<number> =>
      (await fetch(`${url}/metrics/job/shop`, { method: 'POST', headers })).status;
    expect(await push({})).toBe(401);
    expect(seen).toEqual([]);
    expect(await push({ authorization: 'Bearer secret' })).toBe(200);
    expect((await fetch(`${url}/api/v1/metrics`)).status).toBe(401);
    expect((await fetch(`${url}/-/ready`)).status).toBe(200);
  });

  it('rejects pages at foreign names (DNS rebinding) without any flag, but no program', async () => {
    const url = await startWithPort();
    const push = (host: string, isHtml: boolean) =>
      new Promise((resolve) => {
        const headers = { host, ...(isHtml && { origin: `http://${host}` }) };
        request(`${url}/metrics/job/shop`, { method: 'POST', headers }, (answer) =>
          resolve(answer.resume().statusCode),
        ).end();
      });
    const statuses = [push('evil.test:9091', true), push('tocsin:9091', true), push('tocsin.monitoring:9091', false)];
    expect(await Promise.all(statuses)).toEqual([403, 200, 200]);
  });
});
