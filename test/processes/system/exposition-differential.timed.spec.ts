import { once } from 'node:events';
import { createServer } from 'node:http';
import { formatLabelSet } from '@tocsin/labels/label-set';
import type { ExpositionFormat } from '@tocsin/metrics/formats/exposition-parser';
import { parseExposition } from '@tocsin/metrics/formats/parse-exposition';
import { afterAll, expect, it } from 'vitest';
import { getPort } from '../../support/get-port';
import { Prometheus } from '../../support/prometheus';
import { type Random, seededRandom } from '../../support/random';
import { Started } from '../../support/started';
import { waitFor } from '../../support/wait-for';

const started = new Started();
afterAll(() => started.stopAll());

const PAGES = 400;

const TYPES: Readonly<Record<ExpositionFormat, string>> = {
  text: 'text/plain; version=0.0.4',
  openmetrics: 'application/openmetrics-text; version=1.0.0',
};

/** Lines of which pages are made. Version 2.42 does not write `le` as floats in the text format, and Tocsin does not check
 *  exemplars: these are left out. */
const LINES = [
  'a 1',
  'b{x="1"} 2.5e3',
  'b{x="2",y="},{"} -0.5',
  'c{x="\\\\ \\" \\n \\t é"} NaN',
  'd{} +Inf',
  'e 0x1p-2',
  'f 1_000',
  'g:h_total 7 1',
  '# HELP a Text \\\\ \\n',
  '# TYPE a gauge',
  '# TYPE b counter',
  '# UNIT a_seconds seconds',
  '# a comment',
  '',
];

/** Characters that replace others. */
const CHARACTERS = [...' \t\n\r"{},=#\\a1_:.-é'];

interface Page {
  readonly format: ExpositionFormat;
  readonly text: string;
}

function randomPage(random: Random): Page {
  const format = random.pick<ExpositionFormat>(['text', 'text', 'openmetrics']);
  const lines = Array.from({ length: random.integer(1, 4) }, () => random.pick(LINES));
  const text = `${lines.join('\n')}\n${format === 'openmetrics' ? '# EOF\n' : ''}`;
  if (random.integer(1, 3) === 1) return { format, text };
  const at = random.integer(0, text.length - 1);
  const length = random.integer(0, 1);
  const changed = text.slice(0, at) + random.pick(CHARACTERS) + text.slice(at + length);
  // Prometheus takes blanks at the start of a line for a part of the name.
  return { format, text: changed.replace(/^[ \t]+/gm, '') };
}

/** The series of a page, sorted; null if it cannot be read. */
function seriesOf({ format, text }: Page): string[] | null {
  const reader = parseExposition(Buffer.from(text), format);
  const series = new Set<string>();
  while (reader.next()) {
    const labels = reader.labels();
    if (labels !== null)
      series.add(formatLabelSet(Object.fromEntries(Object.entries(labels).filter(([, value]) => value !== ''))));
  }
  return reader.error === null ? [...series].sort() : null;
}

it('reads scraped pages as Prometheus does', async () => {
  const random = seededRandom('scraped pages');
  const pages = Array.from({ length: PAGES }, () => randomPage(random));
  const server = createServer((request, response) => {
    const { format, text } = pages[Number(request.url?.slice(1))]!;
    response.setHeader('content-type', TYPES[format]).end(text);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  await started.add({ stop: async () => void server.close() });
  const targets = [`127.0.0.1:${getPort(server.address())}`];
  const config = {
    job_name: 'pages',
    honor_timestamps: false,
    static_configs: pages.map((_, page) => ({ targets, labels: { page: `${page}`, __metrics_path__: `/${page}` } })),
    metric_relabel_configs: [{ action: 'labeldrop', regex: 'instance|job' }],
  };
  const prometheus = await started.add(Prometheus.start({ scrapeConfigs: [config] }));

  const query = async (text: string): Promise<Record<string, string>[]> => {
    const answer = await fetch(`${prometheus.url}/api/v1/query?${new URLSearchParams({ query: text })}`);
    const { data } = (await answer.json()) as { data: { result: { metric: Record<string, string> }[] } };
    return data.result.map(({ metric }) => metric);
  };
  await waitFor('all pages to be scraped', async () => (await query('up{page!=""}')).length === PAGES, {
    limitMs: 30_000,
  });
  const differences = async () => {
    const failed = new Set((await query('max_over_time(up{page!=""}[1m]) == 0')).map(({ page }) => page));
    const found = new Map<string, string[]>();
    for (const { page = '', ...labels } of await query('{page!="",__name__!~"up|scrape_.*"}')) {
      found.set(page, [...(found.get(page) ?? []), formatLabelSet(labels)]);
    }
    return pages.flatMap((page, number) => {
      const ours = seriesOf(page);
      const theirs = failed.has(`${number}`) ? null : (found.get(`${number}`) ?? []).sort();
      return JSON.stringify(ours) === JSON.stringify(theirs) ? [] : [{ ...page, ours, theirs }];
    });
  };
  // On a busy machine, a scrape may take too long. A later one then has the series.
  await expect.poll(differences, { timeout: 60_000, interval: 1_000 }).toEqual([]);
});
