import type { AcknowledgedGroup, NewAcknowledgement, Unacknowledgement } from '@tocsin/api/acknowledgements';
import type { Alert } from '@tocsin/api/live-events';
import { formatMatcher } from '@tocsin/labels/matchers/matcher';
import { inTurn, requestChange, RequestError } from '../api/request.client';
import { rememberUserName, userName } from '../browser/local-storage.client';
import type { Snapshot } from '../live/snapshot';

/** Alerts, and the IDs of the notification groups in which they are acknowledged. */
export interface AcknowledgeTarget {
  readonly groups: readonly string[];
  readonly alerts: readonly Alert[];
}

/** Without the groups in which somebody else had acknowledged the alerts, or in which they have resolved. */
export interface Acknowledged extends AcknowledgeTarget {
  /** The name that others see: with the user of the request, if it has one. */
  readonly by: string;
}

/** Fails if all alerts have resolved, or somebody else has acknowledged them and is not replaced. */
export async function acknowledgeAlerts(
  target: AcknowledgeTarget,
  body: Omit<NewAcknowledgement, 'alerts'>,
): Promise<Acknowledged> {
  rememberUserName(body.by);
  const answers = await inTurn(byGroup(target), async ({ id, alerts }) => {
    const request = requestChange<AcknowledgedGroup>(pathOf(id), 'POST', { ...body, alerts });
    const answer = await unlessGone(request);
    return answer === null ? [] : [{ id, ...answer }];
  });
  const firing = answers.flat();
  if (firing.length === 0) throw new Error('These alerts have resolved.');
  const acknowledged = firing.filter(({ kept }) => kept !== true);
  const by = acknowledged[0]?.by;
  if (by === undefined) throw new Error(`already acknowledged by ${firing[0]?.by}`);
  const ids = acknowledged.map(({ id }) => id);
  return { by, groups: ids, alerts: target.alerts.filter(({ groups }) => groups.some((id) => ids.includes(id))) };
}

/** Ends the acknowledgement of these alerts by `of`, not that of others in their groups. `by`: who does it. */
export async function withdraw(target: AcknowledgeTarget, by: string, of: string): Promise<void> {
  const query = new URLSearchParams({ by, of }).toString();
  await inTurn(byGroup(target), ({ id, alerts }) => {
    const body: Unacknowledgement = { alerts };
    return unlessGone(requestChange(`${pathOf(id)}?${query}`, 'DELETE', body));
  });
}

/** Withdraws what `by` has acknowledged. Fails if somebody else has taken over all alerts since. `current`: by fingerprint. */
export async function withdrawOwn(
  target: AcknowledgeTarget,
  by: string,
  current: ReadonlyMap<string, Pick<Alert, 'acknowledgements'>>,
): Promise<void> {
  // The page may not know the own acknowledgement yet.
  const owners = byGroup(target).map(({ id, alerts }) => {
    return { id, people: alerts.map((one) => current.get(one)?.acknowledgements?.[id]?.by ?? by) };
  });
  const groups = owners.filter(({ people }) => people.includes(by)).map(({ id }) => id);
  if (groups.length === 0) throw new Error(`${owners[0]?.people[0]} has taken over.`);
  await withdraw({ groups, alerts: target.alerts }, userName(), by);
}

/** Fingerprints of the alerts in each group, without groups that have none of them. */
function byGroup({ groups, alerts }: AcknowledgeTarget): readonly { id: string; alerts: readonly string[] }[] {
  const fingerprintsIn = (id: string): readonly string[] =>
    alerts.filter((alert) => alert.groups.includes(id)).map(({ fingerprint }) => fingerprint);
  return groups.map((id) => ({ id, alerts: fingerprintsIn(id) })).filter((group) => group.alerts.length > 0);
}

/** Null: the group, or its acknowledgement, no longer exists, because its alerts have resolved. */
async function unlessGone<Answer>(answer: Promise<Answer>): Promise<Answer | null> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof RequestError && error.status === 404) return null;
    throw error;
  }
}

function pathOf(groupId: string): string {
  return `tocsin/v1/groups/${encodeURIComponent(groupId)}/acknowledgement`;
}

/** `DiskFull cluster="eu1"`: the name and the `group_by` labels that all alerts of these groups have. '' if they have none in common. */
export function nameOf(ids: readonly string[], { alerts, groups }: Pick<Snapshot, 'alerts' | 'groups'>): string {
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
