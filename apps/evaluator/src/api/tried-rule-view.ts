import type * as api from '@tocsin/api/rules';
import { formatFloat } from '@tocsin/go/number/format-float';
import { formatRfc3339Nano } from '@tocsin/go/time/rfc3339';
import { histogramText, type NativeHistogram } from '@tocsin/promql/native-histogram';
import type { TriedRule } from '../evaluation/try-rule.service';
import { activeAlerts } from './rule-view';

const MAX_SHOWN = 1_000;

/** The response with the result of a rule. */
export function triedRuleView(
  { rule, result, outcome }: Extract<TriedRule, { kind: 'tried' }>,
  atMs: number,
): api.TriedRule {
  const vector = result.kind === 'vector' ? result : { samples: [], warnings: [], infos: [], isComplete: true };
  const { samples, warnings, infos = [], isComplete } = vector;
  return {
    time: formatRfc3339Nano(atMs),
    query: rule.expr,
    sampleCount: samples.length,
    samples: samples.slice(0, MAX_SHOWN).map(({ labels, value }) => ({ labels, value: valueText(value) })),
    isComplete,
    warnings: [...warnings, ...infos],
    ...(outcome.error !== null && { error: outcome.error }),
    evaluationTime: outcome.durationMs / 1000,
    ...(rule.kind === 'alerting'
      ? { type: 'alerting', alerts: activeAlerts(outcome.alerts).slice(0, MAX_SHOWN) }
      : {
          type: 'recording',
          series: outcome.samplesToWrite
            .slice(0, MAX_SHOWN)
            .map(({ labels, value }) => ({ labels, value: value === 'stale' ? value : valueText(value) })),
        }),
  };
}

function valueText(value: number | NativeHistogram): string {
  return typeof value === 'number' ? formatFloat(value, 'e', -1) : histogramText(value);
}
