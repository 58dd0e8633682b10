import { type Log, nullLog } from '@tocsin/common/log/log';
import { machineClock } from '@tocsin/common/time/clock';
import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeKubernetesApi, FORBIDDEN } from './fake-kubernetes-api';
import type { KubernetesOptions } from './kubernetes-options';
import { KubernetesRulesClient } from './kubernetes-rules.client';

let api: FakeKubernetesApi;
let service: KubernetesRulesClient;
let errors: unknown[];

beforeEach(async () => {
  api = await FakeKubernetesApi.start();
  errors = [];
});

afterEach(async () => {
  await service.stop();
  await api.stop();
});

async function start(
  options: Partial<KubernetesOptions> = {},
  limitMs = 60_000,
  stopping?: AbortSignal,
): Promise<string | null> {
  const log: Log = { ...nullLog, error: (_, fields) => void errors.push(fields?.['err']) };
  const defaults = { url: api.url, http: DEFAULT_HTTP_CONFIG, ruleSelector: '', namespaces: [], namespaceSelector: '' };
  const http = { userAgent: 'Tocsin/0', clock: machineClock, environment: {} };
  service = new KubernetesRulesClient({ ...defaults, ...options }, http, log, { pauseMs: 1, collectMs: 1 });
  return service.start(limitMs, stopping);
}

/** `NAME: SPEC` of each resource. */
const rules = (): string[] =>
  (service.current() ?? []).map(
    ({ name, text }) => `${name.replace('PrometheusRule ', '')}: ${String(JSON.parse(text))}`,
  );

const untilRules = (expected: string[]) => expect.poll(() => rules()).toEqual(expected);
const untilWatching = (count = 1) => expect.poll(() => api.watching).toBe(count);
const lists = (): number => api.requests.filter((url) => !url.includes('watch=1')).length;

describe('KubernetesRulesClient', () => {
  it('lists all parts, then follows changes', async () => {
    api.pageSize = 2;
    for (const name of ['c', 'a', 'b']) api.apply('n', name, 1);
    await start();
    expect(rules()).toEqual(['n/a: 1', 'n/b: 1', 'n/c: 1']);
    api.apply('n', 'a', 2);
    api.apply('m', 'a', 1);
    api.delete('n', 'b');
    await untilRules(['m/a: 1', 'n/a: 2', 'n/c: 1']);
    expect(lists()).toBe(2);
  });

  it('ends its start if the process has to stop', async () => {
    api.failure = 503;
    const stopping = new AbortController();
    const started = start({}, 3_600_000, stopping.signal);
    await expect.poll(() => errors).toContain('status 503: the server is unavailable');
    stopping.abort();
    expect(await started).toContain('503');
  });

  it('calls back after changes, also for those between the start and the call', async () => {
    await start();
    await untilWatching();
    rules();
    api.apply('n', 'a', 1);
    await expect.poll(() => service['hasChanged']).toBe(true);
    const seen: string[][] = [];
    service.follow(() => void seen.push(rules()));
    await expect.poll(() => seen).toEqual([['n/a: 1']]);
    api.apply('n', 'a', 2);
    await expect.poll(() => seen).toEqual([['n/a: 1'], ['n/a: 2']]);
  });

  it.each([
    ['ends a watch', true],
    ['breaks the connection', false],
  ])('continues where it was after the server %s', async (_, gracefully) => {
    api.apply('n', 'a', 1);
    await start();
    await untilWatching();
    api.apply('n', 'b', 1);
    await untilRules(['n/a: 1', 'n/b: 1']);
    api.endWatches(gracefully);
    api.apply('n', 'c', 1);
    await untilRules(['n/a: 1', 'n/b: 1', 'n/c: 1']);
    expect(lists()).toBe(1);
  });

  it('continues from a bookmark', async () => {
    await start();
    await untilWatching();
    api.sendBookmarks();
    api.forget();
    api.apply('n', 'a', 1);
    await untilRules(['n/a: 1']);
    api.endWatches(true);
    await expect.poll(() => api.requests.at(-1)).toContain('resourceVersion=102');
    expect(lists()).toBe(1);
  });

  it('lists again if the server has forgotten the changes', async () => {
    api.apply('n', 'a', 1);
    api.apply('n', 'b', 1);
    await start();
    await untilWatching();
    api.endWatches(true);
    api.delete('n', 'a');
    api.forget();
    await untilRules(['n/b: 1']);
    expect(lists()).toBe(2);
  });

  it('lists again after an error 410 in a watch', async () => {
    await start();
    await untilWatching();
    api.sendError(410, 'too old resource version');
    await expect.poll(() => lists()).toBe(2);
    expect(errors).toEqual([]);
  });

  it('lists from the beginning if the next part has expired', async () => {
    api.pageSize = 1;
    api.apply('n', 'a', 1);
    api.apply('n', 'b', 1);
    const answer = api['list'].bind(api);
    const list = vi.spyOn(api as unknown as { list: typeof answer }, 'list').mockImplementationOnce((...args) => {
      answer(...args);
      api.delete('n', 'a');
      api.apply('n', 'c', 1);
      api.forget();
    });
    await start();
    expect(rules()).toEqual(['n/b: 1', 'n/c: 1']);
    expect(list).toHaveBeenCalledTimes(4);
  });

  it('keeps the last rules while the API is unavailable, and says so once', async () => {
    api.apply('n', 'a', 1);
    await start();
    await untilWatching();
    api.failure = 503;
    api.endWatches(false);
    await expect.poll(() => api.requests.length).toBeGreaterThan(5);
    expect([rules(), service.isCurrent]).toEqual([['n/a: 1'], false]);
    expect(errors.filter((error) => error === 'status 503: the server is unavailable')).toHaveLength(1);
    api.failure = null;
    await expect.poll(() => service.isCurrent).toBe(true);
  });

  it('lists again after a downtime, because etcd may have been restored', async () => {
    api.apply('n', 'a', 1);
    await start();
    await untilWatching();
    api.failure = 503;
    api.endWatches(false);
    await expect.poll(() => errors).toContain('status 503: the server is unavailable');
    api.restoreEmptySnapshot();
    api.failure = null;
    await untilRules([]);
  });

  it.each([
    [403, `status 403: ${FORBIDDEN}`],
    [404, 'the cluster has no such resources: install their definition, or prometheus-operator'],
  ])('says why there is no list in time: %i', async (status, reason) => {
    api.failure = status;
    expect(await start({}, 100)).toBe(reason);
    expect([service.current(), service.isCurrent]).toEqual([null, false]);
  });

  it('selects resources by their labels and namespaces', async () => {
    api.apply('n', 'a', 1, { release: 'main' });
    api.apply('n', 'b', 1);
    api.apply('m', 'a', 1, { release: 'main' });
    await start({ ruleSelector: 'release=main', namespaces: ['n', 'l'] });
    expect(rules()).toEqual(['n/a: 1']);
  });

  it('selects namespaces by their labels, even when these change', async () => {
    api.applyNamespace('n', { team: 'a' });
    api.applyNamespace('m', {});
    api.apply('n', 'a', 1);
    api.apply('m', 'a', 1);
    await start({ namespaceSelector: 'team=a' });
    expect(rules()).toEqual(['n/a: 1']);
    await untilWatching(2);
    api.applyNamespace('l', { team: 'a' });
    api.apply('l', 'a', 1);
    await untilRules(['l/a: 1', 'n/a: 1']);
  });
});
