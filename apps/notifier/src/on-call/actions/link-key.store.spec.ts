import { nullLog } from '@tocsin/common/log/log';
import { FakeClock, settle } from '@tocsin/common/testing/fake-clock';
import { NO_AUDIT_LOG } from '@tocsin/http/server/access/audit-log';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it } from 'vitest';
import { DiskRowStore } from '../../storage/shared-rows/disk-row.store';
import { LinkKeyService } from './link-key.store';
import { REPLACED_LINK_KEY } from './replaced-link-key';

describe('LinkKeyService', () => {
  it.each([
    ['after a minute', 60_000],
    ['at once if the clock was ahead', -86_400_000],
  ])('tries again to read an unavailable key %s', async (_, passedMs) => {
    const clock = new FakeClock();
    let isAvailable = false;
    const keepFirst = async (key: string): Promise<string> => {
      if (!isAvailable) throw new Error('Redis is unavailable');
      return key;
    };
    const service = new LinkKeyService(
      { keepFirst, write: async () => undefined },
      new DiskRowStore(REPLACED_LINK_KEY, new MemoryStore()),
      NO_AUDIT_LOG,
      clock,
      nullLog,
    );
    await service.read();
    isAvailable = true;
    service.current();
    await settle();
    expect(service.current()).toBeNull();
    clock.set(clock.nowMs() + passedMs);
    service.current();
    await settle();
    expect(service.current()).toMatch(/^[\w-]{43}$/);
  });
});
