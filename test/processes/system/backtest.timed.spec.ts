import { HTTP_OPTIONS } from '@tocsin/cli/client/call-api';
import { loadEvaluatorFiles } from '@tocsin/evaluator/config/evaluator-files.loader';
import { ChangeReplay } from '@tocsin/evaluator/dry-runs/replay/replay-changes.task';
import { compareRuleVersions } from '@tocsin/evaluator/dry-runs/replay/rule-changes';
import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';
import type { Labels } from '@tocsin/labels/label-set';
import { afterAll, describe, expect, it } from 'vitest';
import { Exporter } from '../../support/exporter';
import { Prometheus } from '../../support/prometheus';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { waitFor } from '../../support/wait-for';

/** The rule looks back, so that it sees the same samples later. A scrape is stored only after its timestamp. */
const RULES = `
groups:
  - name: hosts
    interval: 1s
    rules:
      - { alert: Hot, expr: temperature offset 3s > 80, for: 2s, labels: { room: 'of {{ $labels.host }}' } }
`;

interface RawSeries {
  readonly metric: Labels;
  readonly values: readonly (readonly [seconds: number, value: string])[];
}

const started = new Started();
afterAll(() => started.stopAll());

/** Returns the samples of the last ten minutes. */
async function readSamples({ url }: Prometheus, selector: string): Promise<RawSeries[]> {
  const response = await fetch(`${url}/api/v1/query?${new URLSearchParams({ query: `${selector}[10m]` }).toString()}`);
  return ((await response.json()) as { data: { result: RawSeries[] } }).data.result;
}

describe("a backtest's replay against Prometheus", () => {
  it('fires each alert at exactly the evaluations at which ALERTS has it as firing', async () => {
    const exporter = await started.add(Exporter.start());
    const set = (a: number, b: number): void => {
      exporter.set('temperature{host="a"}', a);
      exporter.set('temperature{host="b"}', b);
    };
    set(90, 90);
    const prometheus = await started.add(Prometheus.start({ scrape: exporter.address, rules: RULES }));
    const listStates = async (host: string): Promise<string[]> => {
      const query = new URLSearchParams({ query: `ALERTS{host="${host}"}` });
      const response = await fetch(`${prometheus.url}/api/v1/query?${query.toString()}`);
      const { data } = (await response.json()) as { data: { result: RawSeries[] } };
      return data.result.map(({ metric }) => metric['alertstate'] ?? '');
    };
    await waitFor('a to fire', async () => (await listStates('a')).includes('firing'));
    set(20, 90);
    await waitFor('a to resolve', async () => (await listStates('a')).length === 0);
    set(90, 20);
    await waitFor('a to fire again', async () => (await listStates('a')).includes('firing'));

    const series = await readSamples(prometheus, 'ALERTS{alertstate="firing"}');
    const real = series.flatMap(({ metric, values }) => {
      return values.map(([seconds]) => ({ room: metric['room'], atMs: Math.round(seconds * 1_000) }));
    });
    const toMs = Math.max(...real.map(({ atMs }) => atMs));
    const replayed = await replay(prometheus, toMs);

    const simulated = (replayed.tested[0]?.before ?? []).flatMap(({ labels, firedAtMs, resolvedAtMs }) => {
      const length = ((resolvedAtMs ?? toMs + 1_000) - firedAtMs) / 1_000;
      return Array.from({ length }, (_, index) => ({ room: labels['room'], atMs: firedAtMs + index * 1_000 }));
    });
    const toLines = (all: typeof real) => all.map(({ room, atMs }) => `${room} ${atMs}`).sort();
    expect(toLines(simulated)).toEqual(toLines(real));
    expect(replayed.tested[0]?.before).toHaveLength(3);
    // Prometheus has been running for less than the hour that was asked for.
    const [scraped] = await readSamples(prometheus, 'up');
    expect(replayed.fromMs / 1_000).toBeCloseTo(scraped?.values[0]?.[0] ?? 0, -1);
  });
});

/** Replays the hour up to an evaluation at `toMs`. */
async function replay(prometheus: Prometheus, toMs: number) {
  const directory = await started.add(new TempDirectory());
  const loaded = await loadEvaluatorFiles({
    configFile: null,
    ruleFiles: [directory.write('rules.yml', RULES)],
    ruleTemplates: [],
    addsGroupLabel: false,
    ruleLanguage: 'promql',
    alertmanagers: [],
    http: HTTP_OPTIONS,
  });
  if (!loaded.ok) throw new Error(loaded.errors.join('\n'));
  const limits = { timeoutMs: 30_000, maxResponseBytes: 1 << 20, maxConcurrency: 4 };
  const service = new ChangeReplay({
    before: loaded.files,
    after: loaded.files,
    rules: compareRuleVersions(loaded.files, loaded.files).alerting,
    fromMs: toMs - 3_600_000,
    toMs,
    evaluatedAtMsByName: new Map([['Hot', toMs]]),
    datasource: { urls: [prometheus.url], http: DEFAULT_HTTP_CONFIG, ...limits },
    http: HTTP_OPTIONS,
    onProgress: () => {},
  });
  return service.run().finally(() => service.close());
}
