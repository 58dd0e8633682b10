import { getOrAdd, unique } from '@tocsin/common/collections';
import { ProgressCheck } from '@tocsin/common/time/progress';
import type { Sliced } from '@tocsin/common/time/slices';
import { isResolved } from '@tocsin/labels/alert';
import type { GroupRef } from '../../dispatch/groups';
import { createPlainAlert } from '../../ingest/own-alert';
import type { Route } from '../../routing/route';
import type { AlertView, StoredAlert } from '../../storage/alerts/alert-store';
import { findSuppressed, type Suppression } from '../../suppression/suppression';
import { getSilenceState } from '../../suppression/silences/silence';
import type { ExplainQuestion, Explanation } from './explanation';
import { listHints } from './hints/list-hints';
import { findSimilar } from './look-up-alert';
import { type ExplainSource, traceGroup } from './trace-group';
import { toExplainedRoute, traceRoutes } from './trace-routes';

/** Explains an alert using the same functions that decide on notifications, so that the two always agree. */
export function explainAlert(
  question: ExplainQuestion,
  groups: readonly GroupRef[],
  source: ExplainSource,
): Explanation {
  const { labels, fingerprint, nowMs } = question;
  const { suppression, alerts } = source;
  const alert = alerts.get(fingerprint) ?? null;
  const inhibitor = suppression.inhibitedBy(question);
  const isFiring = alert !== null && !isResolved(alert, nowMs);
  const route = traceRoutes(source.routes, alert ?? question);
  const explained = {
    ...question,
    alert,
    inhibition: inhibitor && {
      rule: inhibitor.ruleName,
      equal: source.inhibitRules[inhibitor.rule]?.equal ?? [],
      fingerprint: inhibitor.fingerprint,
      labels: alerts.get(inhibitor.fingerprint)?.labels ?? {},
    },
    silences: suppression.silencedBy(question).flatMap((id) => source.silences.get(id) ?? []),
    groups: groups.map((group) => traceGroup(group, alert ?? newAlert(question), source, nowMs)),
  };
  return {
    ...explained,
    isFiring,
    ended: isFiring ? null : source.ended,
    route: toExplainedRoute(route, question),
    hints: listHints(explained, route, source),
    onCall: source.onCall,
    rules: source.rules,
    similar: alert === null ? findSimilar(labels, alerts, nowMs) : null,
    ...NOT_LOOKED_UP,
  };
}

/** The facts that take I/O to find, and that `ExplainService` adds if they matter. */
const NOT_LOOKED_UP = {
  past: [],
  rejection: null,
  data: null,
  pendingPeriods: null,
  similarRule: null,
  unlistedRuleFile: null,
  latePush: null,
  later: null,
  earlier: null,
  configs: null,
} as const;

/** Explains an alert at the future time `question.nowMs`. `source` holds the state at the present time, `nowMs`. */
export function* explainLater(
  question: ExplainQuestion,
  groups: readonly GroupRef[],
  source: ExplainSource,
  suppressionAt: (atMs: number) => Suppression,
  nowMs: number,
): Sliced<Explanation> {
  const time = { nowMs, atMs: question.nowMs };
  // A suppression caches the ends of mutes, so routes with the same time intervals share one search.
  const suppressionsByTime = new Map<number, Suppression>();
  const suppressionThen = (atMs: number): Suppression =>
    getOrAdd(suppressionsByTime, atMs, () => suppressionLater(source, suppressionAt(atMs), atMs));
  const alerts = alertsLater(source.alerts, time);
  const explained = explainAlert(question, groups, { ...source, alerts, suppression: suppressionThen(time.atMs) });
  const current = explainAlert({ ...question, nowMs }, groups, source);
  const { alert, isFiring } = current;
  if (alert === null || !isFiring) return explained;
  const unsuppressedMs = new Map<string, number | null>();
  for (const { id, route } of groups) {
    unsuppressedMs.set(id, yield* firstUnsuppressedMs(alert, route, suppressionThen, time));
  }
  return { ...explained, later: { current, unsuppressedMs } };
}

/** Returns a hypothetical alert that starts firing now. */
function newAlert({ labels, nowMs }: ExplainQuestion): StoredAlert {
  const times = { startsAtMs: nowMs, endsAtMs: Infinity, updatedAtMs: nowMs };
  return { ...createPlainAlert(labels, times), version: 0, settledIn: [] };
}

/**
 * The present time and the later time in question. Alerts that are firing now are assumed to keep firing until then.
 */
interface LaterTime {
  readonly nowMs: number;
  readonly atMs: number;
}

/** Returns the alerts as they will be if their senders keep sending them. */
function alertsLater(alerts: AlertView, { nowMs, atMs }: LaterTime): AlertView {
  // Return the same object each time, as the store does, because callers compare alerts by identity.
  const known = new Map<string, StoredAlert>();
  const later = (alert: StoredAlert): StoredAlert => {
    if (isResolved(alert, nowMs)) return alert;
    return getOrAdd(known, alert.fingerprint, () => ({ ...alert, endsAtMs: alert.endsAtMs + atMs - nowMs }));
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

/**
 * Returns the suppression at the future time `atMs`, assuming that all alerts keep firing. Current inhibitions then
 * still apply, and so do silences that last until their alerts resolve.
 */
function suppressionLater(source: ExplainSource, later: Suppression, atMs: number): Suppression {
  const now = source.suppression;
  const isActiveThen = (id: string): boolean => {
    const silence = source.silences.get(id);
    return silence !== undefined && getSilenceState(silence, atMs) === 'active';
  };
  return {
    ...later,
    inhibitedBy: now.inhibitedBy,
    silencedBy: (alert) => {
      const lasting = now.silencedBy(alert).filter(isActiveThen);
      return unique([...later.silencedBy(alert), ...lasting]);
    },
    endMs: (by, route, untilMs) => (by.kind === 'inhibition' ? Infinity : later.endMs(by, route, untilMs)),
  };
}

/** Returns the first time from now on at which the alert isn't suppressed, or null if that is after `atMs`. */
function* firstUnsuppressedMs(
  alert: StoredAlert,
  route: Route,
  suppressionAt: (atMs: number) => Suppression,
  { nowMs, atMs: untilMs }: LaterTime,
): Sliced<number | null> {
  const progress = new ProgressCheck('the search for the end of a suppression');
  let atMs = nowMs;
  while (atMs <= untilMs) {
    progress.step(atMs);
    // Following a mute through a year takes milliseconds, and an alert can have many routes.
    yield;
    const suppression = suppressionAt(atMs);
    const by = findSuppressed([alert], route, suppression).get(alert.fingerprint);
    if (by === undefined) return atMs;
    atMs = suppression.endMs(by, route, untilMs + 1);
  }
  return null;
}
