import type { AuditEntry } from '@tocsin/api/access';

/** Returns who made a change, and what they did. A name that the request merely gave is never shown as a login. */
export function describeAuditEntry({ login, summary, given }: Pick<AuditEntry, 'login' | 'summary' | 'given'>): {
  who: string;
  what: string;
} {
  if (given === undefined) return { who: login || 'Anonymous', what: summary };
  const { name, change: what } = given;
  return { who: login === '' ? `${name} (unverified)` : `${login}, as ${name}`, what };
}
