import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { describe, expect, it, onTestFinished } from 'vitest';
import { aDatasource } from '../testing/a-datasource';
import { type DatasourceResult, EMPTY_RESULT, type RuleQuery } from './datasource';
import { DatasourceServers } from './datasource-servers.client';
import { PrometheusClient } from './prometheus.client';

const signal = new AbortController().signal;
const rules = (...exprs: string[]): RuleQuery[] => exprs.map((expr) => ({ expr, isVector: expr !== '1' }));

/** `answer`: the body for a query; the default is an empty vector. Null: none. */
async function start(
  answer: (query: string, clock: FakeClock) => object | null,
  rulesPerQuery = 50,
  maxConcurrency = 100,
) {
  const queries: string[] = [];
  const clock = new FakeClock();
  const peer = await HttpPeer.start(({ body }, response) => {
    const query = new URLSearchParams(body).get('query') ?? '';
    queries.push(query);
    const result = answer(query, clock);
    if (result === null) return;
    const status = 'status' in result && result.status === 'success' ? 200 : 'error' in result ? 422 : 504;
    response.writeHead(status).end(JSON.stringify(result));
  });
  onTestFinished(() => peer.stop());
  const servers = new DatasourceServers(
    { ...aDatasource(peer.origin()), maxConcurrency },
    { userAgent: 'Tocsin/0', clock, environment: {} },
  );
  const client = new PrometheusClient(servers, rulesPerQuery);
  onTestFinished(() => client.close());
  /** How many rules each joined query has, after a joined query failed and its rules were queried one by one. */
  const evaluate = async (all: readonly RuleQuery[]): Promise<number[]> => {
    queries.length = 0;
    const results = await client.queryAll(all, 0, signal);
    const counts = queries.map((query) => query.split(' or ').length);
    for (const [at, { expr }] of all.entries()) if (results[at] === null) await client.query(expr, 0, signal);
    return counts;
  };
  return { client, queries, clock, evaluate };
}

const found = (...series: readonly object[]) => ({
  status: 'success',
  data: { resultType: 'vector', result: series.map((metric) => ({ metric, value: [0, '1'] })) },
});
const samplesOf = (result: DatasourceResult | null) =>
  result?.kind === 'vector' && result.samples.map(({ labels }) => labels);

describe('PrometheusClient.queryAll', () => {
  it('joins rules, but not those without a vector', async () => {
    const { client, queries } = await start(() => found({ __tocsin_rule__: '1', job: 'x' }));
    const results = await client.queryAll(rules('a', '1', 'b', 'c'), 0, signal);
    expect(queries).toHaveLength(1);
    expect(results.map(samplesOf)).toEqual([[], false, [{ job: 'x' }], []]);
    expect(results[1]).toBeNull();
    expect(results[0]).toBe(EMPTY_RESULT);
  });

  it('limits the number of rules and the length of a query', async () => {
    const { client, queries } = await start(() => found(), 3);
    const long = (name: string) => name.repeat(8_000);
    const results = await client.queryAll(rules('a', 'b', 'c', 'd', 'e', long('f'), long('g')), 0, signal);
    expect(queries.map((query) => query.split(' or ').length)).toEqual([3, 3]);
    expect(results.map((result) => result !== null)).toEqual([true, true, true, true, true, true, false]);
  });

  it('queries nothing together with a limit of 1', async () => {
    const { client, queries } = await start(() => found(), 1);
    expect(await client.queryAll(rules('a', 'b'), 0, signal)).toEqual([null, null]);
    expect(queries).toEqual([]);
  });

  it.each([
    ['is partial', { isPartial: true }],
    ['has a warning about a store', { warnings: ['a store is unavailable'] }],
  ])('keeps joining if the result %s, and passes that on to every rule', async (_, remarks) => {
    const { client, queries } = await start(() => ({ ...found({ __tocsin_rule__: '1' }), ...remarks }));
    const results = await client.queryAll(rules('a', 'b'), 0, signal);
    expect(results.map(samplesOf)).toEqual([[], [{}]]);
    expect(results).toMatchObject([remarks, remarks]);
    expect(queries).toHaveLength(1);
  });

  it('queries a rule separately if it causes a PromQL warning, so that no other rule gets the warning', async () => {
    const warnings = ['PromQL warning: quantile value should be between 0 and 1'];
    const { client, evaluate } = await start((query) => ({ ...found(), ...(query.includes('odd') && { warnings }) }));
    const all = rules('a', 'odd', 'c');
    expect(await evaluate(all)).toEqual([3]);
    expect(await client.queryAll(all, 0, signal)).toEqual([EMPTY_RESULT, null, EMPTY_RESULT]);
  });

  it('stops joining if the label of a rule is missing in the result', async () => {
    const { evaluate } = await start(() => found({ job: 'x' }));
    expect([await evaluate(rules('a', 'b')), await evaluate(rules('a', 'b'))]).toEqual([[2], []]);
  });

  const isJoined = (query: string) => query.includes(' or ');
  const eight = rules('a', 'b', 'c', 'd', 'e', 'f', 'g', 'h');

  it.each([
    ['rejects', { status: 'error', errorType: 'timeout', error: 'query timed out' }],
    ['has a proxy that ends', { title: 'Gateway Timeout' }],
  ])('joins half as many rules if a busy datasource %s joined queries', async (_, failure) => {
    const { evaluate } = await start((query, clock) => {
      if (query.split(' or ').length > 2) return failure;
      clock.set(clock.nowMs() + 4_000);
      return found();
    });
    expect(await evaluate(eight)).toEqual([8]);
    expect(await evaluate(eight)).toEqual([4, 4]);
    expect(await evaluate(eight)).toEqual([2, 2, 2, 2]);
  });

  it('ends a joined query after a third of the timeout', async () => {
    const { client, queries, clock } = await start((query) => (isJoined(query) ? null : found()));
    const results = client.queryAll(eight, 0, signal);
    await expect.poll(() => queries.length).toBe(1);
    await clock.advance(10_000);
    expect(await results).toEqual(eight.map(() => null));
  });

  it('queries a slow rule separately, but not one that waited for other queries', async () => {
    let isOverloaded = true;
    const { client, evaluate } = await start(
      (query, clock) => {
        if (isJoined(query)) return isOverloaded ? { status: 'error', error: 'timeout' } : found();
        clock.set(clock.nowMs() + (query === 'c' ? 6_000 : 1_000));
        return found();
      },
      50,
      1,
    );
    await client.queryAll(eight, 0, signal);
    await Promise.all(eight.map(({ expr }) => client.query(expr, 0, signal)));
    isOverloaded = false;
    expect(await evaluate(eight)).toEqual([7]);
  });

  it('fails all rules immediately if the datasource is unreachable', async () => {
    const http = { userAgent: 'Tocsin/0', clock: new FakeClock(), environment: {} };
    const client = new PrometheusClient(new DatasourceServers(aDatasource('http://127.0.0.1:1'), http), 2);
    onTestFinished(() => client.close());
    const failure = { kind: 'failed', reason: expect.stringContaining('unreachable datasource') };
    expect(await client.queryAll(rules('a', 'b', 'c', 'd', '1'), 0, signal)).toEqual(Array(5).fill(failure));
  });

  it('joins all but the rule that made a query fail', async () => {
    const failed = { status: 'error', errorType: 'execution', error: 'many-to-many matching not allowed' };
    const { client, queries } = await start((query) => (query.includes('bad') ? failed : found()));
    const all = rules('a', 'bad', 'c');
    expect(await client.queryAll(all, 0, signal)).toEqual([null, null, null]);
    for (const { expr } of all) await client.query(expr, 0, signal);
    queries.length = 0;
    expect((await client.queryAll(all, 60_000, signal)).map((result) => result !== null)).toEqual([true, false, true]);
    expect(queries).toHaveLength(1);
  });

  it('does not join a rule again that found many series', async () => {
    const many = Array.from({ length: 101 }, (_, at) => ({ __tocsin_rule__: '0', at: String(at) }));
    const { client } = await start(() => found(...many));
    const results = await client.queryAll(rules('a', 'b', 'c'), 0, signal);
    expect(results.map((result) => samplesOf(result) && samplesOf(result)).map((one) => one && one.length)).toEqual([
      101, 0, 0,
    ]);
    expect((await client.queryAll(rules('a', 'b', 'c'), 1, signal))[0]).toBeNull();
  });
});
