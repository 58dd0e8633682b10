import { isResolved, shownAnnotations } from '@tocsin/labels/alert';
import type { StoredAlert } from '../alerts/alert-store';
import { resolvedText, whyResolved } from '../alerts/why-resolved';
import type { NotifiedAlert, NotifiedResolution } from '../notifications/notification-record';
import { findAcknowledgement, type GroupAcknowledgements } from '../on-call/acknowledgement';

/** The alert for a notification that is decided now. `acknowledgements`: of its group; null: there are none. */
export function notifiedAlert(
  alert: StoredAlert,
  nowMs: number,
  acknowledgements: GroupAcknowledgements | null = null,
): NotifiedAlert {
  if (isResolved(alert, nowMs)) {
    const [annotations, resolution] = [shownAnnotations(alert, nowMs), resolutionOf(alert, nowMs)];
    return { ...withEnd(alert, alert.endsAtMs), annotations, ...(resolution && { resolution }) };
  }
  const firing = withEnd(alert, 0);
  const acknowledgement = findAcknowledgement(acknowledgements, alert, nowMs);
  return acknowledgement === null ? firing : { ...firing, acknowledgedBy: acknowledgement.by };
}

/** A firing alert that is sent as resolved, because it is suppressed or its route was removed. */
export function notifiedAsResolved(alert: StoredAlert, nowMs: number): NotifiedAlert {
  return { ...withEnd(alert, nowMs), endsAtOffsetMin: 0, muted: true };
}

function resolutionOf(alert: StoredAlert, nowMs: number): NotifiedResolution | null {
  const [why, text] = [whyResolved(alert, nowMs), resolvedText(alert, nowMs)];
  if (why === null || text === null) return null;
  switch (why.because) {
    case 'sender':
    case 'no-data':
      return null;
    case 'no-result':
      return why.value === undefined ? null : { text };
    case 'resolve-timeout':
    case 'not-sent-again':
    case 'rule-changed':
      return { text, isInferred: true };
    default:
      return { text };
  }
}

function withEnd(alert: StoredAlert, endsAtMs: number): NotifiedAlert {
  const { fingerprint, labels, annotations, startsAtMs, startsAtOffsetMin, endsAtOffsetMin, generatorURL, version } =
    alert;
  return {
    fingerprint,
    labels,
    annotations,
    startsAtMs,
    startsAtOffsetMin,
    endsAtMs,
    endsAtOffsetMin,
    generatorURL,
    version,
  };
}
