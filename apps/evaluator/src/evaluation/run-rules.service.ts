import { Injectable } from '@nestjs/common';
import { getOrAdd } from '@tocsin/common/collections';
import { Clock } from '@tocsin/common/time/clock';
import { SeriesDestination } from '../recording/series-writer';
import type { Rule, RuleGroup } from '../rules/rule-group';
import { SYSTEM_FILE } from '../rules/system-group';
import { NO_ALERTS } from '../state/alert-state';
import { NO_SERIES } from '../state/rule-series';
import { EvaluateRuleService } from './evaluate-rule.service';
import type { EvaluatedRule, EvaluatedRules, GroupEvaluation, StatesBefore } from './evaluation';
import { EvaluationOptions } from './evaluation-options';
import { GroupSeriesWriter } from './group-series-writer.task';
import { ResendAlertsService } from './resend-alerts.service';
import { orderRules, type RuleOrder } from './rule-order';
import { RuleConcurrencyLimit, runInOrder, type TaskSlot } from './run-in-order.task';
import { SystemRuleEvaluator } from './system-alerts/system-rule-evaluator.service';

/** The results of a group's rules, and the errors from writing their series. */
interface RulesRun {
  readonly evaluated: EvaluatedRules;
  /** Undefined if series are not stored. */
  readonly writeErrors: GroupSeriesWriter['problems'] | undefined;
}

/** Evaluates the rules of a group in the order of their dependencies, and writes their series. */
@Injectable()
export class RunRulesService {
  private readonly orders = new WeakMap<RuleGroup, RuleOrder>();
  private readonly concurrencyLimit: RuleConcurrencyLimit;

  constructor(
    private readonly configuredRules: EvaluateRuleService,
    private readonly systemRules: SystemRuleEvaluator,
    private readonly destination: SeriesDestination,
    private readonly resends: ResendAlertsService,
    options: EvaluationOptions,
    private readonly clock: Clock,
  ) {
    this.concurrencyLimit = new RuleConcurrencyLimit(options.maxConcurrentRules);
  }

  async run(context: Omit<GroupEvaluation, 'storesSeries'>, before: StatesBefore): Promise<RulesRun> {
    const { writer } = this.destination;
    const evaluation = { ...context, storesSeries: writer !== null };
    const resending = this.resends.start(evaluation, before);
    const series = writer && new GroupSeriesWriter(writer, evaluation, this.clock);
    const evaluated = await this.evaluateRules(evaluation, before, series).finally(() => void resending.stop());
    return { evaluated, writeErrors: series?.problems };
  }

  private async evaluateRules(
    queried: GroupEvaluation,
    before: StatesBefore,
    groupSeries: GroupSeriesWriter | null,
  ): Promise<EvaluatedRules> {
    const { concurrencyLimit } = this;
    const { group, signal } = queried;
    const rules = group.file === SYSTEM_FILE ? this.systemRules : this.configuredRules;
    const order = this.getOrder(group);
    const results = await rules.queryTogether(queried, order.independent);
    const slotsByRule = new Map<Rule, TaskSlot>();
    const evaluation = { ...queried, results, onDataCheck: (rule: Rule) => slotsByRule.get(rule)?.release() };
    const getState = ({ id }: Rule) =>
      [before.alerts.get(id) ?? NO_ALERTS, before.series.get(id) ?? NO_SERIES] as const;
    for (const { id } of group.rules) groupSeries?.collectRejection(id);
    const tasks = Array.from(group.rules.keys()).filter((at) => {
      const rule = group.rules[at]!;
      return groupSeries?.problems.has(rule.id) || !rules.changesNothing(evaluation, rule, ...getState(rule));
    });
    const evaluated: EvaluatedRule[] = [];
    const evaluate = async (at: number, slot: TaskSlot): Promise<void> => {
      const rule = group.rules[at]!;
      slotsByRule.set(rule, slot);
      const result = await rules.evaluate(evaluation, rule, ...getState(rule));
      evaluated[at] = result;
      const written = { ruleId: rule.id, samples: result.samplesToWrite };
      await groupSeries?.add(written, order.series[at]!);
    };
    const { concurrency } = group;
    if (tasks.length > 0) await runInOrder(order.after, evaluate, { tasks, concurrency, concurrencyLimit, signal });
    await groupSeries?.finish();
    return new Map(tasks.flatMap((at) => (evaluated[at] ? [[group.rules[at]!, evaluated[at]]] : [])));
  }

  private getOrder(group: RuleGroup): RuleOrder {
    return getOrAdd(this.orders, group, () => orderRules(group.rules));
  }
}
