import type { IncomingMessage } from 'node:http';
import { AppError } from '@tocsin/common/errors/app-error';
import { STORAGE_FULL } from '@tocsin/common/errors/disk.errors';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import type { AuditLog } from '@tocsin/http/server/access/audit-log';
import { describe, expect, it } from 'vitest';
import type { RowWrite } from '../../storage/shared-rows/row-store';
import { ENDED_SESSION_RETENTION_MS, type EndedSession } from './ended-session';
import { SessionsService } from './sessions.service';

/** A table that applies its limit as the real stores do. */
class Table extends Map<string, EndedSession> {
  async write(writes: readonly RowWrite<EndedSession>[], maxCount = Infinity): Promise<string> {
    if (this.size >= maxCount) return 'limit';
    for (const write of writes) {
      if (write.kind === 'delete') this.delete(write.id);
      else this.set(write.row.id, write.row);
    }
    return 'written';
  }
}

function setUp() {
  const [table, clock] = [new Table(), new FakeClock(0)];
  const entries: string[] = [];
  const audit: AuditLog = { record: async ({ login }, { summary }) => void entries.push(`${login} ${summary}`) };
  const signOut = (groups: readonly string[]) => {
    const file = {
      current: { config: { rules: [{ subject: 'group', name: 'sre', role: 'viewer' }] } },
      findSession: () => ({ id: 'a', login: 'alice', groups, atMs: 0 }),
    };
    const readiness = { apiUnavailableBecause: () => null };
    const sessions = new SessionsService({ file } as never, table as never, readiness as never, audit, clock);
    return sessions.end({ socket: { remoteAddress: '::1' } } as IncomingMessage);
  };
  return { table, clock, entries, signOut };
}

describe('a sign-out on a full disk', () => {
  it.each([
    ['is audited, because it is in effect', ['sre'], ['alice signed out from ::1 (in effect, but not yet on disk)']],
    ['is not audited for someone without a role', [], []],
  ])('%s', async (_, groups, expected) => {
    const { table, entries, signOut } = setUp();
    table.write = () => Promise.reject(new AppError(STORAGE_FULL, 'disk full'));
    await expect(signOut(groups)).rejects.toThrow('disk full');
    expect(entries).toEqual(expected);
  });
});

describe('the table of ended sessions', () => {
  it.each([
    [1_000, []],
    [10_000, ['sre']],
  ])('is full at %i rows for someone in the groups %j, until the rows are outdated', async (count, groups) => {
    const { table, clock, signOut } = setUp();
    for (let at = 0; at < count; at++) table.set(`s${at}`, { id: `s${at}`, login: `user${at}`, changedAtMs: 0 });
    await expect(signOut(groups)).rejects.toThrow();
    expect(table.has('a')).toBe(false);
    table.delete('s0');
    await signOut(groups);
    clock.set(ENDED_SESSION_RETENTION_MS + 1);
    await signOut(groups);
    expect([...table.keys()]).toEqual(['a']);
  });
});
