import { type Alert, hasNoData, isResolved, NO_DATA } from '@tocsin/labels/alert';
import { readAlertName } from '@tocsin/labels/label-set';
import type { GroupIndex } from '../dispatch/groups';
import type { AlertView, AlertWrite } from '../storage/alerts/alert-store';
import { findFlood, type Flood, hasRoomForAll } from '../storage/alerts/memory-budget';
import { planWrites } from '../storage/alerts/plan-writes';

/** The state that `admitAlerts` reads. That function also reserves memory in `groups`. */
interface AdmissionState {
  readonly alerts: AlertView;
  readonly groups: GroupIndex;
  readonly budgetBytes: number;
  /** Returns whether an alert name on these receivers, or one of the receivers, has flooded recently. */
  readonly hasFlooded: (alertname: string, receivers: readonly string[]) => boolean;
}

/** An alert that didn't fit. */
export interface Overflow {
  readonly alert: Alert;
  readonly flood: Flood;
  /**
   * Whether the alert's notification is lost. False if a stored alert was updated without its new texts, or if a new
   * alert had already resolved.
   */
  readonly isRejected: boolean;
}

/** The writes for received alerts, and the alerts that didn't fit. */
export interface Admission {
  readonly writes: readonly AlertWrite[];
  readonly overflows: readonly Overflow[];
}

/** Replaces the reason in `tocsin_no_data` if that reason doesn't fit. */
const NO_DATA_WITHOUT_REASON = 'the notifier had no memory for the reason';

/**
 * Returns the writes that merge received alerts into the store, as far as the memory budget allows, and the alerts that
 * didn't fit. A stored alert is always updated, but keeps its old texts (annotations and generator URL) if the new ones
 * don't fit.
 *
 * The admitted alerts count toward the budget immediately, so that concurrent requests can't exceed it together. If the
 * writes fail, call `releaseMemory`.
 */
export function admitAlerts(
  state: AdmissionState,
  received: readonly Alert[],
  nowMs: number,
  gapEndMs = -Infinity,
): Admission {
  const { alerts, groups, budgetBytes } = state;
  const writes: AlertWrite[] = [];
  const overflows: Overflow[] = [];
  const keptByFingerprint = new Map<string, Alert>();
  for (const write of planWrites(alerts, received, nowMs, gapEndMs)) {
    if (write.kind !== 'store') {
      writes.push(write);
      continue;
    }
    const { alert } = write;
    const hasGrown = groups.reserve(alert) > 0;
    const isEndedOnArrival = write.expected === null && isResolved(alert, nowMs);
    if (!isEndedOnArrival && (!hasGrown || hasRoomForAll(groups.usage, budgetBytes))) {
      writes.push(write);
      continue;
    }

    const alertname = readAlertName(alert.labels);
    const receivers = groups.listGroupsForAlert(alert).map(({ route }) => route.receiver);
    // Senders repeat resolved alerts for 15 minutes. That must not bring back a flood that was deleted or rejected.
    if (isEndedOnArrival && state.hasFlooded(alertname, receivers)) {
      releaseMemory(state, alert);
      continue;
    }
    const flood = findFlood(groups.usage, budgetBytes, alertname, receivers);
    if (flood === null) {
      writes.push(write);
      continue;
    }
    releaseMemory(state, alert);
    const stored = alerts.get(alert.fingerprint);
    if (stored !== undefined) keptByFingerprint.set(alert.fingerprint, stored);
    overflows.push({ alert, flood, isRejected: stored === undefined && !isEndedOnArrival });
  }
  if (keptByFingerprint.size > 0) {
    writes.push(...planWrites(alerts, keepTexts(received, keptByFingerprint), nowMs, gapEndMs));
  }
  return { writes, overflows };
}

/** Undoes the reservation for an alert that wasn't written, so that only its stored version counts, if it has one. */
export function releaseMemory({ alerts, groups }: Pick<AdmissionState, 'alerts' | 'groups'>, alert: Alert): void {
  const stored = alerts.get(alert.fingerprint);
  if (stored === undefined) groups.forget(alert);
  else groups.reserve(stored);
}

/**
 * Returns the received updates of these stored alerts, each with the stored annotations and generator URL, and without
 * the details of its resolution.
 */
function keepTexts(received: readonly Alert[], storedByFingerprint: ReadonlyMap<string, Alert>): Alert[] {
  return received.flatMap((alert) => {
    const stored = storedByFingerprint.get(alert.fingerprint);
    return stored === undefined ? [] : withStoredTexts(alert, stored);
  });
}

/** Returns an update with the stored alert's annotations and generator URL, and without resolution details. */
export function withStoredTexts(alert: Alert, stored: Alert): Alert {
  // The update still decides whether the alert has data. Otherwise, a timeout could be reported as resolved.
  const { [NO_DATA]: reason = NO_DATA_WITHOUT_REASON, ...others } = stored.annotations;
  const annotations = hasNoData(alert) ? { ...others, [NO_DATA]: reason } : others;
  const resolution = alert.resolution && { because: alert.resolution.because };
  return { ...alert, annotations, generatorURL: stored.generatorURL, resolution };
}
