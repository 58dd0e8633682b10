import { setNewest } from '@tocsin/common/collections';
import type { SpanRef } from './tracer';

/** The maximum number of groups that `TraceCauses` tracks. The oldest are evicted first. */
const MAX_GROUPS = 10_000;
/** Maximum number of requests for one group. */
const MAX_REQUESTS = 8;

/**
 * Remembers which requests led to the next flush of a group, and which flush led to its notifications.
 *
 * This is kept in memory only. If another instance does the next step, that step starts a new trace.
 */
export class TraceCauses {
  private readonly requests = new Map<string, SpanRef[]>();
  private readonly flushes = new Map<string, SpanRef>();

  /** Records that the request with this span changed alerts of these groups. */
  armed(groupIds: Iterable<string>, by: SpanRef): void {
    for (const groupId of groupIds) {
      const known = this.requests.get(groupId);
      if (known === undefined) setNewest(this.requests, MAX_GROUPS, groupId, [by]);
      else if (known.length < MAX_REQUESTS && !known.includes(by)) known.push(by);
    }
  }

  /** Returns and removes the requests since the last flush of a group. */
  takeRequests(groupId: string): readonly SpanRef[] {
    const requests = this.requests.get(groupId) ?? [];
    this.requests.delete(groupId);
    return requests;
  }

  /** Records the flush that created the current notifications of a group. */
  flushed(groupId: string, by: SpanRef): void {
    setNewest(this.flushes, MAX_GROUPS, groupId, by);
  }

  /**
   * Returns the span of the flush that created a group's current notifications. Null if another instance flushed it.
   */
  getFlushSpan(groupId: string): SpanRef | null {
    return this.flushes.get(groupId) ?? null;
  }
}
