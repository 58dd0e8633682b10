import { MINUTE_MS } from '@tocsin/common/time/units';
import type { Notification } from '../integration';
import type { MessageTrend } from './message';
import { formatInRecipientZone } from './message-alerts';

/** The line of an older trend says when it ends, so that its last value isn't taken for the current one. */
const MAX_CURRENT_AGE_MS = 2 * MINUTE_MS;

/** Returns an alert's trend with the times of the recipient's zone. Null if the notification has none for it. */
export function describeTrend(notification: Notification, fingerprint: string, name: string): MessageTrend | null {
  const drawn = notification.trendsByFingerprint?.get(fingerprint);
  if (drawn === undefined) return null;
  const { first, last, startMs, endMs, ...drawing } = drawn;
  const format = (atMs: number): string => formatInRecipientZone(atMs, '15:04', notification);
  const isOld = notification.sequence - last.atMs > MAX_CURRENT_AGE_MS;
  return {
    ...drawing,
    line: isOld ? `${drawing.line} until ${format(last.atMs)}` : drawing.line,
    name,
    first: { value: first.value, time: format(first.atMs) },
    last: { value: last.value, time: format(last.atMs) },
    start: format(startMs),
    end: format(endMs),
  };
}
