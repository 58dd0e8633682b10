import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it, vi } from 'vitest';
import type { TimelineQueriesService, TimelineQueryResult } from '../../storage/timeline/timeline-queries.service';
import { UnfinishedGroupsService } from './unfinished-groups.service';

const NOTHING: TimelineQueryResult = { events: [], next: null, latest: '1' };

function setUp() {
  const clock = new FakeClock();
  const slowSearch = Promise.withResolvers<TimelineQueryResult>();
  const query = vi.fn().mockReturnValueOnce(slowSearch.promise).mockResolvedValue(NOTHING);
  const service = new UnfinishedGroupsService({ query } as unknown as TimelineQueriesService, clock);
  const list = async () => {
    const listing = service.list();
    await clock.advance(1_000);
    return listing;
  };
  return { clock, slowSearch, query, list };
}

describe('UnfinishedGroupsService', () => {
  it("doesn't wait for a slow search or start another one, and reports its result later", async () => {
    const { clock, slowSearch, query, list } = setUp();
    expect([await list(), await list()]).toEqual([[], []]);
    expect(query).toHaveBeenCalledTimes(1);
    const detail = { unfinishedAttempts: 2 };
    const event = { atMs: clock.nowMs(), kind: 'system', message: '', groupKey: '{}:{}', detail } as const;
    slowSearch.resolve({ ...NOTHING, events: [{ cursor: { batch: '1', line: 0 }, event }] });
    expect(await list()).toEqual(['{}:{}']);
  });

  it('searches the same events again if a search fails in the background', async () => {
    const { clock, slowSearch, query, list } = setUp();
    await list();
    slowSearch.reject(new Error('Redis is gone'));
    await clock.advance(1_000);
    await list();
    expect(query.mock.calls).toMatchObject([[{ after: null }], [{ after: null }]]);
  });
});
