import { nullLog } from '@tocsin/common/log/log';
import type { BuildInfo } from '@tocsin/common/metrics/build-info';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import type { Clock } from '@tocsin/common/time/clock';
import type { Datasource, DatasourceResult } from '../datasource/datasource';
import { EvaluatorMetrics } from '../metrics/evaluator.metrics';
import { AS_PROMETHEUS } from '../missing-data/alert-ends.service';
import { parseRuleFile } from '../rules/parse-rule-files';
import type { Rule } from '../rules/rule-group';
import type { External } from '../rules/rule-template';
import { NO_ALERTS } from '../state/alert-state';
import { NO_SERIES } from '../state/recorded-series';
import { DataCheckService } from './data-check.service';
import { type EvaluatedRule, EvaluateRuleService } from './evaluate-rule.service';

export type TriedRule =
  | { readonly kind: 'invalid'; readonly error: string }
  | {
      readonly kind: 'tried';
      readonly rule: Rule;
      /** The result of the rule's expression. */
      readonly result: DatasourceResult;
      readonly outcome: EvaluatedRule;
    };

/** Evaluates a rule that is in no file, without state. Nothing is sent, written or saved. */
export class TryRuleService {
  private readonly metrics: EvaluatorMetrics;

  constructor(
    private readonly datasource: Datasource,
    private readonly external: () => External,
    private readonly clock: Clock,
    build: BuildInfo,
  ) {
    // These evaluations are not counted: nothing reads this registry.
    this.metrics = new EvaluatorMetrics(new MetricsRegistry(false), build);
  }

  /** `entry`: a rule as in a rule file. */
  async tryRule(entry: unknown, atMs: number, signal: AbortSignal): Promise<TriedRule> {
    const text = JSON.stringify({ groups: [{ name: 'tried', rules: [entry] }] });
    // Language `any`, because the datasource checks the expression.
    const defaults = { intervalMs: 60_000, queryOffsetMs: 0 };
    const options = { defaults, nameMode: 'utf8', language: 'any' } as const;
    const parsed = parseRuleFile('rule', text, options);
    if (!parsed.ok) return { kind: 'invalid', error: parsed.errors.join('\n') };
    const [group] = parsed.groups;
    const rule = group?.rules[0];
    if (group === undefined || rule === undefined) return { kind: 'invalid', error: 'no rule' };

    let ruleResult: DatasourceResult | null = null;
    const datasource: Datasource = {
      query: async (...query) => {
        const result = await this.datasource.query(...query);
        ruleResult ??= result;
        return result;
      },
      close: async () => {},
    };
    const rules = new EvaluateRuleService({
      datasource,
      dataCheck: new DataCheckService(datasource),
      ends: AS_PROMETHEUS,
      external: this.external,
      settings: { resendDelayMs: 0, forOutageToleranceMs: 0, findsMissingSeries: false },
      metrics: this.metrics,
      clock: this.clock,
      log: nullLog,
    });
    const evaluation = { group, evaluationTimeMs: atMs, unevaluatedMs: 0, signal, storesSeries: true };
    const outcome = await rules.evaluate(evaluation, rule, NO_ALERTS, NO_SERIES);
    return { kind: 'tried', rule, result: ruleResult ?? { kind: 'failed', reason: 'no query was sent' }, outcome };
  }
}
