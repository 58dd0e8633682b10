import {
  getDeliveryDetail,
  getFailureReason,
  type IntegrationHistory,
  isFailedNotification,
  type NotificationHistory,
} from '@tocsin/api/timeline';
import { getOrAdd, sumBy } from '@tocsin/common/collections';
import { HOUR_MS } from '@tocsin/common/time/units';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { TimelineEvent } from './timeline-event';

/** The kinds of events that `NotificationCounts` uses. */
export const COUNTED_KINDS = ['delivered', 'failed', 'warning'] as const;

/** Rounds epoch ms down to a full hour in UTC. */
export function startOfHour(ms: number): number {
  return Math.floor(ms / HOUR_MS) * HOUR_MS;
}

/** Counts notifications by hour, for each integration and each escalation policy. Events can come in any order. */
export class NotificationCounts {
  private readonly byIntegration = new Map<string, Tally>();
  private readonly byPolicyReceiver = new Map<string, Tally>();

  add(event: TimelineEvent): void {
    if (event.kind !== 'delivered' && event.kind !== 'warning' && !isFailedNotification(event)) return;
    getOrAdd(this.byIntegration, event.integration ?? '', () => new Tally()).add(event);
    const { groupReceiver } = getDeliveryDetail(event);
    if (groupReceiver !== undefined) getOrAdd(this.byPolicyReceiver, groupReceiver, () => new Tally()).add(event);
  }

  /** Returns the counts since `fromMs`, which must be a full hour, and forgets earlier ones. */
  summarize(fromMs: number): Omit<NotificationHistory, 'from'> {
    return {
      integrations: summarizeAll(this.byIntegration, fromMs).map(([integration, counts]) => ({
        integration,
        ...counts,
      })),
      escalations: summarizeAll(this.byPolicyReceiver, fromMs).map(([receiver, { hours, last }]) => ({
        receiver,
        hours,
        last,
      })),
    };
  }
}

type Summary = Omit<IntegrationHistory, 'integration'>;

function summarizeAll(talliesByName: Map<string, Tally>, fromMs: number): [string, Summary][] {
  const summaries: [string, Summary][] = [];
  for (const [name, tally] of talliesByName) {
    const summary = tally.summarize(fromMs);
    if (summary === null) talliesByName.delete(name);
    else summaries.push([name, summary]);
  }
  return summaries.sort(([, a], [, b]) => Date.parse(b.last.at) - Date.parse(a.last.at));
}

/** Keeps the facts with the latest time. */
class Latest<Facts> {
  private atMs = -Infinity;
  private facts: Facts | null = null;

  offer(atMs: number, facts: Facts): void {
    if (atMs <= this.atMs) return;
    this.atMs = atMs;
    this.facts = facts;
  }

  getSince(fromMs: number): (Facts & { at: string }) | null {
    return this.facts === null || this.atMs < fromMs ? null : { at: formatRfc3339Millis(this.atMs), ...this.facts };
  }
}

class Tally {
  private readonly byHour = new Map<number, { sent: number; retried: number; failed: number; fallbacks: number }>();
  private readonly outcome = new Latest<Omit<Summary['last'], 'at'>>();
  private readonly fallback = new Latest<{ error: string }>();
  private readonly warning = new Latest<{ addresses: string; error: string }>();

  add(event: TimelineEvent): void {
    const { atMs, kind } = event;
    const { isTest, attempts = 1, fallbackReason, addresses = '', error = '' } = getDeliveryDetail(event);
    if (kind === 'warning') return this.warning.offer(atMs, { addresses, error });
    const isSent = kind === 'delivered';
    this.outcome.offer(atMs, isSent ? { outcome: 'delivered' } : { outcome: 'failed', error: getFailureReason(event) });
    if (isTest) return;
    const hour = getOrAdd(this.byHour, startOfHour(atMs), () => ({ sent: 0, retried: 0, failed: 0, fallbacks: 0 }));
    hour[isSent ? 'sent' : 'failed']++;
    if (isSent && attempts > 1) hour.retried++;
    if (fallbackReason === undefined) return;
    hour.fallbacks++;
    this.fallback.offer(atMs, { error: fallbackReason });
  }

  /** Returns null if no notification has ended since `fromMs`. */
  summarize(fromMs: number): Summary | null {
    const last = this.outcome.getSince(fromMs);
    if (last === null) return null;
    for (const hourMs of this.byHour.keys()) if (hourMs < fromMs) this.byHour.delete(hourMs);
    const hours = [...this.byHour].sort(([a], [b]) => a - b);
    const fallback = this.fallback.getSince(fromMs);
    const missedRecipients = this.warning.getSince(fromMs);
    return {
      hours: hours.map(([ms, { sent, retried, failed }]) => ({ from: formatRfc3339Millis(ms), sent, retried, failed })),
      last,
      fallback: fallback && { sent: sumBy(this.byHour.values(), ({ fallbacks }) => fallbacks), ...fallback },
      ...(missedRecipients && { missedRecipients }),
    };
  }
}
