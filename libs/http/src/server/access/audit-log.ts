import type { AuditAction } from '@tocsin/api/access';
import { isPersistenceOnlyError } from '@tocsin/common/errors/disk.errors';
import type { Log } from '@tocsin/common/log/log';
import type { Identity } from './identity';

/** Who made a change. An `Identity` is one. */
export type Actor = Pick<Identity, 'login' | 'via'>;

/** A change that has been made. */
export interface AuditedChange {
  readonly action: AuditAction;
  /** The ID or name of what was changed. Leave it out if the action has no object. */
  readonly id?: string;
  /** Describes the change in the past tense, such as `dismissed a failed notification`. It must not contain secrets. */
  readonly summary: string;
  /** The name that the request gave, if it isn't the login. No one has verified it. */
  readonly givenName?: string;
}

/** Returns the summary of a change, with the given name if there is one. */
export function describeChange({ summary, givenName }: AuditedChange): string {
  return givenName === undefined ? summary : `as ${givenName}, ${summary}`;
}

/** Records who changed what. Every module can inject it without an import. */
export abstract class AuditLog {
  /**
   * Logs and stores a change. Call it after the change has succeeded, and await it before responding. Never throws: if
   * the store is unavailable, the entry waits in memory.
   */
  abstract record(actor: Actor, change: AuditedChange): Promise<void>;
}

/** An audit log that discards all entries. */
export const NO_AUDIT_LOG: AuditLog = { record: () => Promise.resolve() };

/**
 * Returns a `catch` handler for a change, which rethrows every error. If the disk is full, the client gets an error
 * although the change is in effect, so the handler records it first.
 */
export function recordIfApplied(audit: AuditLog, actor: Actor, change: AuditedChange) {
  return async (error: unknown): Promise<never> => {
    const summary = `${change.summary} (in effect, but not yet on disk)`;
    if (isPersistenceOnlyError(error)) await audit.record(actor, { ...change, summary });
    throw error;
  };
}

/** The room for the note in a shortened text, in characters. */
const CUT_NOTE_LENGTH = 30;

/**
 * Reduces a text for the audit log to one line of at most `maxLength` UTF-16 code units. The middle of a longer text is
 * replaced by a note such as `[… 120 characters cut …]`.
 */
export function shortenAuditText(text: string, maxLength: number): string {
  const line = text.replace(/[\s\p{Cc}\p{Bidi_Control}]+/gu, ' ').trim();
  if (line.length <= maxLength) return line.toWellFormed();
  const kept = Math.floor((maxLength - CUT_NOTE_LENGTH) / 2);
  const note = `[… ${line.length - 2 * kept} characters cut …]`;
  return `${line.slice(0, kept)}${note}${line.slice(-kept)}`.toWellFormed();
}

/** Writes the log line of a change. */
export function logChange(log: Log, { login, via }: Actor, change: AuditedChange): void {
  const { action, id } = change;
  log.info('Audit', { login, via, action, ...(id !== undefined && { id }), summary: describeChange(change) });
}
