import type { Backend } from '@tocsin/state/instance/backend';
import { DiskTimeline } from '../../storage/timeline/disk-timeline.store';
import { RedisTimeline } from '../../storage/timeline/redis-timeline.store';
import { type TimelineBatch, TimelineStore } from '../../storage/timeline/timeline-store';

/** The audit log's own instance of the timeline's store. */
export abstract class AuditStore extends TimelineStore {
  /** Yields pages of all batches in the order in which they were stored. */
  abstract batchesOldestFirst(): AsyncIterable<readonly TimelineBatch[]>;
}

/** Keeps a program that changes something in a loop from filling the disk or Redis. */
const MAX_ENTRIES = 500_000;

/** Opens the audit log in SQLite or Redis. Each write deletes the entries that are older than `retentionMs`. */
export function openAuditStore(backend: Backend, retentionMs: number): AuditStore {
  const { clock } = backend;
  const limits = { retentionMs, maxEntries: MAX_ENTRIES };
  if (backend.kind === 'embedded') return new DiskTimeline({ store: backend.store, table: 'audit', clock, limits });
  const keys = { ...backend.keys, timeline: backend.keys.audit };
  return new RedisTimeline({ redis: backend.redis.commands, keys, clock, limits });
}
