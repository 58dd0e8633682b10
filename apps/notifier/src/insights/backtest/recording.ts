import type { TimelineGap } from '@tocsin/api/report';
import type { AcknowledgementDetail } from '@tocsin/api/timeline';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { Override } from '../../on-call/schedules/schedule';
import type { LiveOverride } from '../../on-call/shifts/live-override';
import { isDeliveredNotification } from '../../storage/timeline/pages';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { StoredSilence } from '../../suppression/silences/silence';
import { type Firing, FiringIndex, type Period } from './firing';
import { type CurrentAlert, listRecordedFirings } from './recorded-firings';
import { listRecordedSilences, type PastSilence } from './recorded-silences';

/** What a notifier knows about the past. */
export interface NotifierHistory {
  /** Timeline events, oldest first. */
  readonly events: readonly TimelineEvent[];
  /** When the timeline begins, in epoch ms. Default: the time of the first event. */
  readonly beginsAtMs?: number | undefined;
  readonly alerts: readonly CurrentAlert[];
  readonly silences: readonly PastSilence[];
  readonly overriddenShifts: readonly OverriddenShift[];
}

/** A past shift that a live override gave to someone. Times are epoch ms, and the end is exclusive. */
export interface OverriddenShift extends Override {
  readonly schedule: string;
}

/** What really happened, as far as a backtest needs it. All lists are ordered oldest first. */
export interface Recording {
  readonly firings: FiringIndex;
  readonly silences: readonly StoredSilence[];
  readonly responses: readonly RecordedResponse[];
  /** They have the same effect as the real overrides, which the notifier deletes a few days after they end. */
  readonly overrides: readonly LiveOverride[];
  /** The `delivered` events. */
  readonly deliveries: readonly TimelineEvent[];
  readonly gaps: readonly RecordingGap[];
  /** When the configuration was reloaded with a change, in epoch ms. */
  readonly changedAtMs: readonly number[];
  /** When an override or a reload flushed all escalations, in epoch ms. Such a flush can pause an escalation. */
  readonly rechecksAtMs: readonly number[];
}

/** Something that a person did about the alerts of one group. */
export interface RecordedResponse extends Pick<AcknowledgementDetail, 'action' | 'by' | 'note' | 'to'> {
  readonly atMs: number;
  /** When an acknowledgement times out, in epoch ms. Null if it doesn't. */
  readonly untilMs: number | null;
  /** The receiver of the group. */
  readonly receiver: string;
  readonly firings: readonly Firing[];
}

/** A period in which the timeline is incomplete. */
interface RecordingGap extends Period {
  readonly reason: 'downtime' | 'dropped events';
}

/** The history of a team that runs no Tocsin notifier. */
export const NO_HISTORY: NotifierHistory = { events: [], alerts: [], silences: [], overriddenShifts: [] };

/** Extracts the alerts, and what people did about them, from a notifier's history. */
export function buildRecording({ events, beginsAtMs, alerts, silences, overriddenShifts }: NotifierHistory): Recording {
  const firings = new FiringIndex(listRecordedFirings(events, alerts, beginsAtMs));
  return {
    firings,
    silences: listRecordedSilences(events, silences),
    responses: events.flatMap((event) => toResponse(event, firings) ?? []),
    overrides: overriddenShifts.map(toOverride),
    deliveries: events.filter(isDeliveredNotification),
    gaps: listGaps(events),
    changedAtMs: listConfigChanges(events),
    rechecksAtMs: events.filter(causesRecheck).map(({ atMs }) => atMs),
  };
}

function toResponse(event: TimelineEvent, firings: FiringIndex): RecordedResponse | null {
  if (event.kind !== 'acknowledgement' || event.detail === undefined) return null;
  const { atMs, receiver = '', fingerprints = [] } = event;
  const { action, by, note, to, untilMs = null } = event.detail;
  const meant = fingerprints.flatMap((fingerprint) => firings.findAt(fingerprint, atMs) ?? []);
  return { action, atMs, by, note, untilMs, receiver, firings: meant, ...(to !== undefined && { to }) };
}

function toOverride(shift: OverriddenShift): LiveOverride {
  const { schedule, startMs } = shift;
  const times = { createdAtMs: startMs, changedAtMs: startMs };
  return { ...shift, ...times, id: `${startMs}/${schedule}`, insteadOf: null, by: '', note: '' };
}

/** Returns the gap that an event reports, or null if it reports none. */
function toGap({ atMs, kind, detail }: TimelineEvent): RecordingGap | null {
  if (kind !== 'system') return null;
  const { dropped, fromMs = atMs, toMs = atMs, downSinceMs } = detail ?? {};
  if (dropped !== undefined) return { reason: 'dropped events', fromMs, toMs };
  return downSinceMs === undefined ? null : { reason: 'downtime', fromMs: downSinceMs, toMs: atMs };
}

/** Returns the times of the reloads, except those that loaded the same configuration as the reload before. */
function listConfigChanges(events: readonly TimelineEvent[]): number[] {
  const reloads = events.filter((event) => event.kind === 'config').filter(({ detail }) => detail?.hash !== undefined);
  const changes = reloads.filter(({ detail }, index) => detail?.hash !== reloads[index - 1]?.detail?.hash);
  return changes.map(({ atMs }) => atMs);
}

function causesRecheck({ kind, detail }: TimelineEvent): boolean {
  return kind === 'config' && (detail?.override ?? detail?.hash) !== undefined;
}

/** Lists the times in which the timeline recorded nothing. */
export function listGaps(events: readonly TimelineEvent[]): RecordingGap[] {
  return events.flatMap((event) => toGap(event) ?? []);
}

/** Returns the gaps that overlap `period`, in the format of the API. */
export function formatGaps(gaps: readonly RecordingGap[], period: Period): TimelineGap[] {
  const overlapping = gaps.filter(({ fromMs, toMs }) => fromMs <= period.toMs && toMs >= period.fromMs);
  return overlapping.map((gap) => ({ ...formatPeriod(gap), reason: gap.reason }));
}

/** Formats both ends of a period as RFC 3339. */
export function formatPeriod({ fromMs, toMs }: Period): { from: string; to: string } {
  return { from: formatRfc3339Millis(fromMs), to: formatRfc3339Millis(toMs) };
}
