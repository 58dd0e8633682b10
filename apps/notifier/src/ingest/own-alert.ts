import { type Alert, isResolved } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import type { Labels } from '@tocsin/labels/label-set';
import type { AlertView } from '../storage/alerts/alert-store';

/** How long an alert keeps firing after its last refresh, for example if the notifier has stopped. */
const LIFETIME_MS = 10 * 60_000;

/**
 * Returns the alert that fires, extends, or resolves the notifier's own alert with these labels. `annotations` is null
 * if the problem is over. Returns null if there is nothing to change.
 */
export function planOwnAlert(
  labels: Labels,
  annotations: Labels | null,
  alerts: Pick<AlertView, 'get'>,
  nowMs: number,
): Alert | null {
  const stored = alerts.get(fingerprint(labels));
  const firing = stored === undefined || isResolved(stored, nowMs) ? null : stored;
  if (annotations === null) return firing && createOwnAlert({ ...firing, endsAtMs: nowMs }, nowMs);
  const startsAtMs = firing?.startsAtMs ?? nowMs;
  return createOwnAlert({ labels, annotations, startsAtMs, endsAtMs: nowMs + LIFETIME_MS }, nowMs);
}

/** Creates an alert that the notifier raises about itself. A start in the future is moved to `nowMs`. */
export function createOwnAlert(
  { labels, annotations, startsAtMs, endsAtMs }: Pick<Alert, 'labels' | 'annotations' | 'startsAtMs' | 'endsAtMs'>,
  nowMs: number,
): Alert {
  const times = { startsAtMs: Math.min(startsAtMs, nowMs), endsAtMs, updatedAtMs: nowMs };
  return { ...createPlainAlert(labels, times), annotations };
}

/** Creates an alert that didn't arrive through the API: its times are in UTC, and it has no source or annotations. */
export function createPlainAlert(labels: Labels, times: Pick<Alert, 'startsAtMs' | 'endsAtMs' | 'updatedAtMs'>): Alert {
  return {
    fingerprint: fingerprint(labels),
    labels,
    annotations: {},
    generatorURL: '',
    ...times,
    timeout: false,
    startsAtOffsetMin: 0,
    endsAtOffsetMin: 0,
  };
}
