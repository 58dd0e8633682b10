import { isRecord } from '@tocsin/common/json';
import { machineClock } from '@tocsin/common/time/clock';
import type { CallMain } from '@tocsin/common/worker/channel';
import { serveTasks } from '@tocsin/common/worker/serve.worker';
import { formatFloat } from '@tocsin/go/number/format-float';
import { formatRfc3339Nano } from '@tocsin/go/time/rfc3339';
import { formatHistogram, type NativeHistogram } from '@tocsin/promql/native-histogram';
import { type DatasourceResult, EMPTY_RESULT, mayLackSeries } from '../datasource/datasource';
import { hasStatsPipe } from '../datasource/logsql';
import { createTrialEvaluator } from '../evaluation/evaluate-rule.service';
import type { EvaluatedRule } from '../evaluation/evaluation';
import { parseRuleFile } from '../rules/parse-rule-files';
import type { Rule } from '../rules/rule-group';
import type { ExternalSettings } from '../rules/rule-template';
import { NO_ALERTS } from '../state/alert-state';
import { NO_SERIES } from '../state/rule-series';
import { listActiveAlerts } from './rule-view';
import type * as api from '@tocsin/api/rules';

/** A request to the worker thread for a dry run of one rule. */
interface TryRuleTask {
  /** A rule as in a rule file. */
  readonly entry: unknown;
  readonly atMs: number;
  readonly external: ExternalSettings;
}

/** The outcome of a dry run: the rule's validation error, or the result of evaluating the rule. */
export type TryRuleResult =
  | { readonly kind: 'invalid'; readonly error: string }
  | { readonly kind: 'tried'; readonly rule: api.TriedRule };

const MAX_SHOWN = 1_000;

const tasks = { tryRule };

/** The tasks that `TryRuleClient` can run in this worker thread. */
export type TryRuleTasks = typeof tasks;

serveTasks(tasks);

/** Evaluates a submitted rule once, starting from an empty state. Sends no alerts, and writes nothing. */
async function tryRule({ entry, atMs, external }: TryRuleTask, call: CallMain): Promise<TryRuleResult> {
  const isOnLogs = isRecord(entry) && typeof entry['expr'] === 'string' && hasStatsPipe(entry['expr']);
  const type = isOnLogs ? 'vlogs' : 'prometheus';
  const text = JSON.stringify({ groups: [{ name: 'tried', type, query_offset: '0s', rules: [entry] }] });
  const defaults = { intervalMs: 60_000, queryOffsetMs: 0 };
  // Language `any`, because the datasource checks the expression.
  const parsed = parseRuleFile('rule', text, { defaults, nameMode: 'utf8', language: 'any' });
  if (!parsed.ok) return { kind: 'invalid', error: parsed.errors.join('\n') };
  const [group] = parsed.groups;
  const rule = group?.rules[0];
  if (group === undefined || rule === undefined) return { kind: 'invalid', error: 'no rule' };

  // Send queries through the main thread, which has the datasource's connections and credentials.
  const query = async (expr: string, queryAtMs: number) =>
    (await call('query', expr, queryAtMs, group.queryExtras.logsIntervalMs)) as DatasourceResult;
  const startedAtMs = machineClock.nowMs();
  const result = await query(rule.expr, atMs);
  const results = new Map([[rule, { ...result, durationMs: machineClock.nowMs() - startedAtMs }]]);
  const { signal } = new AbortController();
  const evaluation = { group, evaluationTimeMs: atMs, unevaluatedMs: 0, signal, storesSeries: true, results };
  const outcome = await createTrialEvaluator({ query }, external, machineClock).evaluate(
    evaluation,
    rule,
    NO_ALERTS,
    NO_SERIES,
  );
  return { kind: 'tried', rule: toTriedRuleView(rule, result, outcome, atMs) };
}

/** Builds the API response, with at most `MAX_SHOWN` samples, alerts, or series. */
function toTriedRuleView(rule: Rule, result: DatasourceResult, outcome: EvaluatedRule, atMs: number): api.TriedRule {
  const vector = result.kind === 'vector' ? result : EMPTY_RESULT;
  const { samples, warnings, infos = [] } = vector;
  return {
    time: formatRfc3339Nano(atMs),
    query: rule.expr,
    sampleCount: samples.length,
    samples: samples.slice(0, MAX_SHOWN).map(({ labels, value }) => ({ labels, value: valueText(value) })),
    isComplete: !mayLackSeries(vector),
    warnings: [...warnings, ...infos],
    ...(outcome.error !== null && { error: outcome.error }),
    evaluationTime: outcome.durationMs / 1000,
    ...(rule.kind === 'alerting'
      ? { type: 'alerting', alerts: listActiveAlerts(outcome.alerts).slice(0, MAX_SHOWN) }
      : {
          type: 'recording',
          series: outcome.samplesToWrite
            .slice(0, MAX_SHOWN)
            .map(({ labels, value }) => ({ labels, value: value === 'stale' ? value : valueText(value) })),
        }),
  };
}

function valueText(value: number | NativeHistogram): string {
  return typeof value === 'number' ? formatFloat(value, 'e', -1) : formatHistogram(value);
}
