import type { StoredAlert } from '../../storage/alerts/alert-store';
import type { AcknowledgementSummary } from '../../storage/notifications/notification-record';
import type { LinkedAction } from './action-links';

/** What a link can do now, or what it did. */
export type LinkState =
  | { readonly kind: 'invalid' | 'expired' | 'unavailable' }
  | { readonly kind: 'resolved' }
  /** None of the link's alerts is known to be firing, but not all of them are known to have resolved. */
  | { readonly kind: 'no data' }
  /**
   * Alerts are firing, but the link doesn't cover them: they started, or fired again, after its notification was sent.
   * The user needs the link from a later notification.
   */
  | { readonly kind: 'outdated' }
  /** `by` is the receiver that got the link. */
  | (LinkSubject & { readonly kind: 'possible' | 'unacknowledged' })
  | (Done &
      LinkSubject & {
        readonly action: 'acknowledge';
        readonly areSuppressed: boolean;
        readonly untilMs: number | null;
      })
  | (Done & { readonly action: 'silence'; readonly untilMs: number })
  | (LinkSubject & { readonly kind: 'acknowledged'; readonly acknowledgement: AcknowledgementSummary })
  | { readonly kind: 'reassigned'; readonly to: string; readonly alerts: Firing }
  | (LinkSubject & { readonly kind: 'not reassigned'; readonly message: string })
  | { readonly kind: 'silenced'; readonly alerts: Firing }
  | { readonly kind: 'refused'; readonly message: string };

type Firing = readonly StoredAlert[];

interface Done {
  readonly kind: 'done';
  /** Whether only this notifier knows of the change, because Redis is unavailable. */
  readonly isLocal: boolean;
  readonly by: string;
  readonly alerts: Firing;
}

/** What a valid link applies to. */
export interface LinkSubject {
  readonly action: LinkedAction;
  /** The group of the first alert. */
  readonly groupId: string;
  /** The groups of all alerts. One phone call can cover several. */
  readonly groupIds: readonly string[];
  /** Further groups that have notified the receiver of some of these alerts, because several routes match them. */
  readonly otherGroupIds: readonly string[];
  readonly by: string;
  /** The firing alerts that the link covers. */
  readonly alerts: Firing;
}

/** How long a link silences its alerts. */
export const LINK_SILENCE_MS = 60 * 60_000;
