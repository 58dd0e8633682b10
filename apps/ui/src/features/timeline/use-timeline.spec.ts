import { InfiniteQueryObserver, QueryClient } from '@tanstack/react-query';
import type { TimelinePage } from '@tocsin/api/timeline';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { timelineOptions } from './use-timeline';

let requested: string[];
/** The responses, keyed by their query string. */
let responses: Record<string, TimelinePage>;

beforeEach(() => {
  requested = [];
  vi.stubGlobal('document', { baseURI: 'http://notifier/' });
  vi.stubGlobal('fetch', async ({ search }: URL) => {
    requested.push(search);
    return Response.json(responses[search]);
  });
});
afterEach(() => vi.unstubAllGlobals());

const event = (id: string) => ({ id, at: '', kind: 'verdict' as const, message: '' });

describe('timelineOptions', () => {
  it('request only new events in a refresh, however many pages are loaded', async () => {
    responses = {
      '?group=g&limit=1': { events: [event('3')], next: '3', latest: 'a' },
      '?group=g&before=3&limit=1': { events: [event('2')], next: null, latest: null },
      '?group=g&after=a&limit=1': { events: [], next: null, latest: 'b' },
      '?group=g&after=b&limit=1': { events: [], next: null, latest: 'c' },
    };
    const client = new QueryClient();
    const timeline = new InfiniteQueryObserver(client, timelineOptions({ group: 'g' }, 1));
    await timeline.refetch();
    await timeline.fetchNextPage();
    await timeline.refetch();
    const { data } = await timeline.refetch();
    client.clear();
    expect(requested).toEqual(Object.keys(responses));
    expect(data?.pages.flatMap(({ events }) => events.map(({ id }) => id))).toEqual(['3', '2']);
  });
});
