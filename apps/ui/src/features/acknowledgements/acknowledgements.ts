import type {
  AcknowledgedGroup,
  NewAcknowledgement,
  NewReassignment,
  Reassigned,
  Unacknowledgement,
} from '@tocsin/api/acknowledgements';
import type { Alert } from '@tocsin/api/live-events';
import { formatMatcher } from '@tocsin/labels/matchers/matcher';
import { mapConcurrently, requestChange, RequestError } from '../../api/request';
import { rememberUserName, getUserName } from '../../browser/local-storage';
import type { AlertsAndGroups } from '../../live/snapshot';

/** A 404 doesn't say whether the alerts resolved or timed out with no data. */
const ALERTS_ENDED =
  'Tocsin has no current data for these alerts, and the problem may go on. See History for how they ended.';

/** The alerts to acknowledge, and the IDs of the alert groups in which to acknowledge them. */
export interface AcknowledgeTarget {
  readonly groups: readonly string[];
  readonly alerts: readonly Alert[];
}

/** The alerts that were acknowledged. Omits groups that someone else acknowledged first or whose alerts resolved. */
export interface Acknowledged extends AcknowledgeTarget {
  /** The name that others see. It includes the login name if the request was authenticated. */
  readonly by: string;
}

/**
 * Acknowledges the alerts, with one request for each group.
 * Throws if all of them have ended, or if someone else already acknowledged them and `body.replace` is false.
 */
export async function acknowledgeAlerts(
  target: AcknowledgeTarget,
  body: Omit<NewAcknowledgement, 'alerts'> & { readonly by: string },
): Promise<Acknowledged> {
  rememberUserName(body.by);
  const results = await mapConcurrently(listAlertsByGroup(target), async ({ id, alerts }) => {
    const request = requestChange<AcknowledgedGroup>(toAcknowledgementPath(id), 'POST', { ...body, alerts });
    const result = await ignoreNotFound(request);
    return result === null ? [] : [{ id, ...result }];
  });
  const firing = results.flat();
  if (firing.length === 0) throw new Error(ALERTS_ENDED);
  const acknowledged = firing.filter(({ kept }) => kept !== true);
  const by = acknowledged[0]?.by;
  if (by === undefined) throw new Error(`already acknowledged by ${firing[0]?.by}`);
  const ids = acknowledged.map(({ id }) => id);
  return { by, groups: ids, alerts: target.alerts.filter(({ groups }) => groups.some((id) => ids.includes(id))) };
}

/** Reassigns the alerts, with one request for each group. Returns who is paged. Throws if all of them have ended. */
export async function reassignAlerts(
  target: AcknowledgeTarget,
  body: Omit<NewReassignment, 'alerts'> & { readonly by: string },
): Promise<readonly string[]> {
  rememberUserName(body.by);
  const results = await mapConcurrently(listAlertsByGroup(target), ({ id, alerts }) => {
    const path = `tocsin/v1/groups/${encodeURIComponent(id)}/reassignment`;
    return ignoreNotFound(requestChange<Reassigned>(path, 'POST', { ...body, alerts }));
  });
  const assignees = new Set(results.flatMap((result) => result?.to ?? []));
  if (assignees.size === 0) throw new Error(ALERTS_ENDED);
  return [...assignees];
}

/** Removes the acknowledgements that the person `of` made on these alerts. `by` is the person who removes them. */
export async function unacknowledge(target: AcknowledgeTarget, by: string, of: string): Promise<void> {
  const query = new URLSearchParams({ by, of }).toString();
  await mapConcurrently(listAlertsByGroup(target), ({ id, alerts }) => {
    const body: Unacknowledgement = { alerts };
    return ignoreNotFound(requestChange(`${toAcknowledgementPath(id)}?${query}`, 'DELETE', body));
  });
}

/**
 * Undoes the acknowledgements that `by` made. `current` holds the latest alerts by fingerprint.
 * Throws if someone else has since taken over all of the alerts.
 */
export async function undoAcknowledgement(
  target: AcknowledgeTarget,
  by: string,
  current: ReadonlyMap<string, Pick<Alert, 'acknowledgements'>>,
): Promise<void> {
  // An alert may still look unacknowledged because the live update is on its way. Assume that `by` acknowledged it.
  const owners = listAlertsByGroup(target).map(({ id, alerts }) => {
    return { id, people: alerts.map((one) => current.get(one)?.acknowledgements?.[id]?.by ?? by) };
  });
  const groups = owners.filter(({ people }) => people.includes(by)).map(({ id }) => id);
  if (groups.length === 0) throw new Error(`${owners[0]?.people[0]} has taken over.`);
  await unacknowledge({ groups, alerts: target.alerts }, getUserName(), by);
}

/** Lists the fingerprints of the alerts in each group, omitting groups that contain none of the alerts. */
function listAlertsByGroup({
  groups,
  alerts,
}: AcknowledgeTarget): readonly { id: string; alerts: readonly string[] }[] {
  const fingerprintsIn = (id: string): readonly string[] =>
    alerts.filter((alert) => alert.groups.includes(id)).map(({ fingerprint }) => fingerprint);
  return groups.map((id) => ({ id, alerts: fingerprintsIn(id) })).filter((group) => group.alerts.length > 0);
}

/** Returns null for a 404, which means that the alerts ended and the group or its acknowledgement is gone. */
async function ignoreNotFound<Result>(result: Promise<Result>): Promise<Result | null> {
  try {
    return await result;
  } catch (error) {
    if (error instanceof RequestError && error.status === 404) return null;
    throw error;
  }
}

function toAcknowledgementPath(groupId: string): string {
  return `tocsin/v1/groups/${encodeURIComponent(groupId)}/acknowledgement`;
}

/**
 * Describes groups by the alert name and `group_by` labels that all of their alerts share: `DiskFull cluster="eu1"`.
 * Returns '' if they share none.
 */
export function describeGroups(ids: readonly string[], { alerts, groups }: AlertsAndGroups): string {
  const [first, ...others] = alerts.filter((alert) => alert.groups.some((id) => ids.includes(id)));
  const names = new Set(['alertname', ...ids.flatMap((id) => Object.keys(groups.get(id)?.labels ?? {}))]);
  const common = [...names].flatMap((name) => {
    const value = first?.labels[name] ?? '';
    return value !== '' && others.every(({ labels }) => labels[name] === value)
      ? [{ name, op: '=' as const, value }]
      : [];
  });
  return common.map((matcher) => (matcher.name === 'alertname' ? matcher.value : formatMatcher(matcher))).join(' ');
}
