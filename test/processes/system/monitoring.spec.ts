import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { listSelectors } from '@tocsin/promql/expressions';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { printExpression } from '@tocsin/promql/print-expression';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { FakeReceivers } from '../../saved-state/fake-receivers';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startStandalone, type Tocsin } from '../../support/tocsin';

/** `examples/monitoring/` on the metrics of a running Tocsin that scrapes itself, and in which some things fail. */

const example = (name: string) =>
  readFileSync(fileURLToPath(new URL(`../../../examples/monitoring/${name}`, import.meta.url)), 'utf8');

interface Panel {
  readonly title: string;
  readonly description?: string;
  readonly type: string;
  readonly targets?: readonly { readonly expr: string }[];
}

const dashboard = JSON.parse(example('dashboard.json')) as {
  readonly panels: readonly Panel[];
  readonly templating: { readonly list: readonly { readonly name: string; readonly query: string }[] };
};
const job = dashboard.templating.list.find(({ name }) => name === 'job')?.query ?? '';
const panels = dashboard.panels.filter(({ type }) => type !== 'row');
/** Panel and expression, as Grafana sends it. */
const queries = panels.flatMap(({ title, targets = [] }) =>
  targets.map(({ expr }) => [title, expr.replaceAll('$job', job).replaceAll('$__rate_interval', '1m')] as const),
);

interface AlertingRule {
  readonly alert: string;
  readonly expr: string;
}
const rules = (parse(example('rules.yml')) as { groups: { rules: AlertingRule[] }[] }).groups.flatMap(
  (group) => group.rules,
);

/** All selectors without what follows them, such as `up{job=~"tocsin.*"}`. */
function selectorTexts(expression: string): string[] {
  const parsed = parseExpression(expression);
  if (!parsed.ok) throw new Error(`${expression}: ${parsed.error}`);
  return listSelectors(parsed.expression).map(printExpression);
}

const alertmanagerConfig = (receiversUrl: string) => `
route:
  receiver: works
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1s
  routes:
    - { matchers: [alertname="Refused"], receiver: refuses }
schedules:
  db: { rotations: [{ people: [works] }] }
receivers:
  - { name: works, webhook_configs: [{ url: "${receiversUrl}/webhook" }] }
  - { name: refuses, webhook_configs: [{ url: "${receiversUrl}/missing" }] }
`;

/** The last rule fails: it finds several series for a job. */
const RULES = `
groups:
  - name: test
    interval: 1s
    rules:
      - { alert: TocsinWorks, expr: vector(1) }
      - { alert: Refused, expr: vector(1) }
      - { record: fails, expr: up * on (job) up }
`;

/** The last target is down, and the remote write destination does not accept the samples. */
const scrapeConfigs = ({ url, evaluatorUrl }: Tocsin) => `
global: { scrape_interval: 1s }
scrape_configs:
  - job_name: tocsin
    static_configs: [{ targets: ["${new URL(url).host}", "${new URL(evaluatorUrl).host}", "127.0.0.1:1"] }]
  - job_name: discovered
    file_sd_configs: [{ files: [targets.json] }]
remote_write: [{ url: http://127.0.0.1:1 }]
`;

const started = new Started();
let tocsin: Tocsin;

beforeAll(async () => {
  const receivers = await started.add(FakeReceivers.start());
  receivers.statusOf = (path) => (path === '/missing' ? 404 : 200);
  const directory = await started.add(new TempDirectory());
  const file = directory.write('prometheus.yml', '');
  const flags = [`--evaluator.config.file=${file}`];
  const config = alertmanagerConfig(receivers.url);
  tocsin = await started.add(startStandalone({ config, rules: RULES, flags }));
  // Its addresses are known only now.
  directory.write('prometheus.yml', scrapeConfigs(tocsin));
  expect((await fetch(`${tocsin.evaluatorUrl}/-/reload`, { method: 'POST' })).status).toBe(200);
});
afterAll(() => started.stopAll());

/** Number of series in the result. */
async function resultsOf(query: string): Promise<number> {
  const response = await fetch(`${tocsin.evaluatorUrl}/api/v1/query?query=${encodeURIComponent(query)}`);
  const answer = (await response.json()) as { error?: string; data?: { result: unknown[] } };
  if (answer.data === undefined) throw new Error(`${query}: ${answer.error}`);
  return answer.data.result.length;
}

describe('GET /metrics', () => {
  it.each(['url', 'evaluatorUrl'] as const)('of %s has each series once', async (server) => {
    const text = await (await fetch(`${tocsin[server]}/metrics`)).text();
    const series = Array.from(text.matchAll(/^([^#\n].*) \S+$/gm), ([, labels]) => labels);
    expect(series.length).toBeGreaterThan(100);
    expect(series.filter((each, at) => series.indexOf(each) !== at)).toEqual([]);
  });
});

describe('examples/monitoring/dashboard.json', () => {
  it.each(queries)('%s: %s has a result', async (_, query) => {
    await expect.poll(() => resultsOf(query), { timeout: 30_000 }).toBeGreaterThan(0);
  });

  it('describes every panel', () => {
    expect(panels.length).toBeGreaterThan(10);
    expect(panels.filter(({ description = '' }) => description === '')).toEqual([]);
  });
});

describe('examples/monitoring/rules.yml', () => {
  it.each(rules)('$alert reads existing series', async ({ expr }) => {
    for (const selector of selectorTexts(expr)) {
      await expect.poll(() => resultsOf(selector), { timeout: 30_000, message: selector }).toBeGreaterThan(0);
    }
  });
});
