import { DAY_MS } from '@tocsin/common/time/units';
import { formatTime } from '@tocsin/go/time/format-time';
import { instantFromMs } from '@tocsin/go/time/instant';
import { toIanaName, type Zone } from '@tocsin/go/time/zone';
import { listAlertNames } from '../../receivers/templates/alert-texts';
import { isNotifiedAsFiring, type NotifiedAlert } from '../../storage/notifications/notification-record';
import type { Silence } from './silence';

/** A message names at most this many silences, and shortens their comments, so that the alerts stay in view. */
const MAX_SILENCES = 3;
const MAX_COMMENT_LENGTH = 200;

/**
 * Returns a line such as `Was silenced until 04:00 by alice: kernel patches (time zone: UTC)`, or '' if no firing alert
 * was silenced. If a silence covered only some of the firing alerts, the parentheses also have their names.
 *
 * `findEnded` returns the silence to mention for an alert, if any. Times are shown in `zone`.
 */
export function describeEndedSilences(
  alerts: readonly NotifiedAlert[],
  findEnded: (alert: NotifiedAlert) => Silence | undefined,
  zone: Zone,
  nowMs: number,
): string {
  const firing = alerts.filter(isNotifiedAsFiring);
  const texts: string[] = [];
  for (const [silence, silenced] of Map.groupBy(firing, findEnded)) {
    if (silence === undefined || texts.length === MAX_SILENCES) continue;
    const names = silenced.length < firing.length ? `${listAlertNames(silenced).join(', ')}; ` : '';
    texts.push(`${describeEndedSilence(silence, zone, nowMs)} (${names}time zone: ${toIanaName(zone)})`);
  }
  return texts.join('. ').replace(/\s+/g, ' ');
}

function describeEndedSilence({ endsAtMs, createdBy, comment }: Silence, zone: Zone, nowMs: number): string {
  const end = formatTime(instantFromMs(endsAtMs, zone), nowMs - endsAtMs < DAY_MS ? '15:04' : '2006-01-02 15:04');
  const author = createdBy === '' ? '' : ` by ${shorten(createdBy)}`;
  const reason = comment.trim() === '' ? '' : `: ${shorten(comment.trim())}`;
  return `Was silenced until ${end}${author}${reason}`;
}

function shorten(text: string): string {
  return text.length <= MAX_COMMENT_LENGTH ? text : `${text.slice(0, MAX_COMMENT_LENGTH).toWellFormed()}…`;
}
