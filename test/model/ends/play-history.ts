import { SeriesDatasource } from '@tocsin/evaluator/datasource/series-datasource.client';
import type { RuleTestSeries } from '@tocsin/evaluator/dry-runs/rule-tests/rule-test-series.store';
import type { MissingDataPolicy, RuleGroup } from '@tocsin/evaluator/rules/rule-group';
import { aRuleGroup } from '@tocsin/evaluator/testing/a-rule-group';
import { anEvaluator } from '@tocsin/evaluator/testing/an-evaluator';
import { NO_DATA } from '@tocsin/labels/alert';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { END_MS, type History, MINUTE_MS, START_MS } from './history';

/** Typical expressions of alerts. */
const EXPRESSIONS: Readonly<Record<string, string>> = {
  Gauge: 'mem_used > 80',
  Rate: 'rate(errors_total[5m]) > 5',
  RateNearThreshold: 'rate(errors_total[5m]) > 8',
  Increase: 'increase(errors_total[30m]) > 3000',
  Average: 'avg_over_time(mem_used[10m]) > 80',
  Ratio: 'rate(errors_total[5m]) / rate(requests_total[5m]) > 0.3',
  And: 'mem_used > 80 and on (instance) load1 > 2',
  Sum: 'sum by (job) (rate(errors_total[5m])) > 15',
  Count: 'count by (job) (mem_used > 80) >= 2',
  Maximum: 'max by (job) (mem_used) > 80',
  Subquery: 'min_over_time(rate(errors_total[5m])[10m:1m]) > 5',
  Vanishing: 'waiting > 0',
  Recorded: 'job:errors:rate5m > 15',
};

const RECORDED = { record: 'job:errors:rate5m', expr: 'sum by (job) (rate(errors_total[5m]))' };

export interface Ends {
  /** The resolved alerts whose problem went on, such as `80m Gauge host1`. */
  readonly wrong: readonly string[];
  /** How much later than the end of the problem the others came, ms. */
  readonly lateMs: readonly number[];
  /** Alerts that ended because their data was missing for an hour. */
  readonly expired: number;
}

/** Evaluates all expressions over a history as Prometheus does and as Tocsin does, and compares what is sent with the truth. */
export async function playHistory(history: History): Promise<{ readonly prometheus: Ends; readonly tocsin: Ends }> {
  const rules = Object.entries(EXPRESSIONS).map(([alert, expr]) => ({ alert, expr }));
  const group = aRuleGroup({ intervalMs: history.evaluationMs, rules: [RECORDED, ...rules] });
  const groups = [group];
  const evaluatorOf = (store: RuleTestSeries, onNoData: MissingDataPolicy | null) => {
    const datasource = new SeriesDatasource(store.all);
    return anEvaluator({ datasource, writer: store, groups: () => groups, onNoData, resendDelayMs: 0 });
  };
  const truth = new ProblemsByTime(evaluatorOf(history.truth, 'resolve'));
  const prometheus = new EndsOfAlerts(evaluatorOf(history.seen, 'resolve'));
  const tocsin = new EndsOfAlerts(evaluatorOf(history.seen, null));
  for (let atMs = START_MS + 5 * MINUTE_MS; atMs < END_MS; atMs += history.evaluationMs) {
    await truth.evaluate(group, atMs);
    if (atMs >= history.off[0] && atMs < history.off[1]) continue;
    for (const ends of [prometheus, tocsin]) await ends.evaluate(group, atMs, truth);
  }
  return { prometheus, tocsin };
}

type Evaluator = ReturnType<typeof anEvaluator<SeriesDatasource>>;

const NEVER = new AbortController().signal;

/** Evaluates a group, and returns the alerts that it sends. */
async function alertsAt({ service, sender, clock }: Evaluator, group: RuleGroup, atMs: number) {
  clock.set(atMs);
  await service.evaluate(group, atMs, NEVER);
  return sender.messages.splice(0).flatMap(({ alerts }) => {
    return alerts.map((alert) => ({ ...alert, name: formatLabelSet(alert.labels) }));
  });
}

/** When each problem ended in truth, or null if it goes on. */
class ProblemsByTime {
  private readonly endedAtMs = new Map<string, number | null>();

  constructor(private readonly evaluator: Evaluator) {}

  async evaluate(group: RuleGroup, atMs: number): Promise<void> {
    for (const { name, endsAtMs } of await alertsAt(this.evaluator, group, atMs)) {
      if (endsAtMs > atMs) this.endedAtMs.set(name, null);
      else if (endsAtMs === atMs) this.endedAtMs.set(name, atMs);
    }
  }

  endOf(name: string): number | null {
    return this.endedAtMs.get(name) ?? null;
  }
}

/** What people read about the ends of alerts. */
class EndsOfAlerts implements Ends {
  readonly wrong: string[] = [];
  readonly lateMs: number[] = [];
  expired = 0;

  constructor(private readonly evaluator: Evaluator) {}

  async evaluate(group: RuleGroup, atMs: number, truth: ProblemsByTime): Promise<void> {
    for (const { name, endsAtMs, annotations } of await alertsAt(this.evaluator, group, atMs)) {
      // Resolved alerts are sent several times.
      if (endsAtMs !== atMs) continue;
      if (annotations[NO_DATA] !== undefined) {
        this.expired++;
        continue;
      }
      const endedAtMs = truth.endOf(name);
      if (endedAtMs === null) this.wrong.push(`${(atMs - START_MS) / MINUTE_MS}m ${name}`);
      else this.lateMs.push(atMs - endedAtMs);
    }
  }
}
