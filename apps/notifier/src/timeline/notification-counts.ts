import { isFailedNotification, isTestNotification } from '@tocsin/api/timeline';
import type { TimelineEvent } from './timeline-event';

export const HOUR_MS = 3_600_000;

/** In UTC. */
export function startOfHour(ms: number): number {
  return Math.floor(ms / HOUR_MS) * HOUR_MS;
}

export interface CountedNotifications {
  /** No notification before this time is counted. */
  readonly fromMs: number;
  readonly integrations: readonly IntegrationCounts[];
}

/** Notifications to one integration. */
export interface IntegrationCounts {
  readonly integration: string;
  /** Hours with notifications, oldest first. */
  readonly hours: readonly HourCounts[];
  /** Fallback messages; time and template error are those of the last one. Null: none. */
  readonly fallback: { readonly sent: number; readonly atMs: number; readonly error: string } | null;
}

export interface HourCounts {
  readonly fromMs: number;
  readonly sent: number;
  /** Those of `sent` that needed several attempts. */
  readonly retried: number;
  readonly failed: number;
}

interface Draft {
  /** By start of the hour. */
  readonly hours: Map<number, Omit<HourCounts, 'fromMs'>>;
  fallback: IntegrationCounts['fallback'];
}

/** Counts the notifications in timeline events. */
export class NotificationCounts {
  private readonly byIntegration = new Map<string, Draft>();

  /** Newest events first. */
  add(event: TimelineEvent): void {
    const { atMs, kind, integration, detail = {} } = event;
    const isCounted = kind === 'delivered' ? !isTestNotification(event) : isFailedNotification(event);
    if (integration === undefined || !isCounted) return;
    const { attempts = 1, degraded } = detail as { attempts?: number; degraded?: string };
    const draft = this.draftOf(integration);
    const fromMs = startOfHour(atMs);
    const { sent, retried, failed } = draft.hours.get(fromMs) ?? { sent: 0, retried: 0, failed: 0 };
    const counts =
      kind === 'delivered'
        ? { sent: sent + 1, retried: attempts > 1 ? retried + 1 : retried, failed }
        : { sent, retried, failed: failed + 1 };
    draft.hours.set(fromMs, counts);
    if (degraded === undefined) return;
    draft.fallback = { atMs, error: degraded, ...draft.fallback, sent: (draft.fallback?.sent ?? 0) + 1 };
  }

  all(): readonly IntegrationCounts[] {
    return Array.from(this.byIntegration, ([integration, { hours, fallback }]) => ({
      integration,
      hours: Array.from(hours, ([fromMs, counts]) => ({ fromMs, ...counts })).sort((a, b) => a.fromMs - b.fromMs),
      fallback,
    }));
  }

  private draftOf(integration: string): Draft {
    const draft = this.byIntegration.get(integration) ?? { hours: new Map(), fallback: null };
    this.byIntegration.set(integration, draft);
    return draft;
  }
}
