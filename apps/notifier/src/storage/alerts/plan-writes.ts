import { splitBySize } from '@tocsin/common/collections';
import { isImplausiblyInFuture } from '@tocsin/common/time/set-back';
import type { TextMap } from '@tocsin/go/maps';
import { type Alert, alertFields, type AlertFields, isResolved } from '@tocsin/labels/alert';
import { NO_LABELS } from '@tocsin/labels/label-set';
import type { AlertView, AlertWrite, StoredAlert } from './alert-store';
import { trackReturns } from './recent-firings';
import { determineResolution } from './why-resolved';

/**
 * Returns the writes that merge received alerts into the alert store. Alerts with the same fingerprint are merged in
 * order.
 *
 * Most alerts are already stored. For a refresh, only the timestamps are written (a `touch`). An alert that another
 * notifier has just received from the same sender needs no write at all.
 *
 * `gapEndMs` is the end of the last period in which messages may have been missed, epoch ms. See `isNewFiring`.
 */
export function planWrites(
  alerts: AlertView,
  incoming: readonly Alert[],
  nowMs: number,
  gapEndMs = -Infinity,
): AlertWrite[] {
  const merged = new Map<string, Merged>();
  for (const alert of incoming) {
    const known = merged.get(alert.fingerprint);
    if (known !== undefined) {
      known.alert = mergeAlert(known.alert, alert, nowMs, gapEndMs);
      known.latestStartMs = Math.max(known.latestStartMs, alert.startsAtMs);
    } else {
      const stored = alerts.get(alert.fingerprint);
      const { fingerprint, startsAtMs } = alert;
      merged.set(fingerprint, { stored, alert: mergeAlert(stored, alert, nowMs, gapEndMs), latestStartMs: startsAtMs });
    }
  }
  const writes: AlertWrite[] = [];
  for (const known of merged.values()) {
    const write = planWrite(known, nowMs);
    if (write !== null) writes.push(write);
  }
  return writes;
}

/** Returns the write that removes a resolved alert from a group, provided that the alert hasn't changed by then. */
export function createSettleWrite(
  { fingerprint, version, endsAtMs }: Pick<StoredAlert, 'fingerprint' | 'version' | 'endsAtMs'>,
  groupId: string,
): AlertWrite {
  return { kind: 'settle', fingerprint, version, endsAtMs, groupId };
}

interface Merged {
  readonly stored: StoredAlert | undefined;
  alert: Alert;
  /** The latest start time among the received copies of the alert. The merged `alert` has the earliest start time. */
  latestStartMs: number;
}

/**
 * An unchanged alert that arrives within this time is treated as a duplicate that the sender posted to another
 * notifier.
 */
const SAME_POST_MS = 10_000;

function planWrite({ stored, alert: merged, latestStartMs }: Merged, nowMs: number): AlertWrite | null {
  if (stored === undefined) return { kind: 'store', expected: null, alert: merged };
  if (stored === merged) return null;
  if (!isRefresh(stored, merged, nowMs)) {
    const isEnding = isResolved(merged, nowMs) && !isResolved(stored, nowMs);
    const alert = isEnding ? { ...merged, resolution: determineResolution(stored, merged) } : merged;
    return replaceWrite(stored, alert, nowMs);
  }
  if (returnsToGroups(stored, merged, nowMs)) {
    return replaceWrite(stored, { ...merged, resolution: stored.resolution }, nowMs);
  }
  const { fingerprint, endsAtMs, updatedAtMs } = merged;
  // If the alert started after the stored alert's last update, it must have resolved and fired again. This notifier may
  // not have seen the resolution yet, so such an alert never counts as a duplicate.
  const isSamePost = latestStartMs <= stored.updatedAtMs && updatedAtMs < stored.updatedAtMs + SAME_POST_MS;
  const shorterMs = stored.endsAtMs - endsAtMs;
  if (isSamePost && shorterMs >= 0 && shorterMs < SAME_POST_MS) return null;
  return { kind: 'touch', fingerprint, expected: stored, endsAtMs, updatedAtMs };
}

function replaceWrite(stored: StoredAlert, alert: Alert, nowMs: number): AlertWrite {
  const returnsAtMs = trackReturns(stored, alert, nowMs);
  return { kind: 'store', expected: stored, alert: returnsAtMs === undefined ? alert : { ...alert, returnsAtMs } };
}

/**
 * Returns whether a received alert must rejoin the groups that it left when it resolved.
 *
 * Any new message makes the alert rejoin, even if the alert is still resolved. Prometheus resends resolved alerts for
 * 15 minutes, so a receiver can still be notified of an alert that resolved while it was suppressed. Source:
 * Alertmanager, `Dispatcher.groupAlert`.
 */
function returnsToGroups(stored: StoredAlert, merged: Alert, nowMs: number): boolean {
  if (stored.settledIn.length === 0) return false;
  // A firing alert has left its groups only if a concurrent flush saw it time out.
  return merged.updatedAtMs > stored.updatedAtMs || !isResolved(merged, nowMs);
}

/** Returns whether only the end and update times changed, without the alert switching between firing and resolved. */
function isRefresh(stored: StoredAlert, merged: Alert, nowMs: number): boolean {
  return alertFields.areSame(stored, merged) && isResolved(stored, nowMs) === isResolved(merged, nowMs);
}

/**
 * Merges an incoming alert into the known one with the same labels.
 *
 * Alerts that overlap in time become one, otherwise the incoming alert replaces the known one. All comparisons are
 * strict, so a refresh with the same start and a later end replaces it. Source: Alertmanager `provider/mem` and
 * `Alert.Merge`.
 *
 * Unlike in Alertmanager, messages can arrive late. For a late message that doesn't overlap, it returns `old` itself.
 * If `old` was updated in the future, the clock has since been set back, so the incoming alert counts as newer.
 */
export function mergeAlert(old: Alert | undefined, incoming: Alert, nowMs: number, gapEndMs = -Infinity): Alert {
  if (old === undefined) return incoming;
  if (isNewFiring(old, incoming, gapEndMs)) return incoming;
  const isLate = incoming.updatedAtMs < old.updatedAtMs && !isImplausiblyInFuture(old.updatedAtMs, nowMs);
  // Only Tocsin's evaluators send a resolution. Their `updatedAtMs` is the evaluation time, so a late alert from an
  // evaluator comes from an older evaluation and can be ignored.
  if (isLate && incoming.resolution !== undefined) return old;
  // After a Redis outage, another notifier may already have merged the new firing.
  if (isLate && isNewFiring(incoming, old, gapEndMs)) return old;
  if (!overlaps(old, incoming)) return isLate ? old : incoming;
  return isLate ? join(incoming, old, nowMs) : join(old, incoming, nowMs);
}

/**
 * Returns whether an alert counts as having resolved and fired again while Tocsin couldn't receive alerts (rule 7 in
 * `docs/reference/oncall-yml.md`). Joining the two firings would keep the earlier start, and with it the old
 * acknowledgement or reassignment.
 *
 * Without a gap, a later start comes from the second Prometheus server of an HA pair, and belongs to the same firing.
 */
function isNewFiring(before: Alert, after: Alert, gapEndMs: number): boolean {
  if (before.snapshotAtMs !== undefined && after.startsAtMs > before.snapshotAtMs) return true;
  const startsLater = after.startsAtMs > Math.max(before.startsAtMs, before.updatedAtMs);
  return startsLater && before.updatedAtMs < gapEndMs && hasReportedStart(after);
}

/**
 * Returns whether the sender reported the alert's start. A message without a start gets its arrival time or its end as
 * the default, so a start that equals either one doesn't count.
 */
function hasReportedStart({ startsAtMs, endsAtMs, updatedAtMs, resolution, returnsAtMs }: Alert): boolean {
  // An evaluator always reports the start, and a notifier that has recorded a return has seen it.
  if (resolution !== undefined || returnsAtMs !== undefined) return true;
  return startsAtMs !== updatedAtMs && startsAtMs !== endsAtMs;
}

function overlaps(old: Alert, incoming: Alert): boolean {
  return (
    (incoming.endsAtMs > old.startsAtMs && incoming.endsAtMs < old.endsAtMs) ||
    (incoming.startsAtMs > old.startsAtMs && incoming.startsAtMs < old.endsAtMs)
  );
}

const plainAlert = alertFields.copier<Omit<Alert, keyof AlertFields>>('fingerprint', 'endsAtMs', 'updatedAtMs');

function join(older: Alert, younger: Alert, nowMs: number): Alert {
  const start = older.startsAtMs < younger.startsAtMs ? older : younger;
  const end = isOlderEndKept(older, younger, nowMs) ? older : younger;
  return {
    ...plainAlert(younger, younger),
    startsAtMs: start.startsAtMs,
    startsAtOffsetMin: start.startsAtOffsetMin,
    endsAtMs: end.endsAtMs,
    endsAtOffsetMin: end.endsAtOffsetMin,
    // If the end time comes from a timeout with no data, prefer the newer alert's reason, which may be a real
    // resolution.
    resolution: end.resolution?.because === 'no-data' ? younger.resolution : end.resolution,
  };
}

/**
 * Returns whether the older alert's later end time wins. It does if both alerts are resolved, or if the newer one is
 * firing and the older end time was set explicitly. An end time that was set while the clock was ahead never wins.
 */
function isOlderEndKept(older: Alert, younger: Alert, nowMs: number): boolean {
  if (older.endsAtMs <= younger.endsAtMs || isImplausiblyInFuture(older.updatedAtMs, nowMs)) return false;
  if (!isResolved(younger, nowMs)) return !older.timeout;
  // A resolution that waited for Redis must replace an end that has passed meanwhile. Otherwise, the alert would seem to
  // have timed out during the outage, and would be extended and fire again.
  const isResolution = isResolved(younger, younger.updatedAtMs);
  return isResolved(older, isResolution ? Math.min(nowMs, younger.updatedAtMs) : nowMs);
}

/** The maximum number of writes in one commit. */
export const MAX_BATCH_WRITES = 256;

/** Estimated size of the texts in a batch. A single alert may be larger. */
export const MAX_BATCH_BYTES = 256 * 1024;

/** Splits writes into batches, in order, so that no commit blocks Redis for long. */
export function batchWrites(writes: readonly AlertWrite[]): AlertWrite[][] {
  return splitBySize(writes, MAX_BATCH_WRITES, MAX_BATCH_BYTES, estimatedBytes);
}

/** The estimated size of an alert's timestamps, fingerprint, version, and JSON punctuation. */
const FIXED_BYTES = 120;

/** Quotes, colon and comma of a label. */
const PAIR_BYTES = 6;

/** Estimates the size from the number of characters. Non-ASCII text takes up to three times as many bytes. */
function estimatedBytes(write: AlertWrite): number {
  if (write.kind !== 'store') return FIXED_BYTES;
  const { labels, annotations, generatorURL, resolution } = write.alert;
  const resolutionLength = (resolution?.value?.length ?? 0) + textLength(resolution?.continuedBy ?? NO_LABELS);
  return 2 * FIXED_BYTES + generatorURL.length + textLength(labels) + textLength(annotations) + resolutionLength;
}

function textLength(texts: TextMap): number {
  let length = 0;
  for (const name in texts) length += name.length + texts[name]!.length + PAIR_BYTES;
  return length;
}
