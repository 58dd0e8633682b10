import { Injectable } from '@nestjs/common';
import { getOrAdd } from '@tocsin/common/collections';
import type { RuleGroup } from '../rules/rule-group';

/** One past evaluation of a rule, as the API reports it. */
export interface RuleEvaluation extends GroupTimes, RuleOutcome {
  readonly query: string;
}

/**
 * The timing of a group evaluation. Rules with an empty result have no timing of their own, and report these values.
 */
interface GroupTimes {
  readonly evaluationTimeMs: number;
  /** The evaluation time minus the query offset of the group, epoch ms. */
  readonly queryAtMs: number;
  readonly startedAtMs: number;
  readonly durationMs: number;
}

interface RuleOutcome extends Omit<GroupTimes, 'queryAtMs'> {
  /** Number of series in the result; 0 if it failed. */
  readonly sampleCount: number;
  /** Null if the evaluation succeeded. */
  readonly error: string | null;
}

/** Number of evaluations that are kept for each rule. */
export const KEPT_EVALUATIONS = 20;

/** The last evaluations of each rule by this instance. They are in memory only. */
@Injectable()
export class EvaluationHistory {
  private readonly groups = new Map<string, RecentGroup>();

  /** Returns a rule's evaluations, newest first. Empty if this instance hasn't evaluated the rule. */
  of(groupId: string, ruleId: string): readonly RuleEvaluation[] {
    const recent = this.groups.get(groupId);
    const outcomes = recent?.rules.get(ruleId)?.latestFirst() ?? [];
    return (recent?.evaluations ?? []).flatMap(({ rules, ...times }): RuleEvaluation[] => {
      const rule = rules.find(({ id }) => id === ruleId);
      if (rule === undefined) return [];
      const outcome = outcomes.find(({ evaluationTimeMs }) => evaluationTimeMs === times.evaluationTimeMs);
      return [{ ...EMPTY_OUTCOME, ...times, ...outcome, query: rule.expr }];
    });
  }

  /** Records a group evaluation. Each rule counts as having had an empty result unless `addRule` is called for it. */
  add({ id, rules }: Pick<RuleGroup, 'id' | 'rules'>, times: GroupTimes): void {
    const recent = getOrAdd(this.groups, id, () => ({ evaluations: [], rules: new Map() }));
    if (recent.evaluations[0]?.rules !== rules) removeOthers(recent.rules, rules);
    recent.evaluations.unshift({ ...times, rules });
    recent.evaluations.length = Math.min(recent.evaluations.length, KEPT_EVALUATIONS);
  }

  addRule(groupId: string, ruleId: string, outcome: RuleOutcome): void {
    const rules = this.groups.get(groupId)?.rules;
    if (rules !== undefined) getOrAdd(rules, ruleId, () => new RecentOutcomes()).add(outcome);
  }

  forget(groupId: string): void {
    this.groups.delete(groupId);
  }
}

const EMPTY_OUTCOME = { sampleCount: 0, error: null };

interface RecentGroup {
  /** Latest first. */
  readonly evaluations: (GroupTimes & Pick<RuleGroup, 'rules'>)[];
  /** The outcomes by rule ID. Evaluations that were skipped because of an empty result aren't stored. */
  readonly rules: Map<string, RecentOutcomes>;
}

function removeOthers(outcomes: Map<string, unknown>, rules: RuleGroup['rules']): void {
  const ids = new Set(rules.map(({ id }) => id));
  for (const ruleId of outcomes.keys()) if (!ids.has(ruleId)) outcomes.delete(ruleId);
}

const NUMBERS = ['evaluationTimeMs', 'startedAtMs', 'durationMs', 'sampleCount'] as const;

/**
 * A ring buffer of outcomes. It packs the numbers into a typed array to save memory when there are thousands of rules.
 */
class RecentOutcomes {
  private readonly numbers = new Float64Array(KEPT_EVALUATIONS * NUMBERS.length);
  /** Empty until the rule fails. */
  private readonly errors: (string | null)[] = [];
  private count = 0;

  add(outcome: RuleOutcome): void {
    const at = this.count++ % KEPT_EVALUATIONS;
    NUMBERS.forEach((name, n) => (this.numbers[at * NUMBERS.length + n] = outcome[name]));
    if (outcome.error !== null || this.errors.length > 0) this.errors[at] = outcome.error;
  }

  latestFirst(): RuleOutcome[] {
    return Array.from({ length: Math.min(this.count, KEPT_EVALUATIONS) }, (_, back) => {
      const at = (this.count - 1 - back) % KEPT_EVALUATIONS;
      const [evaluationTimeMs = 0, startedAtMs = 0, durationMs = 0, sampleCount = 0] = this.numbers.subarray(
        at * NUMBERS.length,
      );
      return { evaluationTimeMs, startedAtMs, durationMs, sampleCount, error: this.errors[at] ?? null };
    });
  }
}
