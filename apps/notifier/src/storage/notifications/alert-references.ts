import { filterEntries } from '@tocsin/common/records';
import { getNoDataEndReason, hasNoData, NO_DATA, notifiedFields } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import type { AlertView, StoredAlert } from '../alerts/alert-store';
import {
  type AlertReference,
  findAnnouncedAcknowledgement,
  isNotifiedAsFiring,
  isNotifiedAsNoData,
  type NotifiedAcknowledgement,
  type NotifiedAlert,
  type PendingNotification,
} from './notification-record';

/** The no-data reason that people on call get for an alert that its rule engine no longer sends. */
export const SENDER_STOPPED = 'its sender has stopped sending it';

/** A pending notification whose references have been replaced with the alerts, so that it can be sent. */
export type ExpandedNotification = PendingNotification<NotifiedAlert>;

/** Returns what a pending notification stores of an alert. */
export function toAlertReference(alert: NotifiedAlert): AlertReference {
  const { fingerprint, version, startsAtMs, endsAtMs } = alert;
  const reference = withNotes({ fingerprint, version, startsAtMs, endsAtMs }, alert);
  return isNotifiedAsNoData(alert) ? { ...reference, timedOutWithNoData: true } : reference;
}

/** Returns whether `alerts` has every alert that the notification refers to, in that version or a later one. */
export function hasReferencedAlerts(alerts: Pick<AlertView, 'get'>, pending: PendingNotification): boolean {
  const isPresent = ({ fingerprint, version }: AlertReference): boolean =>
    (alerts.get(fingerprint)?.version ?? -1) >= version;
  const { unacknowledged = [], knownAlerts = [] } = findAnnouncedAcknowledgement(pending) ?? {};
  return pending.alerts.every(isPresent) && unacknowledged.every(isPresent) && knownAlerts.every(isPresent);
}

/**
 * Replaces a notification's references with the alerts. Each alert has the status and times that the flush decided on,
 * and its current annotations and `generatorURL`. Returns null if one of the alerts isn't in `alerts`, or is
 * unconfirmed because the notification is from before a long downtime.
 */
export function expandNotification(
  pending: PendingNotification,
  alerts: Pick<AlertView, 'get'>,
): ExpandedNotification | null {
  let isComplete = true;
  const expand = (references: readonly AlertReference[]): NotifiedAlert[] => {
    const expanded: NotifiedAlert[] = [];
    for (const reference of references) {
      const stored = alerts.get(reference.fingerprint);
      if (stored === undefined || stored.isUnconfirmed) {
        isComplete = false;
        break;
      }
      expanded.push(expandAlert(reference, stored));
    }
    return expanded;
  };
  const notification = mapAlertLists(pending, expand);
  return isComplete ? notification : null;
}

/** Returns the notification with `convert` applied to each of its lists of alerts. */
export function mapAlertLists<From, To>(
  pending: PendingNotification<From>,
  convert: (alerts: readonly From[]) => readonly To[],
): PendingNotification<To> {
  const alerts = convert(pending.alerts);
  if (pending.kind === 'alerts' || pending.kind === 'update') return { ...pending, alerts };
  if (pending.kind === 'acknowledgement') {
    return { ...pending, alerts, acknowledgement: mapAcknowledgement(pending.acknowledgement, convert) };
  }
  const { acknowledgement, ...page } = pending;
  return { ...page, alerts, ...(acknowledgement && { acknowledgement: mapAcknowledgement(acknowledgement, convert) }) };
}

function mapAcknowledgement<From, To>(
  { unacknowledged, knownAlerts, ...summary }: NotifiedAcknowledgement<From>,
  convert: (alerts: readonly From[]) => readonly To[],
): NotifiedAcknowledgement<To> {
  return {
    ...summary,
    ...(unacknowledged && { unacknowledged: convert(unacknowledged) }),
    ...(knownAlerts && { knownAlerts: convert(knownAlerts) }),
  };
}

const copyNotified = notifiedFields.copier<Pick<AlertReference, 'fingerprint' | 'endsAtMs' | 'version'>>(
  'fingerprint',
  'endsAtMs',
  'version',
);

function expandAlert(reference: AlertReference, stored: StoredAlert): NotifiedAlert {
  const alert = withNotes(copyNotified(stored, reference), reference);
  const { startsAtMs, muted } = reference;
  if (muted) return { ...alert, startsAtMs, endsAtOffsetMin: 0 };
  const annotations = isNotifiedAsFiring(reference) ? stored.annotations : getEndedAnnotations(reference, stored);
  const isAsStored = startsAtMs === stored.startsAtMs && annotations === stored.annotations;
  return isAsStored ? alert : { ...alert, startsAtMs, annotations };
}

/**
 * Returns the annotations of an alert that is sent as ended. The no-data annotation tells a timeout from a recovery, so
 * it follows the flush's decision even if the alert has fired again since.
 */
function getEndedAnnotations({ timedOutWithNoData }: AlertReference, stored: StoredAlert): Labels {
  const { annotations } = stored;
  if (hasNoData(stored) === (timedOutWithNoData === true)) return annotations;
  if (!timedOutWithNoData) return filterEntries(annotations, (name) => name !== NO_DATA);
  return { ...annotations, [NO_DATA]: getNoDataEndReason(stored, stored.endsAtMs) ?? SENDER_STOPPED };
}

/** Returns `alert` with the `muted`, `acknowledgedBy`, and `resolution` fields of `notes`, if it has any. */
function withNotes<Listed extends AlertReference>(alert: Listed, notes: AlertReference): Listed {
  const { muted, acknowledgedBy, resolution } = notes;
  if ((muted ?? acknowledgedBy ?? resolution) === undefined) return alert;
  return {
    ...alert,
    ...(muted && { muted }),
    ...(acknowledgedBy !== undefined && { acknowledgedBy }),
    ...(resolution && { resolution }),
  };
}
