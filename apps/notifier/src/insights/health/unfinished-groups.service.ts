import { Injectable } from '@nestjs/common';
import { getDeliveryDetail } from '@tocsin/api/timeline';
import { setNewest } from '@tocsin/common/collections';
import { truncateRunes } from '@tocsin/common/text';
import { Clock } from '@tocsin/common/time/clock';
import { HOUR_MS } from '@tocsin/common/time/units';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { TimelineQueriesService } from '../../storage/timeline/timeline-queries.service';
import { TimelineTail } from './timeline-tail.task';

const MAX_GROUPS = 100;
const MAX_GROUP_KEY_LENGTH = 200;

/** Finds the groups that got the fallback message because several delivery attempts didn't finish, on any notifier. */
@Injectable()
export class UnfinishedGroupsService {
  /** When each group last got the fallback message, oldest first. */
  private readonly atMsByGroupKey = new Map<string, number>();
  private readonly tail: TimelineTail;

  constructor(
    timeline: TimelineQueriesService,
    private readonly clock: Clock,
  ) {
    const onEvent = (event: TimelineEvent): void => this.remember(event);
    this.tail = new TimelineTail(timeline, clock, { kinds: ['system'], limit: MAX_GROUPS, onEvent });
  }

  /**
   * Returns the group keys of the last hour, newest first. A slow search continues in the background, and a later call
   * returns what it found.
   */
  async list(): Promise<string[]> {
    const fromMs = this.clock.nowMs() - HOUR_MS;
    await this.tail.catchUp(fromMs);
    const recent = [...this.atMsByGroupKey].filter(([, atMs]) => atMs >= fromMs);
    return recent.map(([groupKey]) => groupKey).reverse();
  }

  private remember(event: TimelineEvent): void {
    if (event.groupKey === undefined || getDeliveryDetail(event).unfinishedAttempts === undefined) return;
    setNewest(this.atMsByGroupKey, MAX_GROUPS, truncateRunes(event.groupKey, MAX_GROUP_KEY_LENGTH), event.atMs);
  }
}
