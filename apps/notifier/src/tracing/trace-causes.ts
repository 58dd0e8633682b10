import { Injectable } from '@nestjs/common';
import { setNewest } from '@tocsin/common/collections';
import { type SpanRef, Tracing } from './tracer';

/** The maximum number of groups that `TraceCauses` tracks. The oldest are evicted first. */
const MAX_GROUPS = 10_000;
/** The maximum number of request spans that are remembered for one group. */
const MAX_REQUESTS = 8;

/**
 * Links traces across the pipeline. For each alert group, it remembers the spans of the API requests that led to the
 * next flush, and the span of the flush that created the current notifications.
 *
 * The spans are kept in memory only. If another notifier flushes the group or delivers its notifications, that work
 * starts a new trace.
 */
@Injectable()
export class TraceCauses {
  private readonly requests = new Map<string, SpanRef[]>();
  private readonly flushes = new Map<string, SpanRef>();

  constructor(private readonly tracing: Tracing) {}

  /** Records the current request, if it is sampled, as a cause of the next flush of these groups. */
  recordCurrentRequest(groups: readonly { readonly id: string }[]): void {
    const request = this.tracing.tracer?.current();
    if (!request?.isSampled) return;
    const groupIds = groups.map(({ id }) => id);
    this.armed(groupIds, request);
  }

  /** Records that the request with this span changed alerts of these groups. */
  armed(groupIds: Iterable<string>, by: SpanRef): void {
    for (const groupId of groupIds) {
      const known = this.requests.get(groupId);
      if (known === undefined) setNewest(this.requests, MAX_GROUPS, groupId, [by]);
      else if (known.length < MAX_REQUESTS && !known.includes(by)) known.push(by);
    }
  }

  /** Returns the spans of the requests that changed a group since its last flush, and forgets them. */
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
