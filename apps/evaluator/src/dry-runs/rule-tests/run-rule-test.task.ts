import { nullLog } from '@tocsin/common/log/log';
import { ascending } from '@tocsin/common/order';
import { stepThroughTime } from '@tocsin/common/time/progress';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { SimulatedClock } from '@tocsin/common/time/simulated-clock';
import { MemorySeries } from '@tocsin/promql-engine/memory-series';
import { parseSeries, type SeriesDescription } from '@tocsin/promql/parse-series';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { SingleInstanceRegistry } from '@tocsin/state/instance/instance-registry';
import type { AlertsMessage } from '@tocsin/state/queue/alerts.queue';
import { NO_OUTAGE } from '../../cluster/outage-mode';
import type { Datasource } from '../../datasource/datasource';
import { SeriesDatasource } from '../../datasource/series-datasource.client';
import { EvaluateGroupService } from '../../evaluation/evaluate-group.service';
import { EvaluateRuleService } from '../../evaluation/evaluate-rule.service';
import { EvaluationHistory } from '../../evaluation/evaluation-history';
import { DRY_RUN_OPTIONS } from '../../evaluation/evaluation-options';
import { EvaluationReportService } from '../../evaluation/evaluation-report.service';
import type { GroupEvaluator } from '../../evaluation/group-evaluator.service';
import { MissingAlertService } from '../../evaluation/missing-data/missing-alert.service';
import { NO_REMOVED_JOBS } from '../../evaluation/missing-data/removed-jobs';
import { MovedRulesService } from '../../evaluation/moved-rules.service';
import { RemovedRulesService } from '../../evaluation/removed-rules.service';
import { ResendAlertsService } from '../../evaluation/resend-alerts.service';
import { RestoreAlertsService } from '../../evaluation/restore-alerts.service';
import { SendAlertsService } from '../../evaluation/send-alerts.service';
import { SystemDatasource } from '../../evaluation/system-alerts/system-datasource.client';
import { SystemRuleEvaluator } from '../../evaluation/system-alerts/system-rule-evaluator.service';
import { createSystemGroup } from '../../evaluation/system-alerts/system-rules';
import { NO_ACTIVE_RULES } from '../../rules/active-rules';
import { EvaluatorMetrics } from '../../rules/metrics/evaluator.metrics';
import type { RuleGroup } from '../../rules/rule-group';
import type { AlertSender } from '../../sending/alerts-to-send';
import { NO_ALERTS } from '../../state/alert-state';
import { DiskRuleStateStore } from '../../state/disk-rule-state.store';
import { type GroupState, GroupStatesService } from '../../state/group-states.service';
import { NEVER_ABORTED } from '../never-aborted';
import { compareAlerts, compareSamples, type RuleTestFailure } from './compare-results';
import { explainMissingAlert } from './explain-missing-alert.service';
import { RuleTestSeries } from './rule-test-series.store';
import {
  type AlertTest,
  type ExpressionTest,
  getLastEvalTimeMs,
  type RuleTest,
  type RuleTestFile,
} from './rule-test.schema';

/**
 * Rule tests evaluate only one built-in alert, the one that `on_no_data: alert` triggers. The other built-in alerts
 * report problems with evaluators or datasources, which tests don't have.
 */
const SYSTEM_GROUP = createSystemGroup(['TocsinRuleNoData']);

type Settings = Pick<RuleTestFile, 'intervalMs' | 'isFuzzy'> & { readonly delayedNameRemoval?: boolean };

/** The outcome of running one rule test. */
interface RuleTestRun {
  readonly failures: readonly RuleTestFailure[];
  /** What the evaluator has sent to notifiers, in order. */
  readonly sent: readonly AlertsMessage[];
  /** All series at the end of the test. */
  readonly series: MemorySeries;
}

/** Runs one test of a promtool test file in simulated time. An invalid test is reported in `failures`, not thrown. */
export async function runRuleTest(test: RuleTest, file: Settings, groups: readonly RuleGroup[]): Promise<RuleTestRun> {
  const inputs = parseInputSeries(test);
  const problem = typeof inputs === 'string' ? inputs : missingName(test);
  if (typeof inputs === 'string' || problem !== null) {
    return { failures: [{ kind: 'invalid', reason: problem ?? '' }], sent: [], series: new MemorySeries() };
  }
  return new RuleTestRunner(test, file, groups, inputs).run();
}

/** Returns promtool's error message if an alert test has no `alertname`, and null otherwise. */
function missingName({ name, alerts }: RuleTest): string | null {
  const nameless = alerts.find(({ alertname }) => alertname === '');
  if (nameless === undefined) return null;
  const where = `eval_time ${formatPrometheusDuration(nameless.evalTimeMs)}${name === '' ? '' : ` (in TestGroup ${name})`}`;
  return `an item under alert_rule_test misses required attribute alertname at ${where}`;
}

/** Returns an error if a series is invalid. An empty line ends the list, as in promtool. */
function parseInputSeries(test: RuleTest): SeriesDescription[] | string {
  const { inputs, sampleIntervalMs } = test;
  const count = Math.floor(getLastEvalTimeMs(test) / sampleIntervalMs) + 1;
  const series: SeriesDescription[] = [];
  const lines = inputs.flatMap((input) => `${input.series} ${input.values}`.split('\n')).map((line) => line.trim());
  for (const line of lines) {
    if (line === '' || line.startsWith('#')) break;
    const parsed = parseSeries(line, count);
    if (!parsed.ok) return `input series ${line}: ${parsed.error}`;
    if (parsed.values.includes('histogram')) return `input series ${line}: native histograms are not supported`;
    series.push(parsed);
  }
  return series;
}

/** Runs a test with the evaluator's own services, in simulated time. */
class RuleTestRunner {
  private readonly clock: SimulatedClock;
  private readonly states: GroupStatesService;
  private readonly series: RuleTestSeries;
  private readonly datasource: Datasource;
  private readonly configured: readonly RuleGroup[];
  /** The configured groups, plus the group with the built-in alert. */
  private readonly groups: readonly RuleGroup[];
  private readonly sent: AlertsMessage[] = [];
  private readonly failures: RuleTestFailure[] = [];

  constructor(
    private readonly test: RuleTest,
    private readonly file: Settings,
    groups: readonly RuleGroup[],
    inputs: readonly SeriesDescription[],
  ) {
    const { intervalMs, delayedNameRemoval = false } = file;
    this.configured = groups.map((group) => ({ ...group, intervalMs }));
    this.groups = [...this.configured, { ...SYSTEM_GROUP, intervalMs }];
    this.clock = new SimulatedClock(test.startMs);
    this.states = new GroupStatesService(new DiskRuleStateStore(new MemoryStore(), this.clock));
    this.series = new RuleTestSeries(inputs, test.startMs, test.sampleIntervalMs);
    this.datasource = new SeriesDatasource(this.series.all, { subqueryStepMs: intervalMs, delayedNameRemoval });
  }

  async run(): Promise<RuleTestRun> {
    const { startMs, expressions } = this.test;
    const { intervalMs } = this.file;
    const alerts = this.test.alerts.toSorted(ascending('evalTimeMs'));
    const evaluator = this.createEvaluator();
    const endMs = startMs + getLastEvalTimeMs(this.test);
    for (const atMs of stepThroughTime(startMs, endMs + 1, intervalMs)) {
      this.clock.set(atMs);
      this.series.loadUntil(atMs);
      for (const group of this.groups) await evaluator.evaluate(group, atMs, NEVER_ABORTED);
      const states = await Promise.all(this.groups.map(({ id }) => this.states.load(id)));
      const errors = this.ruleErrors(states, atMs);
      this.failures.push(...errors);
      if (errors.length > 0) return this.report();
      for (const test of alerts) {
        const isNow = startMs + test.evalTimeMs >= atMs && startMs + test.evalTimeMs < atMs + intervalMs;
        if (isNow) await this.checkAlerts(test, states, atMs);
      }
    }
    for (const test of expressions) await this.checkExpression(test);
    return this.report();
  }

  private report(): RuleTestRun {
    return { failures: this.failures, sent: this.sent, series: this.series.all };
  }

  /** Creates the services that `EvaluationModule` provides in a server. */
  private createEvaluator(): GroupEvaluator {
    const { clock, datasource, states } = this;
    const active = { ...NO_ACTIVE_RULES, groups: this.configured, external: this.test.external };
    const options = DRY_RUN_OPTIONS;
    const sender: AlertSender = { send: async (message) => void this.sent.push(message), close: async () => {} };
    const destination = { writer: this.series };
    const instances = new SingleInstanceRegistry({ name: 'test', address: '' });
    const metrics = new EvaluatorMetrics();
    const missingAlerts = new MissingAlertService(datasource, NO_REMOVED_JOBS, active, options, clock);
    const system = new SystemDatasource(active, states, datasource, NO_REMOVED_JOBS, instances, NO_OUTAGE, clock);
    const sending = new SendAlertsService(sender, active, instances, NO_OUTAGE, options);
    return new EvaluateGroupService(
      states,
      new RestoreAlertsService(datasource, active, options),
      new MovedRulesService({ members: async () => [] }, states, active, instances, options),
      new EvaluateRuleService(datasource, missingAlerts, active, options, metrics, clock, nullLog),
      new SystemRuleEvaluator(system, active, options, metrics, clock, nullLog),
      destination,
      new ResendAlertsService(sending, active, options, clock),
      new RemovedRulesService(states, sending, destination, active, options, clock),
      sending,
      new EvaluationReportService(new EvaluationHistory(), metrics, nullLog),
      options,
      clock,
    );
  }

  private ruleErrors(states: readonly (GroupState | null)[], atMs: number): RuleTestFailure[] {
    return this.groups.flatMap((group, at) =>
      group.rules.flatMap((rule): RuleTestFailure[] => {
        const { lastError = '', problems = [] } = states[at]?.summary.rules[rule.id] ?? {};
        // A template error ends up in the alert's text, and doesn't fail the rule.
        const isTemplate = problems.includes('template') && lastError.startsWith('error executing template ');
        const reason = this.series.rejectionsByRule.get(rule.id) ?? (isTemplate ? '' : lastError);
        return reason === '' ? [] : [{ kind: 'rule', rule: rule.name, atMs, reason }];
      }),
    );
  }

  private async checkAlerts(test: AlertTest, states: readonly (GroupState | null)[], atMs: number): Promise<void> {
    const rules = this.groups.flatMap((group, at) =>
      group.rules.flatMap((rule) => {
        if (rule.kind === 'recording' || rule.name !== test.alertname) return [];
        const alerts = states[at]?.alerts.get(rule.id) ?? NO_ALERTS;
        return [{ rule, alerts }];
      }),
    );
    const firing = rules.flatMap(({ alerts }) => [...alerts.values()].filter(({ state }) => state.phase === 'firing'));
    const difference = compareAlerts(test.expected, firing);
    if (difference === null) return;
    const { startMs } = this.test;
    const context = { startMs, atMs, intervalMs: this.file.intervalMs, datasource: this.datasource };
    const missing = difference.pairs.flatMap(({ expected, actual }) => (actual === null ? [expected] : []));
    const reasons = missing.flatMap((alert) =>
      rules.map(({ rule, alerts }) => explainMissingAlert(alert, rule, alerts, context)),
    );
    const { evalTimeMs, alertname } = test;
    this.failures.push({ kind: 'alerts', alertname, evalTimeMs, ...difference, reasons: await Promise.all(reasons) });
  }

  private async checkExpression({ expression, evalTimeMs, expected }: ExpressionTest): Promise<void> {
    const result = await this.datasource.query(expression, this.test.startMs + evalTimeMs, NEVER_ABORTED);
    const place = { expression, evalTimeMs };
    const difference =
      result.kind === 'failed' ? result.reason : compareSamples(expected, result.samples, this.file.isFuzzy);
    if (difference === null) return;
    if (typeof difference === 'string') this.failures.push({ kind: 'expression-failed', ...place, reason: difference });
    else this.failures.push({ kind: 'samples', ...place, ...difference });
  }
}
