import { Injectable } from '@nestjs/common';
import { getOrAdd, sumBy } from '@tocsin/common/collections';
import { Log, createFailureLog, type FailureLog } from '@tocsin/common/log/log';
import { formatStack } from '@tocsin/common/log/stack';
import { EvaluatorMetrics, toGroupLabel } from '../rules/metrics/evaluator.metrics';
import { toLogFields, type Rule, type RuleGroup } from '../rules/rule-group';
import type { LatestEvaluation } from '../state/group-states.service';
import type { RuleHealth } from '../state/rule-state-codec';
import { NO_REMOTE_WRITE } from './evaluate-rule.service';
import type { EvaluatedRules } from './evaluation';
import { EvaluationHistory } from './evaluation-history';

/** Adds evaluations to the history and the metrics, and logs failures when they start, change or end. */
@Injectable()
export class EvaluationReportService {
  private readonly evaluationFailures = new Map<string, FailureLog>();
  private readonly saveFailures = new Map<string, FailureLog>();
  /** The last logged error of each rule. */
  private readonly templateFailures = new WeakMap<Rule, string>();
  private readonly remoteWriteMissing: FailureLog;

  constructor(
    private readonly history: EvaluationHistory,
    private readonly metrics: EvaluatorMetrics,
    private readonly log: Log,
  ) {
    this.remoteWriteMissing = createFailureLog(log);
  }

  evaluated(group: RuleGroup, { evaluationTimeMs, summary }: LatestEvaluation, evaluated: EvaluatedRules): void {
    this.metrics.groupEvaluated(
      group,
      summary,
      sumBy(evaluated.values(), ({ sampleCount }) => sampleCount),
    );
    const { evaluatedAtMs: startedAtMs, rules: health, quiet } = summary;
    const fields = toLogFields(group);
    const queryAtMs = evaluationTimeMs - group.queryOffsetMs;
    this.history.add(group, { evaluationTimeMs, queryAtMs, startedAtMs, durationMs: quiet?.durationMs ?? 0 });
    for (const [rule, { evaluatedAtMs, durationMs, sampleCount, problems }] of evaluated) {
      const error = health[rule.id]?.lastError || null;
      const times = { evaluationTimeMs, startedAtMs: evaluatedAtMs, durationMs };
      this.history.addRule(group.id, rule.id, { ...times, sampleCount, error });
      if (rule.debug) {
        const details = { rule: rule.name, evaluationTimeMs, durationMs, sampleCount, err: error };
        this.log.info('Rule evaluated', { ...fields, ...details });
      }
      if (problems.includes('template')) this.templateFailed(group, rule, error ?? '');
    }

    const rules = [...evaluated.keys()];
    if (rules.some(({ id }) => health[id]?.lastError === NO_REMOTE_WRITE)) {
      this.remoteWriteMissing.failed('Recording rules are not evaluated', NO_REMOTE_WRITE);
    }
    const failed = rules.filter(({ id }) => isUnreportedFailure(health[id]));
    const failure = this.getFailureLog(this.evaluationFailures, group);
    const [first] = failed;
    if (!first) return failure.recovered('Rules can be evaluated again', fields);
    const counts = { rule: first.name, failed: failed.length, rules: group.rules.length };
    failure.failed('Evaluating rules failed', health[first.id]?.lastError, { ...fields, ...counts });
  }

  restored(group: RuleGroup, durationMs: number): void {
    this.metrics.all.restoreDuration.set(toGroupLabel(group), durationMs / 1000);
  }

  /** Counts a stored state whose time was in the future. */
  timeCorrected(group: RuleGroup): void {
    this.metrics.all.timesCorrected.inc(toGroupLabel(group));
  }

  cleanedUp(group: RuleGroup, alerts: number): void {
    if (alerts > 0) this.log.info('Removed rule group: its alerts are resolved', { ...toLogFields(group), alerts });
  }

  saved(group: RuleGroup): void {
    this.getFailureLog(this.saveFailures, group).recovered('Rule states can be saved again', toLogFields(group));
  }

  saveFailed(group: RuleGroup, error: unknown): void {
    this.getFailureLog(this.saveFailures, group).failed('Rule states could not be saved', error, toLogFields(group));
  }

  /** Logs an exception from writing a rule's series. A writer returns its expected failures, so this is a bug. */
  writeThrew(group: RuleGroup, ruleId: string, error: unknown): void {
    const rule = group.rules.find(({ id }) => id === ruleId)?.name;
    const fields = { ...toLogFields(group), rule, err: error, stack: formatStack(error) };
    this.log.error('Unexpected error while writing the series of a rule', fields);
  }

  /** Removes a group from memory. */
  forget(group: RuleGroup): void {
    this.history.forget(group.id);
    this.evaluationFailures.delete(group.id);
    this.saveFailures.delete(group.id);
  }

  private templateFailed(group: RuleGroup, rule: Rule, error: string): void {
    if (this.templateFailures.get(rule) === error) return;
    this.templateFailures.set(rule, error);
    this.log.warn('Expanding alert template failed', { ...toLogFields(group), rule: rule.name, err: error });
  }

  private getFailureLog(failures: Map<string, FailureLog>, group: RuleGroup): FailureLog {
    return getOrAdd(failures, group.id, () => createFailureLog(this.log));
  }
}

/** Returns whether a rule failed, except for template errors and missing remote write, which are logged separately. */
function isUnreportedFailure(health: RuleHealth | undefined): boolean {
  const isReported = health?.problems?.some((problem) => problem === 'no-remote-write' || problem === 'template');
  return health?.health === 'err' && isReported !== true;
}
