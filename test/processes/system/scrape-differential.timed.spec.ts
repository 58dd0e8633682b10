import { writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { machineClock } from '@tocsin/common/time/clock';
import { type Labels, formatLabelSet } from '@tocsin/labels/label-set';
import { ScrapeService } from '@tocsin/metrics/scraping/scrape.service';
import { parseScrapeConfigs } from '@tocsin/metrics/scraping/testing/scrape-configs';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import { MemorySink } from '@tocsin/series-store/testing/memory-sink';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { getPort } from '../../support/get-port';
import { Prometheus } from '../../support/prometheus';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';

/** Debian's Prometheus and Tocsin scrape the same targets, which then change. Both must know the same series, with the
 *  same labels and values. */

/** A job with its target's first and later responses. A number is a status, and null means no response.
 *
 *  When a page cannot be read to its end, Prometheus does not end the series that it has read until then. Tocsin ends all.
 *  So such pages have no series that were there before. */
interface Case {
  readonly settings?: object;
  readonly type?: string;
  readonly first: string;
  readonly then: string | number | null;
}

const OPEN_METRICS = 'application/openmetrics-text; version=1.0.0; charset=utf-8';
const CONFLICTS = 'conflict{job="x",exported_job="y",instance="z"} 1\nempty{instance="",job="",other=""} 2\nplain 3\n';
const ownTimeMs = Date.now();

const CASES: Readonly<Record<string, Case>> = {
  changes: { first: 'stays 1\ngoes{a="b"} 2\n', then: 'stays 3\ncomes 4\n' },
  conflicts: { first: CONFLICTS, then: CONFLICTS },
  'honors-labels': { settings: { honor_labels: true }, first: CONFLICTS, then: 'conflict{job="x"} 1\n' },
  'own-times': { first: `own 1 ${ownTimeMs}\nother 1\n`, then: 'other 2\n' },
  'ignored-times': { settings: { honor_timestamps: false }, first: `own 1 ${ownTimeMs}\nother 1\n`, then: 'other 2\n' },
  relabelled: {
    settings: {
      relabel_configs: [
        { target_label: 'place', replacement: 'attic' },
        { source_labels: ['__scheme__', '__metrics_path__'], target_label: 'from' },
      ],
      metric_relabel_configs: [
        { source_labels: ['__name__'], regex: 'go_.*', action: 'drop' },
        { regex: 'old_(.*)', replacement: 'new_$1', action: 'labelmap' },
        { regex: 'old_.*', action: 'labeldrop' },
        { source_labels: ['place', 'code'], regex: 'attic;(.)..', target_label: 'class', replacement: '${1}xx' },
        { source_labels: ['__name__'], regex: 'wrong_(.*)', target_label: '__name__', replacement: 'right_$1' },
      ],
    },
    first: 'go_threads 1\nrequests{code="200",old_a="b"} 2\nwrong_name 3\n',
    then: 'go_threads 1\nrequests{code="500",old_a="b"} 2\nwrong_name 4\n',
  },
  fails: { first: 'a 1\n', then: 500 },
  hangs: { first: 'a 1\n', then: null },
  'cannot-be-read': { first: 'a 1\n', then: 'b 1\n{\na 2\n' },
  'unknown-type': { first: '# TYPE a gauge\na 1\n', then: '# TYPE a meter\na 2\n' },
  'type-of-another': {
    first: '# TYPE b counter\n# HELP c text\na 1\n',
    then: 'a 2\n# TYPE a counter\n# TYPE a gauge\n',
  },
  'has-too-many-labels': { settings: { label_limit: 3 }, first: 'a 1\n', then: 'a{b="c"} 2\n' },
  'is-too-long': { settings: { body_size_limit: '100B' }, first: 'a 1\n', then: `a 2\n# ${'x'.repeat(100)}\n` },
  'has-duplicates': { first: 'a 1\na 2\nb 1\n', then: 'a 3\na 4\nb 1\n' },
  'is-empty': { first: 'a 1\n', then: '' },
  values: {
    first: 'a NaN\nb +Inf\nc -Inf\nd 1e-7\ne 1.7976931348623157e308\nf -0\n',
    then: 'a 1\nb 2.50\nc .5\nd 5.\ne inf\nf nan\ng 12345678901234567890\nh 1E3\n',
  },
  texts: {
    first: 'a { b = "c" , } 1\nd{e="\\"\\\\\\n\\x"} 2\nf{g="ü😀"} 3\n\n  # comment\nh 4',
    then: 'a{b="c"} 1\nf{g="ü😀",} 3\nh{} 4\n',
  },
  histogram: {
    first: '# TYPE h histogram\nh_bucket{le="0.5"} 1\nh_bucket{le="+Inf"} 2\nh_sum 3\nh_count 2\n',
    then: '# TYPE h histogram\nh_bucket{le="0.25"} 1\nh_bucket{le="+Inf"} 2\nh_sum 3\nh_count 2\n',
  },
  'open-metrics': {
    type: OPEN_METRICS,
    first: '# TYPE a counter\n# HELP a text\na_total{b="c"} 1 # {trace="x"} 1\na_created{b="c"} 12\n# EOF\n',
    then: '# TYPE a counter\nb_total 1\n',
  },
};

const started = new Started();
let isChanged = false;
/** Number of requests since the change, by job and client. */
const requests = new Map<string, number>();

function respondLikeTargets(): Server {
  return createServer((request, response) => {
    const job = (request.url ?? '').slice(1);
    const one = CASES[job];
    const client = `${job} ${request.headers['user-agent']?.split('/')[0]}`;
    requests.set(client, (requests.get(client) ?? 0) + 1);
    const answer = one === undefined ? 'a 1\n' : isChanged ? one.then : one.first;
    if (answer === null) return;
    const type = one?.type ?? 'text/plain; version=0.0.4';
    if (typeof answer === 'number') response.writeHead(answer).end();
    else response.writeHead(200, { 'content-type': type }).end(answer);
  });
}

let prometheus: Prometheus;
let service: ScrapeService;
const sink = new MemorySink();
const directory = new TempDirectory();

beforeAll(async () => {
  const server = respondLikeTargets().listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  await started.add({ stop: async () => void (server.closeAllConnections(), server.close()) });
  await started.add(directory);
  const address = `127.0.0.1:${getPort(server.address())}`;
  const file = directory.write('targets.json', JSON.stringify([{ targets: [address], labels: { case: 'removed' } }]));
  const jobs = Object.entries(CASES).map(([name, { settings }]) => ({
    job_name: name,
    metrics_path: `/${name}`,
    static_configs: [{ targets: [address], labels: { case: name } }],
    ...settings,
  }));
  const removed = { job_name: 'removed', metrics_path: '/removed', file_sd_configs: [{ files: [file] }] };
  const times = { scrape_interval: '1s', scrape_timeout: '500ms' };
  const scrapeConfigs = [...jobs, removed].map((job) => ({ ...job, ...times }));
  prometheus = await started.add(Prometheus.start({ scrapeConfigs }));
  const http = { clock: machineClock, userAgent: 'Tocsin/test', environment: {} };
  const registry = new MetricsRegistry(false);
  service = new ScrapeService(sink, new MetricMetadata(), http, registry, nullLog);
  await started.add(service);
  service.apply(parseScrapeConfigs(JSON.stringify({ scrape_configs: scrapeConfigs })));
});
afterAll(() => started.stopAll());

/** `name{label="value"} 1`; null for what depends on the moment. */
function textOf({ __name__: name = '', ...labels }: Labels, value: number): string | null {
  return name === 'scrape_duration_seconds' ? null : `${name}${formatLabelSet(labels)} ${value}`;
}

/** The series of a job that have not ended. */
async function theirSeries(name: string): Promise<(string | null)[]> {
  const response = await fetch(`${prometheus.url}/api/v1/query?query=${encodeURIComponent(`{case="${name}"}`)}`);
  const { data } = (await response.json()) as { data: { result: { metric: Labels; value: [number, string] }[] } };
  return data.result.map(({ metric, value }) => textOf(metric, Number(value[1].replace('Inf', 'Infinity')))).sort();
}

function ourSeries(name: string): (string | null)[] {
  const { series: source } = sink;
  const found = source.select([{ name: 'case', operator: '=', value: name }]).flatMap((series) => {
    const samples = new SampleColumns();
    source.read(series, -Infinity, Infinity, samples);
    const last = samples.length - 1;
    return last < 0 || samples.isStale(last) ? [] : [textOf(source.labels(series), samples.values[last]!)];
  });
  return found.sort();
}

/** Waits until both have stored a scrape, and another one has begun. */
async function scrapedTwice(name: string): Promise<void> {
  const count = (client: string): number => requests.get(`${name} ${client}`) ?? 0;
  await expect.poll(() => Math.min(count('Prometheus'), count('Tocsin'))).toBeGreaterThanOrEqual(2);
}

async function expectSameSeries(name: string): Promise<void> {
  await scrapedTwice(name);
  await expect.poll(async () => [ourSeries(name), await theirSeries(name)]).toSatisfy(isSame);
  expect(ourSeries(name)).not.toEqual([]);
}

function isSame([ours, theirs]: readonly unknown[]): boolean {
  return JSON.stringify(ours) === JSON.stringify(theirs);
}

describe('Prometheus and Tocsin store the same series of a target that', () => {
  it.each(Object.keys(CASES))('%s, at first', (name) => expectSameSeries(name));

  describe('later', () => {
    beforeAll(() => {
      isChanged = true;
      requests.clear();
    });

    it.each(Object.keys(CASES))('%s', (name) => expectSameSeries(name));

    it('is removed', async () => {
      await expectSameSeries('removed');
      writeFileSync(directory.file('targets.json'), '[]');
      await expect.poll(() => ourSeries('removed')).toEqual([]);
      await expect.poll(() => theirSeries('removed')).toEqual([]);
    });
  });
});
