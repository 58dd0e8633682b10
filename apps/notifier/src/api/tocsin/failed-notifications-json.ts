import type * as api from '@tocsin/api/failed-notifications';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import {
  type FailedNotificationEntry,
  failedNotificationId,
  type FailedNotificationPage,
} from '../../notifications/notification-log';

export function failedNotificationsJson({ entries, next }: FailedNotificationPage): api.FailedNotifications {
  return { deadLetters: entries.map(failedNotificationJson), next };
}

function failedNotificationJson(entry: FailedNotificationEntry): api.FailedNotification {
  const { groupId, integration, failed } = entry;
  const { receiver, groupKey, groupLabels, reason, attempts, error, atMs } = failed;
  return {
    id: failedNotificationId(groupId, integration),
    receiver,
    integration,
    group: groupId,
    groupKey,
    groupLabels,
    reason,
    attempts,
    error,
    givenUpAt: formatRfc3339Millis(atMs),
  };
}
