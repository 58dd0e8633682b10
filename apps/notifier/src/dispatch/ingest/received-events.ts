import { type EndedAlert, type ReceivedDetail, type ResolvedBecause } from '@tocsin/api/timeline';
import { type Alert, isResolved } from '@tocsin/common/alerts/alert';
import { groupBy } from '@tocsin/common/group-by';
import { fingerprint as fingerprintOf } from '@tocsin/common/labels/fingerprint';
import { type AlertWrite } from '../../alerts/alert-store';
import { RESOLVED_TEXTS, whyResolved } from '../../alerts/why-resolved';
import { type TimelineEvent } from '../../telemetry/timeline-event';

/** The API returns these names in `detail`. */
type Change = ReceivedDetail['change'];

const changeTexts: Readonly<Record<Change, string>> = {
  started: 'firing',
  resolved: 'resolved',
  changed: 'updated',
  ended: 'already ended when received',
};

/** Alertnames in a message. */
const MAX_NAMES = 3;

/** Alerts in an event that describes them, so that its line does not become too long. */
const MAX_DESCRIBED = 256;

/** Timeline events for a batch of writes to the alert store, one for each kind of change and reason. Refreshes are not
 *  recorded. `refused` are the fingerprints of refused writes. */
export function receivedEvents(
  writes: readonly AlertWrite[],
  refused: readonly string[],
  nowMs: number,
): TimelineEvent[] {
  const changed: Record<Change, Alert[]> = { started: [], resolved: [], changed: [], ended: [] };
  const isRefused = refused.length === 0 ? () => false : (fingerprint: string) => refused.includes(fingerprint);
  for (const write of writes) {
    if (write.kind !== 'store' || isRefused(write.alert.fingerprint)) continue;
    changed[changeOf(write, nowMs)].push(write.alert);
  }
  const { started, resolved, changed: updated, ended } = changed;
  return [
    ...eventsOf({ change: 'started' }, started, nowMs),
    ...resolvedEvents(resolved, nowMs),
    ...eventsOf({ change: 'changed' }, updated, nowMs),
    ...eventsOf({ change: 'ended' }, ended, nowMs),
  ];
}

/** Timeline events for alerts of a group that resolved without a message. Each flush repeats them, and the timeline stores them
 *  once. */
export function timedOutEvents(groupId: string, alerts: readonly Alert[], nowMs: number): TimelineEvent[] {
  const byEnd = groupBy(alerts, ({ endsAtMs }) => endsAtMs);
  return Array.from(byEnd).flatMap(([endsAtMs, some]) =>
    resolvedEvents(some, nowMs).map((event, index) => ({
      ...event,
      state: { key: `${groupId}|ended ${endsAtMs} ${index}`, value: 'resolved' },
    })),
  );
}

function resolvedEvents(alerts: readonly Alert[], nowMs: number): TimelineEvent[] {
  const byReason = groupBy(alerts, (alert): ResolvedBecause => whyResolved(alert, nowMs)?.because ?? 'sender');
  return Array.from(byReason).flatMap(([because, some]) => eventsOf({ change: 'resolved', because }, some, nowMs));
}

function changeOf({ expected, alert }: Extract<AlertWrite, { kind: 'store' }>, nowMs: number): Change {
  const wasFiring = expected !== null && !isResolved(expected, nowMs);
  const isFiring = !isResolved(alert, nowMs);
  if (expected === null && !isFiring) return 'ended';
  if (isFiring) return wasFiring ? 'changed' : 'started';
  // It may have timed out a moment ago, before any flush has seen that.
  return wasFiring || expected!.endsAtMs > expected!.updatedAtMs ? 'resolved' : 'changed';
}

function eventsOf(
  detail: Pick<ReceivedDetail, 'change' | 'because'>,
  alerts: readonly Alert[],
  nowMs: number,
): TimelineEvent[] {
  const isEnd = detail.change === 'resolved' || detail.change === 'ended';
  const events: TimelineEvent[] = [];
  for (let start = 0; start < alerts.length; start += MAX_DESCRIBED) {
    const some = alerts.slice(start, start + MAX_DESCRIBED);
    events.push({
      atMs: nowMs,
      kind: 'received',
      fingerprints: some.map(({ fingerprint }) => fingerprint),
      message: messageOf(detail, some),
      detail: { ...detail, ...(isEnd && { alerts: some.map(endedAlert) }) } satisfies ReceivedDetail,
    });
  }
  return events;
}

function messageOf({ change, because }: Pick<ReceivedDetail, 'change' | 'because'>, alerts: readonly Alert[]): string {
  const names = alerts.slice(0, MAX_NAMES).map(({ labels }) => labels['alertname'] ?? '(no alertname)');
  const more = alerts.length > MAX_NAMES ? ` and ${alerts.length - MAX_NAMES} more` : '';
  return `${changeTexts[change]}: ${names.join(', ')}${more}${reasonOf(because)}`;
}

/** For the timeline of a single alert, such as `resolved (its rule was removed)`. Newer versions may know other changes. */
export function changeText({ change, because }: Readonly<Record<string, unknown>>): string {
  return `${changeTexts[change as Change] ?? String(change)}${reasonOf(because as ResolvedBecause | undefined)}`;
}

function reasonOf(because: ResolvedBecause | undefined): string {
  return because === undefined ? '' : ` (${RESOLVED_TEXTS[because] ?? because})`;
}

/** The alert is deleted a minute after its end. Then this is all that is known of it. */
function endedAlert({
  fingerprint,
  labels,
  annotations,
  startsAtMs,
  endsAtMs,
  generatorURL,
  resolution,
}: Alert): EndedAlert {
  const continuedBy = resolution?.continuedBy;
  return {
    fingerprint,
    labels,
    annotations,
    startsAtMs,
    endsAtMs,
    ...(generatorURL !== '' && { generatorURL }),
    ...(continuedBy !== undefined && { continuedBy: fingerprintOf(continuedBy) }),
  };
}
