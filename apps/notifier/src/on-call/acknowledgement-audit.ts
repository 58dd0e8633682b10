import type { AuditedChange } from '@tocsin/http/access/audit-log';
import type { Labels } from '@tocsin/labels/label-set';
import { formatLabelMatchers } from '@tocsin/labels/matchers/matcher';

/** Describes for the audit log that `alerts` alerts of a group were acknowledged or unacknowledged. */
export function describeAcknowledgementChange(
  action: 'acknowledge' | 'unacknowledge',
  group: { readonly id: string; readonly labels: Labels },
  alerts: number,
): AuditedChange {
  const count = alerts === 1 ? '1 alert' : `${alerts} alerts`;
  const labels = formatLabelMatchers(group.labels);
  return { action, id: group.id, summary: `${action}d ${count}${labels && ` of ${labels}`}` };
}
