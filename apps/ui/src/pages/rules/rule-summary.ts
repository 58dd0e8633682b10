import type { MatrixSeries } from '@tocsin/api/queries';
import type { AlertingRule, Rule } from '@tocsin/api/rules';
import { appendTo } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { chooseValueFormat } from '@tocsin/go-template/value-format';
import { readAlertName } from '@tocsin/labels/label-set';
import { findComparison } from '@tocsin/promql/condition';
import type { Period } from '../../features/graph/chart-data';
import { getLabel } from '../../live/alert-properties';
import { formatShortDuration } from '../../time/format-time';

const COMPARISON_WORDS = {
  '>': 'Above',
  '>=': 'At least',
  '<': 'Below',
  '<=': 'At most',
  '==': 'Equal to',
  '!=': 'Not',
} as const;

/** Says when a rule fires, such as `Above 300 for 2m`. Null if its expression has no single threshold. */
export function describeThreshold(rule: Rule): string | null {
  if (rule.type !== 'alerting') return null;
  const comparison = findComparison(rule.query);
  if (comparison === null) return null;
  const text = `${COMPARISON_WORDS[comparison.operator]} ${chooseValueFormat(rule.annotations)(comparison.threshold)}`;
  return rule.duration > 0 ? `${text} for ${formatShortDuration(rule.duration * 1_000)}` : text;
}

/** Formats the value of the alert that is furthest past the threshold. Null without a threshold or without alerts. */
export function formatWorstValue({ query, active, annotations, datasourceType }: AlertingRule): string | null {
  // The threshold of a rule on logs is in its last filter, such as `errors:>10`.
  const operator = datasourceType === 'vlogs' ? query.match(/[<>]/g)?.at(-1) : findComparison(query)?.operator;
  if (operator === undefined || active === undefined) return null;
  const value = Number(operator.startsWith('<') ? active.lowestValue : active.highestValue);
  return Number.isFinite(value) ? chooseValueFormat(annotations)(value) : null;
}

/** Says how many of the rule's alerts have no data and why, or returns '' if there are none. */
export function describeNoData(rule: Rule): string {
  if (rule.type !== 'alerting' || rule.noData === undefined) return '';
  const { alerts, reason } = rule.noData;
  return `No data for ${formatCount(alerts, 'alert')}${alerts > 1 ? ', for example' : ''}: ${reason}`;
}

/** The periods in which alerts of one name and severity were firing, oldest first. */
export interface FiringPeriods {
  readonly severity: string;
  readonly periods: readonly Period[];
}

/** The firing periods of the last 24 hours, by alert name. */
export type FiringHistory = ReadonlyMap<string, readonly FiringPeriods[]>;

/** Converts series with the labels `alertname` and `severity`, in which each sample covers the `stepMs` before it. */
export function toFiringHistory(series: readonly MatrixSeries[], stepMs: number): FiringHistory {
  const history = new Map<string, FiringPeriods[]>();
  for (const { metric, values = [] } of series) {
    const periods: Period[] = [];
    for (const [seconds] of values) {
      const endMs = Math.round(seconds * 1_000);
      const continued = periods.at(-1)?.endMs === endMs - stepMs ? periods.pop() : undefined;
      periods.push({ startMs: continued?.startMs ?? endMs - stepMs, endMs });
    }
    appendTo(history, readAlertName(metric), { severity: getLabel(metric, 'severity'), periods });
  }
  return history;
}

/** Returns when a rule was firing. Rules often share a name, so a fixed `severity` label must match, too. */
export function listFiringPeriods(history: FiringHistory, { type, name, labels }: Rule): Period[] {
  const severity = getLabel(labels, 'severity');
  const isFixed = severity !== '' && !severity.includes('{{');
  const candidates = type === 'alerting' ? (history.get(name) ?? []) : [];
  return candidates.filter((one) => !isFixed || one.severity === severity).flatMap(({ periods }) => periods);
}
