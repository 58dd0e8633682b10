import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { freePort } from '@tocsin/common/testing/free-port';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { DatasourceServers, type ServerRequest } from '@tocsin/evaluator/datasource/datasource-servers.client';
import { PrometheusClient } from '@tocsin/evaluator/datasource/prometheus.client';
import { FakeSeriesWriter } from '@tocsin/evaluator/recording/fake-series-writer';
import type { RuleGroup } from '@tocsin/evaluator/rules/rule-group';
import type { RuleHealth } from '@tocsin/evaluator/state/rule-state-codec';
import { aDatasource } from '@tocsin/evaluator/testing/a-datasource';
import { aRuleGroup } from '@tocsin/evaluator/testing/a-rule-group';
import { anEvaluator } from '@tocsin/evaluator/testing/an-evaluator';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { MemorySeries } from '@tocsin/promql-engine/memory-series';
import { afterAll, describe, expect, it } from 'vitest';
import { RunningProcess } from '../../support/process';
import { Prometheus } from '../../support/prometheus';
import { seededRandom } from '../../support/random';
import { COUNTERS, GAUGES, RandomPromql } from '../../support/random-promql';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { waitFor } from '../../support/wait-for';
import { writeSeries, type WrittenSeries } from '../../support/write-series';

const started = new Started();
afterAll(() => started.stopAll());

const isLong = process.env['TOCSIN_LONG'] === '1';
const GROUPS = isLong ? 500 : randomRuns(25);
const RULES = 40;
const EVALUATIONS = 6;
const random = seededRandom('random rules', 42);

const MINUTE = 60_000;
const START_MS = 1_750_000_000_000;
const END_MS = START_MS + 40 * MINUTE;

function someSeries(): WrittenSeries[] {
  const source = new MemorySeries();
  return [...COUNTERS, ...GAUGES].flatMap((name) =>
    ['api', 'web'].flatMap((job) =>
      ['a', 'b', 'c:9100'].map((instance) => {
        const labels = { __name__: name, job, instance };
        const samples = source.getOrCreateSamples(labels);
        let value = 0;
        for (let timeMs = START_MS + 500; timeMs < END_MS; timeMs += 15_000) {
          value = name.endsWith('_total') ? value + random.integer(0, 50) : random.integer(-100, 100);
          if (random.integer(0, 30) > 0) samples.append(timeMs, value);
        }
        return { labels, samples };
      }),
    ),
  );
}

/** Most rules find nothing, and some cannot be evaluated. */
function someGroup(expressions: RandomPromql, at: number): RuleGroup {
  const rules = Array.from({ length: RULES }, (_, rule) => {
    const expr = expressions.vector(random.integer(0, 2));
    const isQuiet = random.integer(0, 3) > 0;
    const common = { expr: isQuiet ? `(${expr}) > 1e9` : random.pick([expr, expr, `{__name__=~".+_total"} * 2`, '7']) };
    if (random.integer(0, 5) === 0) return { ...common, record: `recorded:${rule}` };
    return {
      ...common,
      alert: `Alert${rule}`,
      forMs: random.integer(0, 2) * MINUTE,
      keepFiringForMs: random.integer(0, 1) * MINUTE,
      labels: { severity: 'page', on: '{{ $labels.instance }}' },
      annotations: { value: '{{ $value | humanize }}', name: '{{ $labels.__name__ }}' },
    };
  });
  return aRuleGroup({
    name: `group${at}`,
    limit: random.pick([0, 0, 3]),
    queryOffsetMs: random.pick([0, 5_000]),
    rules,
  });
}

class CountingServers extends DatasourceServers {
  requests = 0;

  override request(request: ServerRequest) {
    this.requests++;
    return super.request(request);
  }
}

/** Everything that evaluating the groups does, as texts; and the number of queries. */
async function outcomes(url: string, groups: readonly RuleGroup[], rulesPerQuery: number) {
  const clock = new FakeClock(END_MS - EVALUATIONS * MINUTE);
  const servers = new CountingServers(aDatasource(url), { userAgent: 'test', clock, environment: {} });
  const datasource = new PrometheusClient(servers, rulesPerQuery);
  const writer = new FakeSeriesWriter();
  const { service, sender, states } = anEvaluator({ datasource, writer, clock, resendDelayMs: MINUTE });
  const errors: string[] = [];
  for (const group of groups) {
    for (let at = EVALUATIONS; at > 0; at--) {
      clock.set(END_MS - at * MINUTE);
      await service.evaluate(group, clock.nowMs(), new AbortController().signal);
      const { rules = {} } = (await states.load(group.id))?.summary ?? {};
      for (const { id, expr } of group.rules) errors.push(`${group.name} ${at} ${expr}: ${errorOf(rules[id])}`);
    }
  }
  await datasource.close();
  const alerts = sender.messages.flatMap(({ ruleGroupId, slotMs, alerts }) =>
    alerts.map(({ labels, annotations, startsAtMs, endsAtMs }) => {
      return [ruleGroupId, slotMs, formatLabelSet(labels), formatLabelSet(annotations), startsAtMs, endsAtMs].join(' ');
    }),
  );
  const written = writer.written.map((line) => line.replace(/ [-\d.e+]+$/, ''));
  return { alerts: alerts.sort(), written: written.sort(), errors, requests: servers.requests };
}

/** VictoriaMetrics names any one of several equal series. */
function errorOf(health: RuleHealth | undefined): string {
  return (health?.lastError ?? '').replace(/duplicate (?:output )?time ?series.*/, 'duplicate series');
}

async function startVictoriaMetrics(): Promise<{ url: string; stop(): Promise<void> }> {
  const directory = new TempDirectory();
  const address = `127.0.0.1:${await freePort()}`;
  const args = [`-httpListenAddr=${address}`, `-storageDataPath=${directory.file('data')}`, '-retentionPeriod=100y'];
  // Some results varied from run to run, probably with the order in which several threads return series.
  const server = await RunningProcess.spawn({ command: 'victoria-metrics', args, env: { GOMAXPROCS: '1' } });
  const url = `http://${address}`;
  await waitFor('VictoriaMetrics to be ready', async () => (await fetch(`${url}/health`)).ok);
  const stop = async (): Promise<void> => {
    await server.stop(20_000);
    await directory.stop();
  };
  return { url, stop };
}

describe('rules joined in queries', () => {
  it.each([
    ['Prometheus', () => Prometheus.start({ flags: ['--web.enable-remote-write-receiver'] })],
    ['VictoriaMetrics', startVictoriaMetrics],
  ])(
    `have the same alerts, series and errors as one by one, with %s (seed ${random.seed})`,
    async (name, start) => {
      const { url } = await started.add<{ url: string; stop(): Promise<void> }>(start());
      await writeSeries(url, someSeries());
      if (name === 'VictoriaMetrics') await fetch(`${url}/internal/force_flush`);
      const expressions = new RandomPromql(random, END_MS);
      const groups = Array.from({ length: GROUPS }, (_, at) => someGroup(expressions, at));
      const joined = await outcomes(url, groups, 50);
      const separate = await outcomes(url, groups, 1);
      expect(joined.alerts).toEqual(separate.alerts);
      expect(joined.written).toEqual(separate.written);
      expect(joined.errors).toEqual(separate.errors);
      expect(joined.alerts.length).toBeGreaterThan(GROUPS * EVALUATIONS);
      expect(joined.requests).toBeLessThan(separate.requests / 2);
    },
    600_000,
  );
});
