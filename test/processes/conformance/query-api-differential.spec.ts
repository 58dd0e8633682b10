import { type Labels, formatLabelSet } from '@tocsin/labels/label-set';
import { TestedApi } from '@tocsin/metrics/querying/testing/tested-api';
import { MemorySeries } from '@tocsin/promql-engine/memory-series';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CLUSTER_QUERIES } from '../../support/cluster-queries';
import { clusterSeries, END_MS } from '../../support/cluster-series';
import { Prometheus } from '../../support/prometheus';
import { randomFrom } from '../../support/random';
import { Started } from '../../support/started';
import { writeSeries } from '../../support/write-series';

const started = new Started();
const source = new MemorySeries();
let api: TestedApi;
let prometheus: Prometheus;

beforeAll(async () => {
  const series = clusterSeries(source, randomFrom(42));
  // The evaluation interval of the Prometheus that the test starts.
  api = new TestedApi(source, END_MS, { options: { subqueryStepMs: 1000 } });
  prometheus = await started.add(Prometheus.start({ flags: ['--web.enable-remote-write-receiver'] }));
  await writeSeries(prometheus.url, series);
});
afterAll(() => started.stopAll());

interface ApiResponse {
  readonly status: string;
  readonly errorType?: string;
  readonly error?: string;
  readonly data?: unknown;
}

interface Compared extends ApiResponse {
  readonly code: number;
}

/** Sends the same request to both. `method`: GET, or POST with a form. */
async function both(
  path: string,
  parameters: string,
  method = 'GET',
): Promise<readonly [ours: Compared, theirs: Compared]> {
  const url = `${prometheus.url}/api/v1/${path}`;
  const form = { 'Content-Type': 'application/x-www-form-urlencoded' };
  const [ours, theirs] = await Promise.all([
    method === 'GET' ? api.get(`/api/v1/${path}?${parameters}`) : api.post(`/api/v1/${path}`, parameters),
    method === 'GET' ? fetch(`${url}?${parameters}`) : fetch(url, { method, headers: form, body: parameters }),
  ]);
  const expected = (await theirs.json()) as ApiResponse;
  return [
    { code: ours.status, ...(JSON.parse(ours.text) as ApiResponse) },
    { code: theirs.status, ...expected },
  ];
}

interface Series {
  readonly metric: Labels;
  readonly value?: readonly [number, string];
  readonly values?: readonly (readonly [number, string])[];
}

/** Values by series and time. */
function valuesOf({ data }: Compared): ReadonlyMap<string, number> {
  const { result } = data as { result: readonly Series[] };
  const read = (text: string): number => Number(text.replace('Inf', 'Infinity'));
  return new Map(
    result.flatMap(({ metric, value, values = [] }) =>
      (value === undefined ? values : [value]).map(
        ([at, text]) => [`${formatLabelSet(metric)} @${at}`, read(text)] as const,
      ),
    ),
  );
}

function differences(ours: Compared, theirs: Compared): string[] {
  const [our, their] = [valuesOf(ours), valuesOf(theirs)];
  return [...new Set([...our.keys(), ...their.keys()])].flatMap((key) => {
    const [a = Infinity, b = -Infinity] = [our.get(key), their.get(key)];
    // The last digits differ: Prometheus 2 adds in another way.
    const isSame = Object.is(a, b) || Math.abs(a - b) <= 1e-9 * Math.max(Math.abs(a), Math.abs(b));
    return isSame ? [] : [`${key}: ${our.get(key)} instead of ${their.get(key)}`];
  });
}

const seconds = (ms: number) => ms / 1000;
const AT = `time=${seconds(END_MS - 60_000)}`;
const RANGE = `start=${seconds(END_MS - 1_800_000)}&end=${seconds(END_MS)}&step=60`;

describe('queries of the node exporter and Kubernetes mixins', () => {
  it.each(CLUSTER_QUERIES)('%s: same results as in Prometheus', async (query) => {
    const written = `query=${encodeURIComponent(query)}`;
    const [ours, theirs] = await both('query', `${written}&${AT}`, 'POST');
    expect([ours.code, theirs.code, differences(ours, theirs).slice(0, 5)]).toEqual([200, 200, []]);
    const [ourRange, theirRange] = await both('query_range', `${written}&${RANGE}`);
    expect(differences(ourRange, theirRange).slice(0, 5)).toEqual([]);
    expect(valuesOf(theirRange).size).toBeGreaterThan(0);
  });
});

const MATCH = 'match[]=kube_pod_info&match[]={__name__=~"node_memory.*"}';

describe('requests without values', () => {
  it.each([
    ['labels', ''],
    ['labels', MATCH],
    ['label/job/values', ''],
    ['label/__name__/values', MATCH],
    ['label/pod/values', 'match[]={namespace="shop"}'],
    ['label/missing/values', ''],
    ['series', MATCH],
    ['series', 'match[]=missing'],
    ['series', `match[]=kube_pod_info{node="n1"}&start=${seconds(END_MS - 600_000)}&end=${seconds(END_MS)}`],
    ['metadata', ''],
    ['query_exemplars', 'query=up'],
    ['format_query', 'query=sum(up)by(job)-a{a="b"}'],
    ['format_query', `query=${encodeURIComponent(CLUSTER_QUERIES[6]!)}`],
    ['format_query', `query=${encodeURIComponent(CLUSTER_QUERIES[10]!)}`],
    ['query', `query=1%2B1&${AT}`],
    ['query', `query="text"&${AT}`],
  ])('%s?%s: same data as in Prometheus', async (path, parameters) => {
    const [ours, theirs] = await both(path, parameters);
    const sorted = (data: unknown): unknown =>
      Array.isArray(data) ? data.map((one: unknown) => JSON.stringify(sortedKeys(one))).sort() : data;
    expect([ours.code, sorted(ours.data)]).toEqual([theirs.code, sorted(theirs.data)]);
  });
});

function sortedKeys(value: unknown): unknown {
  return typeof value === 'object' && value !== null ? Object.entries(value).sort() : value;
}

/** Which of several duplicates are named differs, and Prometheus 3 writes one text in another case. */
function comparable({ error = '', ...response }: Compared): object {
  return { ...response, error: error.replace(/\[\{.*\}\]/, '[…]').replace('Invalid time', 'invalid time') };
}

/** Where Prometheus 3 has another text than Debian's Prometheus 2, `query-api.spec.ts` has the request. */
describe('wrong requests', () => {
  it.each([
    ['query', 'query=up{'],
    ['query', 'query=sum(up'],
    ['query', 'query=foo(up)'],
    ['query', 'query=up&time=yesterday'],
    ['query', 'query=up&timeout=soon'],
    ['query', `query=kube_pod_info%2Bon(cluster)kube_pod_info&${AT}`],
    ['query', `query=label_replace(kube_pod_info,"a b","","","(")&${AT}`],
    ['query_range', 'query=up'],
    ['query_range', 'query=up&start=1&end=2'],
    ['query_range', 'query=up&start=1&end=2&step=0'],
    ['query_range', 'query=up&start=1&end=2&step=-1'],
    ['query_range', 'query=up&start=1&end=2&step=x'],
    ['query_range', 'query=up&start=2&end=1&step=1'],
    ['query_range', 'query=up&start=0&end=11001&step=1'],
    ['series', ''],
    ['series', 'match[]={}'],
    ['series', 'match[]={a=""}'],
    ['series', 'match[]=up{'],
    ['labels', 'match[]={}'],
    ['labels', 'start=x'],
    ['label/a/values', 'end=x'],
    ['metadata', 'limit=x'],
    ['format_query', 'query=1%2B'],
    ['query_exemplars', 'query=up&start=2&end=1'],
  ])('%s?%s: same status and error as in Prometheus', async (path, parameters) => {
    const [ours, theirs] = await both(path, parameters);
    expect(theirs.status).toBe('error');
    expect(comparable(ours)).toEqual(comparable(theirs));
  });
});
