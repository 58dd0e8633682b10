import { describe, expect, it } from 'vitest';
import type { Versioned } from '../../storage/shared-rows/row-store';
import { type EndedSession, hasSessionEnded, toEndedSession } from './ended-session';

describe('signing out', () => {
  it('takes a limited number of rows for each person, and is never forgotten', () => {
    const rows = new Map<string, Versioned<EndedSession>>();
    const sessions = Array.from({ length: 100 }, (_, atMs) => ({ id: `s${atMs}`, login: 'eve', groups: [], atMs }));
    for (const session of sessions) {
      expect(hasSessionEnded(rows, session)).toBe(false);
      const row = toEndedSession(rows, session, session.atMs);
      rows.set(row.id, { ...row, version: 1 });
    }
    expect(rows.size).toBe(21);
    expect(sessions.filter((session) => !hasSessionEnded(rows, session))).toEqual([]);
    expect(hasSessionEnded(rows, { id: 'other', login: 'alice', groups: [], atMs: 0 })).toBe(false);
  });
});
