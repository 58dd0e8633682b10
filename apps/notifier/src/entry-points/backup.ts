// Restores the notifier's part of a backup.
export { HEARTBEAT, NOTIFIER_ENTRIES } from '../admin/backup/notifier-entries';
export { replaceRedisState } from '../admin/backup/replace-redis.service';
export { createNotifierWriters } from '../admin/backup/restore-notifier.service';
export { openRestorePorts } from '../admin/backup/restore-ports.store';
export { isHistoryLost } from '../storage/notifications/notification-record';
