import { Injectable } from '@nestjs/common';
import { getDeliveryDetail } from '@tocsin/api/timeline';
import { setNewest } from '@tocsin/common/collections';
import { truncateRunes } from '@tocsin/common/text';
import { Clock, resultWithin } from '@tocsin/common/time/clock';
import { HOUR_MS } from '@tocsin/common/time/units';
import { ANY_EVENT, TimelineQueriesService } from '../../storage/timeline/timeline-queries.service';

const MAX_GROUPS = 100;
const MAX_GROUP_KEY_LENGTH = 200;

/** How long a health check waits for the search. After a storm, the search reads the timeline for several seconds. */
const SEARCH_WAIT_MS = 1_000;

/** Finds the groups that got the fallback message because several delivery attempts didn't finish, on any notifier. */
@Injectable()
export class UnfinishedGroupsService {
  /** When each group last got the fallback message, oldest first. */
  private readonly atMsByGroupKey = new Map<string, number>();
  /** How far the timeline has been searched. Later searches read only what was added since. */
  private searchedUpTo: string | null = null;
  /** The running search, which concurrent callers share. */
  private searching: Promise<void> | null = null;

  constructor(
    private readonly timeline: TimelineQueriesService,
    private readonly clock: Clock,
  ) {}

  /**
   * Returns the group keys of the last hour, newest first. A slow search continues in the background, and a later call
   * returns what it found. Throws if the timeline can't be read.
   */
  async list(): Promise<string[]> {
    const fromMs = this.clock.nowMs() - HOUR_MS;
    this.searching ??= this.search(fromMs).finally(() => {
      this.searching = null;
    });
    await resultWithin(this.clock, SEARCH_WAIT_MS, this.searching);
    const recent = [...this.atMsByGroupKey].filter(([, atMs]) => atMs >= fromMs);
    return recent.map(([groupKey]) => groupKey).reverse();
  }

  private async search(fromMs: number): Promise<void> {
    const page = { matchers: [], limit: MAX_GROUPS, before: null, after: this.searchedUpTo };
    const { events, latest } = await this.timeline.query({ ...ANY_EVENT, kinds: ['system'], fromMs, ...page });
    this.searchedUpTo = latest;
    for (const { event } of events.toReversed()) {
      if (event.groupKey === undefined || getDeliveryDetail(event).unfinishedAttempts === undefined) continue;
      setNewest(this.atMsByGroupKey, MAX_GROUPS, truncateRunes(event.groupKey, MAX_GROUP_KEY_LENGTH), event.atMs);
    }
  }
}
