// Defines what counts as a page, for the backtest and the report.
import { getDeliveryDetail, isTestNotification } from '@tocsin/api/timeline';
import { unique } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import type { TimelineEvent } from './timeline-event';

/** A delivered notification that was meant to wake someone. */
export interface DeliveredPage {
  /** When Tocsin decided to page, in epoch ms. Retries and delayed contact methods deliver the page later. */
  readonly atMs: number;
  /** The name of the person, or of the receiver that has the paging service. */
  readonly receiver: string;
  /** The ID of the alert group. */
  readonly group: string;
  /** The fingerprints of the alerts that the page lists as firing. */
  readonly fingerprints: readonly string[];
}

/** Tells people from other receivers, by name. */
export type PersonTest = (receiver: string) => boolean;

/** The names in a configuration. Each person is also a receiver. */
interface ConfiguredNames {
  readonly people: readonly string[];
  readonly receivers: readonly { readonly name: string }[];
}

/** Matches the keys (`receiver/kind/index`) of the integrations whose service pages someone for each new incident. */
const PAGING_SERVICE = /\/(?:pagerduty|opsgenie|victorops)\/\d+$/;

/**
 * Returns a test for the people of a configuration. An unknown name counts as a person, so that the past pages of
 * someone who has left the team still count.
 */
export function createPersonTest({ people, receivers }: ConfiguredNames): PersonTest {
  const others = new Set(receivers.map(({ name }) => name).filter((name) => !people.includes(name)));
  return (receiver) => !others.has(receiver);
}

/**
 * Returns the pages among timeline events of any order, oldest first.
 *
 * A page is a loud notification to a person, or a first notification to PagerDuty, Opsgenie, or VictorOps. It counts
 * once, however many contact methods or integrations of the receiver delivered it.
 */
export function listDeliveredPages(events: Iterable<TimelineEvent>, isPerson: PersonTest): DeliveredPage[] {
  const pagesByKey = new Map<string, DeliveredPage>();
  for (const event of events) {
    const page = toDeliveredPage(event, isPerson);
    if (page === null) continue;
    const key = `${page.atMs} ${page.group} ${page.receiver}`;
    const known = pagesByKey.get(key)?.fingerprints ?? [];
    pagesByKey.set(key, { ...page, fingerprints: unique([...known, ...page.fingerprints]) });
  }
  return [...pagesByKey.values()].sort(ascending('atMs'));
}

/** Matches the stored line of every event for which `toDeliveredPage` returns a page. */
export const MAY_BE_PAGE = /"calledAtMs":|"first notification"/;

/** Returns the page that an event reports, or null if it reports none. Several events can report the same page. */
export function toDeliveredPage(event: TimelineEvent, isPerson: PersonTest): DeliveredPage | null {
  if (!isDeliveredNotification(event)) return null;
  const { receiver = '', group = '', integration = '' } = event;
  const { calledAtMs: pagedAtMs, reason, sequence } = getDeliveryDetail(event);
  const toPage = (atMs: number) => ({ atMs, receiver, group, fingerprints: listNotifiedAsFiring(event) });
  if (typeof pagedAtMs === 'number' && isPerson(receiver)) return toPage(pagedAtMs);
  if (reason !== 'first notification' || !PAGING_SERVICE.test(integration)) return null;
  // A notification's sequence number doubles as the time of its flush.
  return toPage(typeof sequence === 'number' ? sequence : event.atMs);
}

/** Returns whether an integration accepted a notification about an alert group. Test notifications don't count. */
export function isDeliveredNotification(event: TimelineEvent): boolean {
  return event.kind === 'delivered' && event.group !== undefined && !isTestNotification(event);
}

/** Returns the fingerprints of the alerts that the notification of a `delivered` event lists as firing. */
export function listNotifiedAsFiring(event: TimelineEvent): readonly string[] {
  const { fingerprints = [] } = event;
  const detail = getDeliveryDetail(event);
  if (detail.resolved === undefined) return fingerprints;
  const resolved = new Set(detail.resolved);
  return fingerprints.filter((fingerprint) => !resolved.has(fingerprint));
}
