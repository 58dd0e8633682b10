import { formatCount } from '@tocsin/common/format-count';
import type { AuditedChange } from '@tocsin/http/server/access/audit-log';
import type { Labels } from '@tocsin/labels/label-set';
import { formatLabelMatchers } from '@tocsin/labels/matchers/matcher';

const VERBS = { acknowledge: 'acknowledged', unacknowledge: 'unacknowledged', reassign: 'reassigned' };

/** Describes for the audit log that `alerts` alerts of a group were acknowledged, unacknowledged, or reassigned. */
export function describeAcknowledgementChange(
  action: keyof typeof VERBS,
  group: { readonly id: string; readonly labels: Labels },
  alerts: number,
): AuditedChange {
  const count = formatCount(alerts, 'alert');
  const labels = formatLabelMatchers(group.labels);
  return { action, id: group.id, summary: `${VERBS[action]} ${count}${labels && ` of ${labels}`}` };
}

/** Describes such a change if its result is unknown. See `recordIfApplied`. */
export function describeGroupChange(action: keyof typeof VERBS, groupId: string): AuditedChange {
  return { action, id: groupId, summary: `${VERBS[action]} alerts` };
}
