import type { LogTableName } from '@tocsin/state/disk/disk-table';
import type { Backend } from '@tocsin/state/instance/backend';
import type { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { DiskTimeline } from './disk-timeline.store';
import { EventLog } from './event-log.store';
import { RedisTimeline } from './redis-timeline.store';
import type { TimelineLimits } from './timeline-store';

/** Opens the timeline or the audit log in SQLite or Redis, without reading its events. */
export function openEventLog(
  backend: Backend,
  name: LogTableName,
  limits: TimelineLimits,
  unreadable: UnreadableRows,
): EventLog {
  const options = { name, clock: backend.clock, limits };
  const store =
    backend.kind === 'embedded'
      ? new DiskTimeline({ ...options, store: backend.store })
      : new RedisTimeline({ ...options, redis: backend.redis.commands, keys: backend.keys });
  return new EventLog(name, store, limits, unreadable);
}
