import { Injectable } from '@nestjs/common';
import { findLatePush } from '@tocsin/api/pushes';
import type { ConfigState, Omissions } from '@tocsin/api/reloads';
import type { Rules } from '@tocsin/api/rules';
import { unique } from '@tocsin/common/collections';
import { findSimilarName } from '@tocsin/common/errors/input-errors';
import { type Labels, labelValue, readAlertName } from '@tocsin/labels/label-set';
import { DatasourceClient } from '../../evaluator-api/datasource.client';
import { EvaluatorClient, loadData } from '../../evaluator-api/evaluator.client';
import type { PendingPeriods } from '../../evaluator-api/pending-periods';
import {
  buildRulesPath,
  type EvaluatedRule,
  EVALUATOR_TIMEOUT_MS,
  findRuleAlert,
  readRules,
  type RuleLookup,
} from '../../evaluator-api/rule-lookup';
import type { Explanation } from './explanation';
import type { Hint } from './hints/hint';
import { listLostLabels, type LostLabel } from './hints/lost-labels';
import { listRuleHints, parseRuleExpression } from './hints/rule-hints';
import { listRules } from './look-up-alert';

/** The part of an explanation that comes from the evaluator's datasource. */
type DataFindings = Partial<
  Pick<Explanation, 'data' | 'pendingPeriods' | 'latePush' | 'similarRule' | 'unlistedRuleFile'>
>;

/** What the rule of an alert reveals about it. */
interface RuleFindings {
  readonly lostLabels: readonly LostLabel[];
  readonly hints: readonly Hint[];
}

/**
 * Asks the evaluator and its datasource why an alert isn't firing, or why it has the labels that it has. A failed
 * request only leaves facts out.
 */
@Injectable()
export class RuleChecksService {
  constructor(
    private readonly evaluator: EvaluatorClient,
    private readonly datasource: DatasourceClient,
  ) {}

  /** Returns the rules that have the alert's name, with their current state. */
  async findRules(labels: Labels): Promise<RuleLookup> {
    const alertname = labelValue(labels, 'alertname');
    if (alertname === undefined) return { kind: 'not asked' };
    return readRules(await this.evaluator.get(buildRulesPath(alertname, labels), EVALUATOR_TIMEOUT_MS), labels);
  }

  /** Returns what the evaluator has loaded. Null if there is no evaluator, or it doesn't report that. */
  loadConfigState(): Promise<ConfigState | null> {
    return loadData<ConfigState>(this.evaluator, 'api/tocsin/v1/rules/files');
  }

  /**
   * Checks the current data behind an alert: what its rule finds, how often it was pending, and overdue pushes. Unless
   * the alert is active, it checks all series with the labels that the user `typed`, not only those that fired before.
   */
  async checkNow(explanation: Explanation, typed: Labels): Promise<DataFindings> {
    const { rules, labels, alert, isFiring, matching, nowMs } = explanation;
    if (rules.kind !== 'rules' || matching.some(({ state }) => state !== 'resolved')) return {};
    const [rule] = rules.rules;
    if (rule === undefined) return alert === null ? this.lookForRule(labels) : {};
    if (rule.health !== 'ok') return {};
    const isActive = isFiring || findRuleAlert(rules, labels) !== null;
    const wanted = isActive ? labels : typed;
    const original = isFiring ? wanted : await this.datasource.findOriginalLabels(rule, wanted);
    const [data, pendingPeriods] = await Promise.all([
      isActive ? null : this.datasource.ruleData(rule, original),
      isFiring ? null : this.findPendingPeriods(rule, original, nowMs),
    ]);
    // The user may have given only the alert's name, so also take `job` labels from the rule's series to look up
    // pushes.
    const series = [labels, ...(data?.kind === 'data' ? data.series : [])].filter((one) => Object.hasOwn(one, 'job'));
    const pushes = series.length === 0 ? [] : await this.datasource.lastPushes();
    const [latePush = null] = series.flatMap((one) => findLatePush(one, pushes) ?? []);
    return { data, pendingPeriods, latePush };
  }

  /** Checks how an existing alert came about: which labels it has lost, and whether its rule has a mistake. */
  async checkOrigin({ alert, labels, rules, hints }: Explanation): Promise<RuleFindings> {
    const found = findRuleAlert(rules, labels);
    if (alert === null && found === null) return { lostLabels: [], hints: [] };
    // Use the evaluator's rule only if it has this alert. Otherwise, another sender may have a rule of the same name.
    const rule = found?.rule;
    const evaluated = found?.alert.evaluatedLabels ?? labels;
    const missing = unique(hints.flatMap(({ missingLabels = [] }) => missingLabels));
    const [series, droppedByJob] = await Promise.all([
      rule?.health === 'ok' ? this.datasource.sampleSeries(rule, evaluated) : [],
      rule === undefined ? [] : this.listDroppedLabels(labelValue(labels, 'job'), missing),
    ]);
    const expression = rule === undefined ? null : parseRuleExpression(rule);
    const stages = { droppedByJob, series, expression, ruleLabels: rule?.labels ?? {}, evaluated, received: labels };
    return { lostLabels: listLostLabels(stages, missing), hints: listRuleHints(expression, rule) };
  }

  /** Checks the data that the rule of an alert had at the earlier time `nowMs`, unless the alert was firing then. */
  async checkEarlier({ labels, isFiring, matching, nowMs, configs }: Explanation): Promise<DataFindings> {
    if (isFiring || matching.length > 0) return {};
    const [rule] = listRules(await this.findRules(labels));
    if (rule === undefined) return {};
    const original = await this.datasource.findOriginalLabels(rule, labels, nowMs);
    const [data, periods] = await Promise.all([
      this.datasource.ruleData(rule, original, nowMs),
      this.findPendingPeriods(rule, original, nowMs),
    ]);
    const isSameRule = Date.parse(configs?.evaluator?.loadedAt ?? '') <= nowMs;
    if (isSameRule) return { data, pendingPeriods: periods };
    // The rule may have been edited since, so keep only the facts that don't depend on its expression.
    const hasDownTargets = data?.kind === 'data' && data.down.isRelated;
    return {
      data: hasDownTargets ? { ...data, missing: [], mistake: null, values: [] } : null,
      pendingPeriods: periods?.isRecorded ? periods : null,
    };
  }

  private async findPendingPeriods(rule: EvaluatedRule, labels: Labels, atMs: number): Promise<PendingPeriods | null> {
    return rule.duration === 0 ? null : this.datasource.findPendingPeriods(rule, labels, atMs);
  }

  /** Looks for the rule of an alert that the evaluator doesn't know: in a file that it doesn't load, or by its name. */
  private async lookForRule(labels: Labels): Promise<DataFindings> {
    const search = new URLSearchParams({ alert: readAlertName(labels) });
    const [omissions, similarRule] = await Promise.all([
      loadData<Omissions>(this.evaluator, `api/tocsin/v1/rules/omissions?${search}`),
      this.findSimilarRule(labels),
    ]);
    return { unlistedRuleFile: omissions?.ruleFile ?? null, similarRule };
  }

  /** Returns those of `names` that the `metric_relabel_configs` of a job drop. */
  private async listDroppedLabels(job: string | undefined, names: readonly string[]): Promise<string[]> {
    if (job === undefined) return [];
    const findOmissions = (label: string) =>
      loadData<Omissions>(this.evaluator, `api/tocsin/v1/rules/omissions?${new URLSearchParams({ label })}`);
    const omissions = await Promise.all(names.map(findOmissions));
    return names.filter((_, index) => omissions[index]?.droppingJobs.includes(job));
  }

  private async findSimilarRule(labels: Labels): Promise<string | null> {
    const all = await loadData<Rules>(this.evaluator, 'api/v1/rules?type=alert&exclude_alerts=true');
    const names = all?.groups.flatMap(({ rules }) => rules.map(({ name }) => name)) ?? [];
    const alertname = readAlertName(labels);
    return names.includes(alertname) ? null : findSimilarName(alertname, names);
  }
}
