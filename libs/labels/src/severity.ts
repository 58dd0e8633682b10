// What the label `severity` means wherever Tocsin itself ranks or colors alerts. Routing gives the label no meaning.
import { type Labels, labelValue } from './label-set';

/** The levels of severity, most severe first. */
export const SEVERITIES = ['critical', 'error', 'warning', 'info', 'none'] as const;

export type Severity = (typeof SEVERITIES)[number];

/** The label values of each level, in lowercase. They are documented in `docs/reference/severity.md`. */
export const VALUES_BY_SEVERITY: Readonly<Record<Severity, readonly string[]>> = {
  critical: ['critical', 'page', 'emergency', 'fatal', 'high', 'p0', 'p1', 'sev0', 'sev1'],
  error: ['error'],
  warning: ['warning', 'warn', 'medium'],
  info: ['info', 'information', 'notice', 'low'],
  none: ['none'],
};

const SEVERITIES_BY_VALUE: ReadonlyMap<string, Severity> = new Map(
  SEVERITIES.flatMap((severity) => VALUES_BY_SEVERITY[severity].map((value) => [value, severity] as const)),
);

/** The label values that usually mean that someone must be paged. */
export const URGENT_VALUES: readonly string[] = [...VALUES_BY_SEVERITY.critical, ...VALUES_BY_SEVERITY.error];

/** The other known label values, which are usually left to a chat or a mailbox on purpose. */
export const MINOR_VALUES: readonly string[] = [...SEVERITIES_BY_VALUE.keys()].filter(
  (value) => !URGENT_VALUES.includes(value),
);

/** Returns the level of the `severity` label, whatever its case. A missing or unknown value counts as `warning`. */
export function getSeverity(labels: Labels): Severity {
  return SEVERITIES_BY_VALUE.get(labelValue(labels, 'severity')?.toLowerCase() ?? '') ?? 'warning';
}

/** Returns the sort key of an alert or a rule, from 0 for `critical` to 4 for `none`. */
export function getSeverityRank({ labels }: { readonly labels: Labels }): number {
  return SEVERITIES.indexOf(getSeverity(labels));
}

/** Returns the rank of the most severe alert, or the last rank if there are no alerts. */
export function getTopSeverityRank(alerts: readonly { readonly labels: Labels }[]): number {
  return alerts.reduce((top, alert) => Math.min(top, getSeverityRank(alert)), SEVERITIES.length - 1);
}

/** Returns whether a label value usually calls for a page, whatever its case. */
export function isUrgentSeverity(value = ''): boolean {
  return URGENT_VALUES.includes(value.toLowerCase());
}

/** Returns whether a label value is known to call for no page. An unknown one isn't, because it may be a typo. */
export function isMinorSeverity(value = ''): boolean {
  return MINOR_VALUES.includes(value.toLowerCase());
}
