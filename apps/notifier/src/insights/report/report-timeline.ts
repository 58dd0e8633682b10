// Keeps what the report needs from the timeline.
import { getDeliveryDetail } from '@tocsin/api/timeline';
import { appendTo } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import type { Labels } from '@tocsin/labels/label-set';
import {
  type DeliveredPage,
  isDeliveredNotification,
  listNotifiedAsFiring,
  type PersonTest,
  toDeliveredPage,
} from '../../storage/timeline/pages';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';

/** A page as one contact method or integration delivered it. */
export interface RecordedPage extends DeliveredPage {
  /** Used for an alert whose own labels the timeline lacks. Undefined if the event has no group labels. */
  readonly groupLabels: Labels | undefined;
}

/**
 * The part of the timeline that a report is built from. Most events are about delivered notifications. Each of those is
 * reduced to its page, or dropped, as soon as it has been read, so that the event doesn't stay in memory.
 */
export class ReportTimeline {
  /** By the ID of the alert group. The pages are in no particular order. */
  readonly pagesByGroup = new Map<string, RecordedPage[]>();
  /** How far back the timeline was read, in epoch ms. Infinity if it is empty. */
  oldestMs = Infinity;
  private readonly others: TimelineEvent[] = [];

  /** `isPerson` is null if no people are configured. The report then counts notifications instead of pages. */
  constructor(readonly isPerson: PersonTest | null) {}

  /** Adds an event. Events must be added newest first, which is the order in which the timeline is read. */
  add(event: TimelineEvent): void {
    this.oldestMs = Math.min(this.oldestMs, event.atMs);
    if (event.kind !== 'delivered') {
      this.others.push(event);
      return;
    }
    const page = this.readPage(event);
    if (page !== null) appendTo(this.pagesByGroup, page.group, page);
  }

  /** Returns the page that a `delivered` event reports, or null if it reports none. */
  readPage(event: TimelineEvent): RecordedPage | null {
    const page = this.isPerson === null ? readNotification(event) : toDeliveredPage(event, this.isPerson);
    if (page === null) return null;
    const { atMs, receiver, group, fingerprints } = page;
    const groupLabels = getDeliveryDetail(event).groupLabels;
    return { atMs, receiver, group, fingerprints, groupLabels };
  }

  dropPagesBefore(fromMs: number): void {
    for (const [group, pages] of this.pagesByGroup) {
      const kept = pages.filter(({ atMs }) => atMs >= fromMs);
      if (kept.length === 0) this.pagesByGroup.delete(group);
      else this.pagesByGroup.set(group, kept);
    }
  }

  /** Returns the events that aren't about delivered notifications, oldest first. */
  listOtherEvents(): TimelineEvent[] {
    // The notifiers of a cluster store their events in batches, so the timeline is only roughly ordered by time.
    return this.others.toReversed().sort(ascending('atMs'));
  }
}

/**
 * Reads a notification about firing alerts as a page, for teams that have configured no people. Returns null for any
 * other event, and for the update that follows an acknowledgement.
 */
function readNotification(event: TimelineEvent): DeliveredPage | null {
  if (!isDeliveredNotification(event) || getDeliveryDetail(event).reason === 'acknowledged') return null;
  const fingerprints = listNotifiedAsFiring(event);
  if (fingerprints.length === 0) return null;
  const { receiver = '', group = '' } = event;
  // A notification's sequence number doubles as the time of its flush, which all integrations of a receiver share.
  const sequence = getDeliveryDetail(event).sequence;
  return { atMs: typeof sequence === 'number' ? sequence : event.atMs, receiver, group, fingerprints };
}
