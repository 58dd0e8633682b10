import type { Notification } from '../integration';
import type { MessageTrend } from './message';
import { formatInRecipientZone } from './message-alerts';

/** Returns an alert's trend with the times of the recipient's zone. Null if the notification has none for it. */
export function describeTrend(notification: Notification, fingerprint: string, name: string): MessageTrend | null {
  const drawn = notification.trendsByFingerprint?.get(fingerprint);
  if (drawn === undefined) return null;
  const { first, last, startMs, endMs, ...drawing } = drawn;
  const format = (atMs: number): string => formatInRecipientZone(atMs, '15:04', notification);
  return {
    ...drawing,
    name,
    first: { value: first.value, time: format(first.atMs) },
    last: { value: last.value, time: format(last.atMs) },
    start: format(startMs),
    end: format(endMs),
  };
}
