import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { DatasourceServers } from '@tocsin/evaluator/datasource/datasource-servers.client';
import { PrometheusClient } from '@tocsin/evaluator/datasource/prometheus.client';
import { RangeDatasource } from '@tocsin/evaluator/dry-runs/replay/range-datasource.client';
import type { SeriesSample, SeriesWriter } from '@tocsin/evaluator/recording/series-writer';
import { toLogsUiPath } from '@tocsin/evaluator/rules/logs-link';
import { aDatasource } from '@tocsin/evaluator/testing/a-datasource';
import { aRuleGroup, type GroupText } from '@tocsin/evaluator/testing/a-rule-group';
import { anEvaluator } from '@tocsin/evaluator/testing/an-evaluator';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { startVictoriaLogs } from '../support/victoria-logs';

const START_MS = Date.parse('2026-01-01T00:00:00Z');
const { signal } = new AbortController();

const line = (second: number, pod: string) => ({
  _time: new Date(START_MS + second * 1_000).toISOString(),
  _msg: 'error',
  'k8s.pod': pod,
});
// The last line is on the border between two intervals.
const LINES = [line(10, 'a'), line(20, 'a'), line(30, 'b'), line(60, 'b')];
const ERRORS = 'error | stats by (k8s.pod) count() as errors | filter errors:>1';

const started = new Started();
let url: string;
let servers: DatasourceServers;

beforeAll(async () => {
  url = await startVictoriaLogs(started, LINES, new URL('rules-on-logs.recording.json', import.meta.url));
  servers = new DatasourceServers(aDatasource(url), { userAgent: 'Tocsin/0', clock: new FakeClock(), environment: {} });
});
afterAll(async () => {
  await servers.close();
  await started.stopAll();
});

/** Evaluates a rule 30 seconds after each of the first two minutes. */
async function evaluate(rule: NonNullable<GroupText['rules']>[number]) {
  const written: SeriesSample[] = [];
  const writer: SeriesWriter = {
    write: async ({ rules }) => {
      written.push(...rules.flatMap(({ samples }) => samples));
      return { kind: 'accepted' };
    },
  };
  const datasource = new PrometheusClient(servers, 50);
  const { service, sender, clock } = anEvaluator({ datasource, writer, onNoData: null, restoresFromSeries: true });
  const group = aRuleGroup({ type: 'vlogs', rules: [rule] });
  for (const atMs of [START_MS + 90_000, START_MS + 150_000]) {
    clock.set(atMs);
    await service.evaluate(group, atMs, signal);
  }
  return { sent: sender.messages.flatMap(({ alerts }) => alerts), written };
}

describe('a rule on logs', () => {
  const { queryExtras } = aRuleGroup({ type: 'vlogs' });

  it("fires with vmalert's labels, and resolves in the next interval", async () => {
    const { sent } = await evaluate({
      expr: ERRORS,
      annotations: { text: '{{ index $labels "k8s.pod" }} {{ $value }} {{ $type }}' },
    });
    expect(sent[0]?.labels).toEqual({ alertname: 'A', k8s_pod: 'a', stats_result: 'errors' });
    expect(sent).toMatchObject([{ annotations: { text: 'a 2 vlogs' } }, { endsAtMs: START_MS + 150_000 }]);
  });

  it('reads the range of its own time filter', async () => {
    const { written } = await evaluate({ record: 'lines', expr: '_time:5m | count()' });
    expect(written.map(({ value }) => value)).toEqual([3, 4]);
  });

  it('records each line once, and skips a statistic without a value', async () => {
    const { written } = await evaluate({ record: 'lines', expr: '* | stats count() as total, max(size) as largest' });
    const labels = { __name__: 'lines', stats_result: 'total' };
    expect(written).toEqual([
      { labels, value: 3, atMs: START_MS + 60_000 },
      { labels, value: 1, atMs: START_MS + 120_000 },
    ]);
  });

  it('links to the lines that made the alert fire', async () => {
    const { sent } = await evaluate({ expr: `_time:2m ${ERRORS}` });
    const path = toLogsUiPath(new URL(sent[0]!.generatorURL).searchParams)!;
    const { query = '', ...period } = Object.fromEntries(new URLSearchParams(path.split('?')[1]));
    expect(period).toMatchObject({ 'g0.range_input': '2m', 'g0.end_input': '2026-01-01T00:01:00.000Z' });
    const found = await fetch(`${url}/select/logsql/query`, { method: 'POST', body: new URLSearchParams({ query }) });
    expect((await found.text()).match(/(?<="k8s.pod":")\w/g)).toEqual(['a', 'a']);
  });

  it("fails with the server's reason", async () => {
    const result = await new PrometheusClient(servers).query('error', START_MS, signal, queryExtras);
    expect(result).toMatchObject({ kind: 'failed', reason: expect.stringContaining('missing `| stats ...` pipe') });
  });

  it('is replayed one interval at a time', async () => {
    const datasource = new RangeDatasource(servers, 60_000, new FakeClock());
    datasource.advanceTo(START_MS + 600_000);
    for (const [minute, value] of [0, 3, 1].entries()) {
      const result = await datasource.query('* | count()', START_MS + minute * 60_000, signal, queryExtras);
      expect(result).toMatchObject({ samples: [{ value }] });
    }
  });
});
