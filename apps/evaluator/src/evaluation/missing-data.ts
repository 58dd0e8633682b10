import { fnv1a64Hex } from '@tocsin/labels/fingerprint';
import type { DatasourceResult, QueryVector } from '../datasource/datasource';
import type { MissingDataPolicies, Rule } from '../rules/rule-group';
import type { RuleAlerts, Verdicts } from '../state/alert-state';
import type { LatestEvaluation } from '../state/group-states.service';
import type { KeptAlerts, RuleProblem } from '../state/rule-state-codec';

/** A query result after the rule's policies for missing data were applied. */
export interface InterpretedResult {
  /** Null: unknown, so alerts stay as they are. */
  readonly result: QueryVector | null;
  /** Why the rule failed; null if it succeeded. */
  readonly error: string | null;
  /** Missing data that the rule asks to be alerted about; null if there is none. */
  readonly problem: Extract<RuleProblem, 'query-failed' | 'partial'> | null;
}

const EMPTY: QueryVector = { kind: 'vector', samples: [], isComplete: true, warnings: [] };

/** Applies `on_error` and `on_partial`. */
export function interpretResult(
  result: DatasourceResult,
  { onError, onPartial }: MissingDataPolicies,
): InterpretedResult {
  if (result.kind === 'failed') {
    return {
      result: onError === 'resolve' ? EMPTY : null,
      error: result.reason,
      problem: onError === 'alert' ? 'query-failed' : null,
    };
  }
  if (result.isComplete) return { result, error: null, problem: null };
  // Alerts resolve only if they are missing in a complete result.
  const known = { ...result, isComplete: onPartial === 'resolve' };
  return { result: known, error: null, problem: onPartial === 'alert' ? 'partial' : null };
}

/** The last complete result of a rule before an evaluation. See `LastResult`. */
export function lastResultBefore(
  {
    previous,
    evaluationTimeMs,
  }: { readonly previous?: LatestEvaluation | undefined; readonly evaluationTimeMs: number },
  rule: Rule,
): { readonly expr: string; readonly atMs: number } {
  const { expr = exprHash(rule), atMs = Infinity } = previous?.summary.rules[rule.id]?.lastResult ?? {};
  return { expr, atMs: Math.min(atMs, previous?.evaluationTimeMs ?? evaluationTimeMs) };
}

const hashes = new WeakMap<Rule, string>();

export function exprHash(rule: Rule): string {
  let hash = hashes.get(rule);
  if (hash === undefined) hashes.set(rule, (hash = fnv1a64Hex(rule.expr).slice(-8)));
  return hash;
}

/** Counts the firing alerts whose whole job is without data. Undefined: there are none. */
export function keptAlerts(alerts: RuleAlerts, verdicts: Verdicts): readonly KeptAlerts[] | undefined {
  const jobs = [...verdicts].flatMap(([key, verdict]) => {
    return verdict.kind === 'doubt' && alerts.get(key)?.state.phase === 'firing' ? (verdict.silentJob ?? []) : [];
  });
  if (jobs.length === 0) return undefined;
  jobs.sort((a, b) => a.sinceMs - b.sinceMs);
  return Array.from(Map.groupBy(jobs, ({ job }) => job).values(), (same) => ({ ...same[0]!, count: same.length }));
}
