import { MIB } from '@tocsin/common/byte-units';
import type { Backend } from '@tocsin/state/instance/backend';
import type { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { EventLog } from '../../storage/timeline/event-log.store';
import { openEventLog } from '../../storage/timeline/open-event-log.store';

/** The audit log's own instance of the timeline's store. */
export abstract class AuditStore extends EventLog {}

/** Keeps a program that changes something in a loop from filling the disk or Redis. Over 500,000 entries fit. */
const MAX_BYTES = 64 * MIB;

/** Opens the audit log in SQLite or Redis. It never deletes entries to make room for other data. */
export function openAuditStore(backend: Backend, retentionMs: number, unreadable: UnreadableRows): AuditStore {
  return openEventLog(backend, 'audit', { retentionMs, maxBytes: MAX_BYTES, givesWay: false }, unreadable);
}
