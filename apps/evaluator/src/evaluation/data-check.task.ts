import { getOrAdd, unique } from '@tocsin/common/collections';
import type { Clock } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import { printExpression } from '@tocsin/promql/print-expression';
import type { Datasource, QueryVector } from '../datasource/datasource';
import type { Rule } from '../rules/rule-group';
import { type GroupEvaluation, getQueryTimeMs } from './evaluation';
import { BackgroundChecks, limitCheckQueries } from './missing-data/background-checks.task';

const SERIES_CHECK_MS = 3_600_000;
const SERIES_CHECK_SPREAD_MS = 600_000;

/** Returns a stable delay for a rule's first check. The rule ID is a hash, so the delays are spread evenly. */
function getFirstCheckDelayMs({ id }: Rule): number {
  return Number.parseInt(id.slice(0, 8), 16) % SERIES_CHECK_SPREAD_MS;
}

interface SeriesCheck {
  /** Time of the last check, or when the rule was added. */
  sinceMs: number;
  /** Time until the next check, ms. */
  waitMs: number;
}

/** Checks whether the datasource has the series that rules read. */
export class DataCheck {
  private readonly seriesChecks = new WeakMap<Rule, SeriesCheck>();
  /** The rules for which the last finished check found no series. */
  private readonly rulesWithoutSeries = new WeakSet<Rule>();
  private readonly checks: BackgroundChecks<boolean>;
  private readonly query: Datasource['query'];

  constructor(datasource: Datasource, clock: Clock) {
    this.checks = new BackgroundChecks(clock);
    this.query = limitCheckQueries(datasource);
  }

  /**
   * Returns whether none of the series that the rule selects exist. Checks at most once an hour, and staggers the first
   * checks over ten minutes.
   */
  async hasNoSeries(evaluation: GroupEvaluation, rule: Rule, result: QueryVector): Promise<boolean> {
    if (result.samples.length > 0 || !result.isComplete) return false;
    if (result.seriesFetched !== undefined) return result.seriesFetched === 0;
    const atMs = getQueryTimeMs(evaluation);
    const known = getOrAdd(this.seriesChecks, rule, () => ({ sinceMs: atMs, waitMs: getFirstCheckDelayMs(rule) }));
    if (!hasPassed(known.waitMs, known.sinceMs, atMs)) return this.rulesWithoutSeries.has(rule);
    Object.assign(known, { sinceMs: atMs, waitMs: SERIES_CHECK_MS });
    return !(await this.hasSeries(evaluation, rule, result));
  }

  /**
   * Returns whether any series that the rule reads exists. If the query for this is slow, returns the result of the
   * previous check instead of waiting.
   */
  async hasSeries(evaluation: GroupEvaluation, rule: Rule, result: QueryVector): Promise<boolean> {
    if (result.seriesFetched !== undefined) return result.seriesFetched > 0;
    if (rule.reads === null || rule.reads.length === 0) return true;
    const counts = rule.reads.map((selector) => `count(${printExpression(selector)})`);
    const expr = unique(counts).join(' or ');
    await this.checks.run(evaluation, rule, () => this.checkSeries(evaluation, rule, expr));
    return !this.rulesWithoutSeries.has(rule);
  }

  /**
   * Returns whether `expr` finds any series, and updates `rulesWithoutSeries`, even if the evaluation has stopped
   * waiting.
   */
  private async checkSeries(evaluation: GroupEvaluation, rule: Rule, expr: string): Promise<boolean> {
    const { group, signal } = evaluation;
    const counted = await this.query(expr, getQueryTimeMs(evaluation), signal, group.queryExtras);
    // If the query failed or its result is incomplete, assume that the series exist.
    const hasSeries = counted.kind === 'failed' || !counted.isComplete || counted.samples.length > 0;
    if (hasSeries) this.rulesWithoutSeries.delete(rule);
    else this.rulesWithoutSeries.add(rule);
    return hasSeries;
  }
}
