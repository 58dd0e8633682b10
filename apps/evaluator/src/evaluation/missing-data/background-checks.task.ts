import { clamp } from '@tocsin/common/order';
import { type Clock, resultWithin } from '@tocsin/common/time/clock';
import pLimit from 'p-limit';
import type { Datasource } from '../../datasource/datasource';
import type { Rule, RuleGroup } from '../../rules/rule-group';

/** The longest time that an evaluation waits for a check, unless a quarter of the group's interval is shorter. */
const MAX_WAIT_MS = 1_000;

/** The most queries that one `limitCheckQueries` function runs at the same time. */
const MAX_CONCURRENT_QUERIES = 8;

/** The rule group evaluation during which Tocsin checks whether alerts have resolved or merely lost their data. */
export interface CheckedEvaluation {
  readonly group: RuleGroup;
  readonly evaluationTimeMs: number;
  /** Absent in the first evaluation of the group. */
  readonly previous?: { readonly evaluationTimeMs: number } | undefined;
  /** Called when a check starts for `rule`, so that the group's next rules needn't wait for the check. */
  readonly onDataCheck?: (rule: Rule) => void;
}

/** A check that did not finish during the evaluation that started it. */
interface LateCheck<Result> {
  readonly result: Promise<Result>;
  isDone: boolean;
  /** The time of the last evaluation that asked for the result, epoch ms. */
  askedAtMs: number;
}

/**
 * Runs checks of a rule's data so that they do not hold up the other rules of its group.
 *
 * The next rules start immediately. A slow check continues in the background, and a later evaluation gets its result.
 * A rule starts no further check until that one has finished or been discarded.
 */
export class BackgroundChecks<Result extends object | boolean> {
  private readonly lateChecksByRule = new WeakMap<Rule, LateCheck<Result>>();

  constructor(private readonly clock: Clock) {}

  /**
   * Returns the result of `check`, or that of a check that an earlier evaluation started. Null if the result is not
   * available yet.
   *
   * Rejects if the check rejects.
   */
  async run(evaluation: CheckedEvaluation, rule: Rule, check: () => Promise<Result>): Promise<Result | null> {
    const late = this.lateChecksByRule.get(rule);
    if (late?.isDone === false) {
      late.askedAtMs = evaluation.evaluationTimeMs;
      return null;
    }
    this.lateChecksByRule.delete(rule);
    // Use the earlier check's result only if the previous evaluation was still waiting for it. Otherwise it is stale.
    if (late && late.askedAtMs === evaluation.previous?.evaluationTimeMs) return late.result;

    evaluation.onDataCheck?.(rule);
    const running = check();
    const waitMs = Math.min(MAX_WAIT_MS, evaluation.group.intervalMs / 4);
    const result = await resultWithin(this.clock, waitMs, running);
    if (result === null) this.keepForLater(rule, running, evaluation.evaluationTimeMs);
    return result;
  }

  /** Forgets a check that an earlier evaluation started. It may keep running, but no evaluation gets its result. */
  discard(rule: Rule): void {
    this.lateChecksByRule.delete(rule);
  }

  /** Returns whether `run` would return the result of a check that an earlier evaluation started. */
  hasLateResult({ previous }: CheckedEvaluation, rule: Rule): boolean {
    const late = this.lateChecksByRule.get(rule);
    return late?.isDone === true && late.askedAtMs === previous?.evaluationTimeMs;
  }

  /** Hands the result of a running check to the evaluation after the one at `askedAtMs`, or to a later one. */
  keepForLater(rule: Rule, result: Promise<Result>, askedAtMs: number): void {
    const late: LateCheck<Result> = { result, isDone: false, askedAtMs };
    const markDone = () => (late.isDone = true);
    void result.then(markDone, markDone);
    this.lateChecksByRule.set(rule, late);
  }
}

/**
 * Returns a `query` function that uses at most a quarter of the datasource's concurrency, so that checks that hang
 * don't block rules.
 */
export function limitCheckQueries(datasource: Datasource): Datasource['query'] {
  const share = Math.floor((datasource.maxConcurrency ?? Infinity) / 4);
  const limit = pLimit(clamp(share, 1, MAX_CONCURRENT_QUERIES));
  return (...query) => limit(() => datasource.query(...query));
}
