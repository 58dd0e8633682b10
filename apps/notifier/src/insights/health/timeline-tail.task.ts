import { type Clock, resultWithin } from '@tocsin/common/time/clock';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { ANY_EVENT, type TimelineQueriesService } from '../../storage/timeline/timeline-queries.service';

/** How long a health check waits for the search. After a storm, the search reads the timeline for several seconds. */
const SEARCH_WAIT_MS = 1_000;

/** The events that a `TimelineTail` follows. */
interface TailOptions {
  readonly kinds: readonly TimelineEvent['kind'][];
  /** If there are more new events than this, the older ones are skipped. */
  readonly limit: number;
  /** Gets each new event once, oldest first. */
  readonly onEvent: (event: TimelineEvent) => void;
}

/** Follows some kinds of events, so that a health check knows what happened on other notifiers and before a restart. */
export class TimelineTail {
  /** How far the timeline has been searched. Later searches read only what was added since. */
  private searchedUpTo: string | null = null;
  /** The running search, which concurrent callers share. */
  private searching: Promise<void> | null = null;

  constructor(
    private readonly timeline: TimelineQueriesService,
    private readonly clock: Clock,
    private readonly options: TailOptions,
  ) {}

  /**
   * Reads the new events, except those before `fromMs` (epoch ms). A slow search continues in the background after this
   * has returned. If the timeline can't be read, the next call tries again; `DeliveryFactsService` reports that.
   */
  async catchUp(fromMs: number): Promise<void> {
    this.searching ??= this.search(fromMs).finally(() => {
      this.searching = null;
    });
    await resultWithin(
      this.clock,
      SEARCH_WAIT_MS,
      this.searching.catch(() => undefined),
    );
  }

  private async search(fromMs: number): Promise<void> {
    const { kinds, limit, onEvent } = this.options;
    const page = { matchers: [], limit, before: null, after: this.searchedUpTo };
    const { events, latest } = await this.timeline.query({ ...ANY_EVENT, kinds, fromMs, ...page });
    this.searchedUpTo = latest;
    for (const { event } of events.toReversed()) onEvent(event);
  }
}
