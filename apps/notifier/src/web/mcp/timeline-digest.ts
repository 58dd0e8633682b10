import { listEndedAlerts, type TimelineEvent, type TimelinePage } from '@tocsin/api/timeline';
import type { DescribedAlert } from '@tocsin/labels/naming/alert-hints';
import { getAlertTarget } from '@tocsin/labels/naming/alert-target';

/** As many alerts as the message of an event names. */
const MAX_TARGETS = 3;

/**
 * Returns whether an event only repeats others: a reminder that pages no one, a further failed attempt, an update of a
 * firing alert, or the decision to notify, whose outcome has its own event.
 */
export function isRoutine({ kind, detail }: TimelineEvent): boolean {
  if (detail === undefined) return false;
  if (kind === 'received') return detail.change === 'changed';
  if (kind === 'verdict') return detail.verdict !== undefined;
  if (kind === 'attempt') return Number(detail.attempts) > 1;
  if (kind !== 'delivered') return false;
  const isUneventful = detail.calledAtMs === undefined && detail.fallbackReason === undefined;
  return detail.reason === 'repeat interval elapsed' && isUneventful;
}

/** Adds the hosts or pods to events about alerts, whose messages have only names. */
export class EventTargets {
  /** The fingerprints of the alerts whose labels are still needed. Only an event about an alert's end has them. */
  readonly missing: Set<string>;
  private readonly targetsByFingerprint = new Map<string, string>();

  constructor(private readonly events: TimelinePage['events']) {
    this.missing = new Set(events.flatMap(listNamedAlerts));
    for (const alert of events.flatMap(listEndedAlerts)) this.addAlert(alert);
  }

  addAlert(alert: DescribedAlert & { readonly fingerprint: string }): void {
    if (this.missing.delete(alert.fingerprint)) this.targetsByFingerprint.set(alert.fingerprint, getAlertTarget(alert));
  }

  /** Returns the events as `get_timeline` lists them. */
  listEvents(): object[] {
    return this.events.map((event) => {
      const { id, at, kind, message, groupKey } = event;
      const targets = listNamedAlerts(event).flatMap((fingerprint) => this.targetsByFingerprint.get(fingerprint) || []);
      return { id, at, kind, message, groupKey, ...(targets.length > 0 && { targets }) };
    });
  }
}

function listNamedAlerts({ kind, fingerprints = [] }: TimelineEvent): readonly string[] {
  return kind === 'received' ? fingerprints.slice(0, MAX_TARGETS) : [];
}
