// Finds the alerts that someone cared about, and that the change hides.
import { unique } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import type { Labels } from '@tocsin/labels/label-set';
import type { NotifierConfig } from '../../config/notifier-config';
import { matchRoutes } from '../../routing/route';
import { narrowEventToAlert, readSuppressionText } from '../../storage/timeline/alert-events';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { type Firing, isFiringAt, isWithin, type Period } from './firing';
import type { RecordedResponse, Recording } from './recording';
import type { Sides, SimulatedSide } from './side';

/** An alert that was acknowledged, would still fire after the change, and would notify no one. */
export interface LostAlert {
  /** The labels with which it really fired. */
  readonly labels: Labels;
  readonly startsAtMs: number;
  readonly acknowledgedBy: string;
  /** The note of the acknowledgement. Empty if there was none. */
  readonly note: string;
  /** Why nobody is notified, such as `now routed to "blackhole", which has no integrations`. */
  readonly reason: string;
}

/** An acknowledged firing about which no one is notified after the change. */
export interface UnnotifiedAlert {
  readonly recorded: Firing;
  readonly acknowledgement: RecordedResponse;
  /** Its counterparts before the change. */
  readonly baseFirings: readonly Firing[];
  /** Its counterparts after the change. Never empty. */
  readonly firings: readonly [Firing, ...Firing[]];
}

/** Returns the acknowledged firings that are in no notification after the change, oldest first. */
export function listUnnotified(recording: Recording, sides: Sides<SimulatedSide>, period: Period): UnnotifiedAlert[] {
  const acknowledgementsByFiring = new Map<Firing, RecordedResponse>();
  for (const response of recording.responses.toReversed()) {
    if (response.action !== 'acknowledged' || !isWithin(response.atMs, period)) continue;
    for (const firing of response.firings) acknowledgementsByFiring.set(firing, response);
  }
  const unnotified: UnnotifiedAlert[] = [];
  for (const [recorded, acknowledgement] of acknowledgementsByFiring) {
    const [first, ...others] = sides.after.firings.listCounterparts(recorded);
    if (first === undefined || isAnyNotified(sides.after, [first, ...others])) continue;
    const baseFirings = sides.before.firings.listCounterparts(recorded);
    unnotified.push({ recorded, acknowledgement, baseFirings, firings: [first, ...others] });
  }
  return unnotified.sort(ascending(({ recorded }) => recorded.startsAtMs));
}

/** Returns whether any of these firings was in a notification. */
export function isAnyNotified({ firstDeliveries }: SimulatedSide, firings: readonly Firing[]): boolean {
  return firings.some((firing) => firstDeliveries.findMs(firing, 'notification') !== Infinity);
}

/** Returns why a firing can't notify anyone, whatever else happens. Null if only a simulation can tell. */
export function findDeadEnd({ labels, replay }: Firing, config: NotifierConfig): string | null {
  if (replay?.isDropped) return 'now dropped by alert_relabel_configs';
  const names = listReceivers(labels, config);
  const canNotify = (name: string): boolean =>
    config.escalationPolicies.has(name) ||
    config.receivers.some((receiver) => receiver.name === name && receiver.integrations.length > 0);
  if (names.some(canNotify)) return null;
  return `now routed to ${formatNames(names)}, which ${names.length === 1 ? 'has' : 'have'} no integrations`;
}

/** Returns why a firing notifies nobody. `suppressions` are the `verdict` events of a simulation that suppress alerts. */
export function explainLoss(firing: Firing, config: NotifierConfig, suppressions: readonly TimelineEvent[]): string {
  const deadEnd = findDeadEnd(firing, config);
  if (deadEnd !== null) return deadEnd;
  const { fingerprint, labels } = firing;
  const suppression = suppressions.findLast((event) => {
    return isFiringAt(firing, event.atMs) && event.fingerprints?.includes(fingerprint);
  });
  const suppressionText = suppression && readSuppressionText(narrowEventToAlert(suppression, fingerprint));
  if (suppressionText) return `now ${suppressionText}`;
  const names = listReceivers(labels, config);
  const hasPolicy = names.some((name) => config.escalationPolicies.has(name));
  const cause = hasPolicy ? 'it ends before anyone is paged, or no one is on call' : 'it ends before its notification';
  return `now routed to ${formatNames(names)}, but ${cause}`;
}

/** Builds the entry of a lost alert. */
export function toLostAlert({ recorded, acknowledgement }: UnnotifiedAlert, reason: string): LostAlert {
  const { labels, startsAtMs } = recorded;
  return { labels, startsAtMs, acknowledgedBy: acknowledgement.by, note: acknowledgement.note, reason };
}

function listReceivers(labels: Labels, { routes }: NotifierConfig): string[] {
  return unique(matchRoutes(routes, labels).map(({ receiver }) => receiver));
}

function formatNames(names: readonly string[]): string {
  return names.map((name) => `"${name}"`).join(' and ');
}
