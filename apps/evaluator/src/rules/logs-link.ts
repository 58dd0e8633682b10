import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { extractTimeDuration, findCountedLines, hasTimeRange, toAlertLabelName } from '../datasource/logsql';
import type { AlertingRule } from './rule-group';

/** The range of the link if a rule's `_time` filter isn't a plain duration. The filter itself narrows it further. */
const WIDE_RANGE = '7d';

/**
 * Returns a function that builds the parameters of an alert's link, which select the log lines that made it fire.
 * `endMs` is the time of the query that found them.
 */
export function prepareLogsLinks(
  rule: Pick<AlertingRule, 'expr' | 'labels'>,
  intervalMs: number,
): (labels: Labels, endMs: number) => string {
  const { expr } = rule;
  const range = hasTimeRange(expr)
    ? (extractTimeDuration(expr)?.duration ?? WIDE_RANGE)
    : formatPrometheusDuration(intervalMs);
  const fields = findCountedLines(expr).fields.filter((field) => !Object.hasOwn(rule.labels, toAlertLabelName(field)));
  return (labels, endMs) => {
    const filters = fields.flatMap((field) => {
      const value = labelValue(labels, toAlertLabelName(field));
      return value === undefined ? [] : `${JSON.stringify(field)}:=${JSON.stringify(value)}`;
    });
    const end = formatRfc3339Millis(endMs);
    return new URLSearchParams({ type: 'vlogs', range, end, filter: filters.join(' ') }).toString();
  };
}

/** Converts the parameters of an alert's link into a path in the web UI of VictoriaLogs. Null if it isn't about logs. */
export function toLogsUiPath(link: URLSearchParams): string | null {
  if (link.get('type') !== 'vlogs') return null;
  const counted = findCountedLines(link.get('g0.expr') ?? '').query;
  // With `_time:5m` in the query, the web UI would ignore the link's period, and show the five minutes before the click.
  const query = extractTimeDuration(counted)?.rest ?? counted;
  const filter = link.get('filter');
  const params = new URLSearchParams({
    // The line break ends any comment in the query's last line.
    query: filter ? `${query}\n| filter ${filter}` : query,
    'g0.range_input': link.get('range') ?? '',
    'g0.end_input': link.get('end') ?? '',
    'g0.relative_time': 'none',
  });
  return `/select/vmui/#/?${params.toString()}`;
}
