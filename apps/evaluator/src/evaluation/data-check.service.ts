import { getOrAdd } from '@tocsin/common/collections';
import { hasPassed } from '@tocsin/common/time/set-back';
import { printExpression } from '@tocsin/promql/print-expression';
import type { Datasource, QueryVector } from '../datasource/datasource';
import type { Rule } from '../rules/rule-group';
import { type GroupEvaluation, queryTime } from './evaluation';

const SERIES_CHECK_MS = 3_600_000;
const SERIES_CHECK_SPREAD_MS = 600_000;

/** A delay derived from the id, which is a hash. */
function delayOf({ id }: Rule): number {
  return Number.parseInt(id.slice(0, 8), 16) % SERIES_CHECK_SPREAD_MS;
}

interface SeriesCheck {
  hasNone: boolean;
  /** Time of the last check, or when the rule was added. */
  sinceMs: number;
  /** Time until the next check, ms. */
  waitMs: number;
}

/** Checks whether the datasource has the series that rules read. */
export class DataCheckService {
  private readonly seriesChecks = new WeakMap<Rule, SeriesCheck>();

  constructor(private readonly datasource: Datasource) {}

  /** Whether no series that the rule reads exists. This is checked at most once an hour, and first some minutes after
   *  the rule was added, so that not all rules are checked together. */
  async hasNoSeries(evaluation: GroupEvaluation, rule: Rule, result: QueryVector): Promise<boolean> {
    if (result.samples.length > 0 || !result.isComplete) return false;
    if (result.seriesFetched !== undefined) return result.seriesFetched === 0;
    const atMs = queryTime(evaluation);
    const known = getOrAdd(this.seriesChecks, rule, () => ({ hasNone: false, sinceMs: atMs, waitMs: delayOf(rule) }));
    if (!hasPassed(known.waitMs, known.sinceMs, atMs)) return known.hasNone;
    Object.assign(known, { sinceMs: atMs, waitMs: SERIES_CHECK_MS });
    known.hasNone = !(await this.hasSeries(evaluation, rule, result));
    return known.hasNone;
  }

  /** Whether any series that the rule reads exists. */
  async hasSeries(evaluation: GroupEvaluation, rule: Rule, result: QueryVector): Promise<boolean> {
    if (result.seriesFetched !== undefined) return result.seriesFetched > 0;
    if (rule.reads === null || rule.reads.length === 0) return true;
    const counts = rule.reads.map((selector) => `count(${printExpression(selector)})`);
    const expr = [...new Set(counts)].join(' or ');
    const { group, signal } = evaluation;
    const counted = await this.datasource.query(expr, queryTime(evaluation), signal, group.queryExtras);
    // After a failed query, series may exist.
    return counted.kind === 'failed' || !counted.isComplete || counted.samples.length > 0;
  }
}
