import { isResolved } from '@tocsin/labels/alert';
import type { AlertView, StoredAlert } from '../alerts/alert-store';
import { findSuppressed, type Suppression } from '../notifications/suppression';
import type { Route } from '../routing/route';

/** A question about a later time. Nobody knows when alerts resolve, so the answer assumes that those firing now still fire then. */
export interface LaterTime {
  readonly nowMs: number;
  readonly atMs: number;
}

/** The alerts as they will be if their senders go on sending them. */
export function alertsLater(alerts: AlertView, { nowMs, atMs }: LaterTime): AlertView {
  // The same object each time, as in the store.
  const known = new Map<string, StoredAlert>();
  const later = (alert: StoredAlert): StoredAlert => {
    if (isResolved(alert, nowMs)) return alert;
    const extended = known.get(alert.fingerprint) ?? { ...alert, endsAtMs: alert.endsAtMs + atMs - nowMs };
    known.set(alert.fingerprint, extended);
    return extended;
  };
  return {
    get: (fingerprint) => {
      const alert = alerts.get(fingerprint);
      return alert && later(alert);
    },
    *values() {
      for (const alert of alerts.values()) yield later(alert);
    },
    size: alerts.size,
  };
}

/** Assumes that inhibiting alerts still fire then, so that silences *until resolved* still apply, too. `silenceEndMs`: by ID. */
export function suppressionLater(
  now: Suppression,
  later: Suppression,
  atMs: number,
  silenceEndMs: (id: string) => number,
): Suppression {
  return {
    ...later,
    inhibitedBy: now.inhibitedBy,
    silencedBy: (alert) => {
      const lasting = now.silencedBy(alert).filter((id) => silenceEndMs(id) >= atMs);
      return [...new Set([...later.silencedBy(alert), ...lasting])];
    },
    endMs: (by, route, untilMs) => (by.kind === 'inhibition' ? Infinity : later.endMs(by, route, untilMs)),
  };
}

/** When the alert is first not suppressed, from now on. Null: not before the later time. */
export function firstUnsuppressedMs(
  alert: StoredAlert,
  route: Route,
  suppressionAt: (atMs: number) => Suppression,
  { nowMs, atMs: untilMs }: LaterTime,
): number | null {
  let atMs = nowMs;
  while (atMs <= untilMs) {
    const suppression = suppressionAt(atMs);
    const by = findSuppressed([alert], route, suppression).get(alert.fingerprint);
    if (by === undefined) return atMs;
    atMs = suppression.endMs(by, route, untilMs + 1);
  }
  return null;
}
