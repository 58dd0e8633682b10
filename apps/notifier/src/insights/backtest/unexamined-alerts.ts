// Finds the alerts for which a backtest can't tell what the change does. Without this, a base that pages no one would
// make every change look harmless.
import { getOrAdd, indexBy } from '@tocsin/common/collections';
import type { Labels } from '@tocsin/labels/label-set';
import { formatMatchers, matchesLabels } from '@tocsin/labels/matchers/matcher';
import type { NotifierConfig } from '../../config/notifier-config';
import { matchRoutes } from '../../routing/route';
import { type DeliveredPage, listDeliveredPages } from '../../storage/timeline/pages';
import type { Comparison } from './comparison';
import { type Firing, getAlertName, isWithin, type Period } from './firing';
import type { Recording } from './recording';
import type { Sides, SimulatedSide } from './side';

/** An alert name for which the effect of the change is unknown. */
interface UnexaminedAlert {
  readonly alertname: string;
  /** What is missing, and how to provide it. */
  readonly reason: string;
}

/** The input of `listUnexaminedAlerts`. */
interface UnexaminedInput extends Pick<Comparison, 'recordedPages' | 'unreproducedPages'> {
  readonly period: Period;
  /** Null without a timeline. */
  readonly recording: Recording | null;
  readonly sides: Sides<SimulatedSide>;
  /** The names of the changed rules that were evaluated. */
  readonly changedNames: ReadonlySet<string>;
  /** The names of the rules that couldn't be evaluated. */
  readonly untestedNames: ReadonlySet<string>;
  /** The acknowledged firings that the base's rules don't reproduce. */
  readonly unreproducedFirings: readonly Firing[];
}

const REASONS = {
  noOnCallFile: 'it paged people, but the base has none; add --oncall.file',
  page: "the base doesn't reproduce a page for it; check that --base is what was running, or choose a later --from",
  firing: "the base's rule doesn't reproduce it; check --datasource.url and --base",
  rule: "its rule isn't tested",
  noNotification: 'the base notifies no one; check --base, and add --oncall.file if you have one',
};

/** Returns the alerts that make a backtest inconclusive, each name once, in alphabetical order. */
export function listUnexaminedAlerts(input: UnexaminedInput): UnexaminedAlert[] {
  const { recording, untestedNames, unreproducedFirings } = input;
  const found = [
    ...(recording === null ? withReason([...untestedNames], REASONS.rule) : listFromPages(input, recording)),
    ...withReason(listNeverNotified(input), REASONS.noNotification),
    ...withReason(unreproducedFirings.map(getAlertName), REASONS.firing),
  ];
  // The first reason for a name is the most specific one.
  const byName = indexBy(found.toReversed(), 'alertname');
  return [...byName.values()].sort((a, b) => (a.alertname < b.alertname ? -1 : 1));
}

function withReason(names: readonly string[], reason: string): UnexaminedAlert[] {
  return names.map((alertname) => ({ alertname, reason }));
}

/** Returns the alerts of the recorded pages that the change may affect, but that the backtest hasn't tested. */
function listFromPages(input: UnexaminedInput, recording: Recording): UnexaminedAlert[] {
  const { sides, recordedPages, unreproducedPages, changedNames, untestedNames } = input;
  const firingsByFingerprint = indexBy(recording.firings.all, 'fingerprint');
  const listFirings = ({ fingerprints }: DeliveredPage) =>
    fingerprints.flatMap((id) => firingsByFingerprint.get(id) ?? []);
  const listNames = (pages: readonly DeliveredPage[]) => pages.flatMap(listFirings).map(getAlertName);

  // Without the on-call file, the backtest can't even see a change to it.
  const services = new Set(listDeliveredPages(recording.deliveries, () => false).map(({ receiver }) => receiver));
  const hasPeople = sides.before.config.people.length > 0;
  const toUnknownPeople = hasPeople ? [] : unreproducedPages.filter(({ receiver }) => !services.has(receiver));

  const differs = createDifferenceTest(sides);
  const isNothingReproduced = unreproducedPages.length === recordedPages.length;
  const affected = unreproducedPages.flatMap((page) =>
    listFirings(page).filter((firing) => isNothingReproduced || differs(firing, page.receiver)),
  );
  return [
    ...withReason(listNames(toUnknownPeople), REASONS.noOnCallFile),
    ...withReason(
      listNames(recordedPages).filter((name) => untestedNames.has(name)),
      REASONS.rule,
    ),
    ...withReason(
      listNames(unreproducedPages).filter((name) => changedNames.has(name)),
      REASONS.firing,
    ),
    ...withReason(affected.map(getAlertName), REASONS.page),
  ];
}

/**
 * Returns the names of all alerts that fired if the base notifies no one. The list is empty if the timeline shows that
 * no one was notified in reality either.
 */
function listNeverNotified({ recording, sides: { before }, period }: UnexaminedInput): string[] {
  const wasAnySent = recording?.deliveries.some(({ atMs }) => isWithin(atMs, period)) ?? true;
  if (!wasAnySent || before.deliveries.length > 0) return [];
  return before.firings.all.filter(({ receivedAtMs }) => isWithin(receivedAtMs, period)).map(getAlertName);
}

/** Returns a cached test whether the two configurations treat an alert, or the receiver of its page, differently. */
function createDifferenceTest({ before, after }: Sides<SimulatedSide>): (firing: Firing, paged: string) => boolean {
  const resultsByKey = new Map<string, boolean>();
  return ({ fingerprint, labels }, paged) =>
    getOrAdd(resultsByKey, `${fingerprint} ${paged}`, () => {
      return printSettings(before.config, labels, paged) !== printSettings(after.config, labels, paged);
    });
}

/** Prints every setting that decides whether and when an alert with these labels pages the receiver `paged`. */
function printSettings(config: NotifierConfig, labels: Labels, paged: string): string {
  const listIntegrations = (name: string) =>
    config.receivers
      .find((receiver) => receiver.name === name)
      ?.integrations.map(({ kind, afterMs }) => ({ kind, afterMs }));
  const routes = matchRoutes(config.routes, labels).map((route) => ({
    receiver: route.receiver,
    groupBy: route.groupBy,
    timersMs: [route.groupWaitMs, route.groupIntervalMs, route.repeatIntervalMs, route.resolvedWaitMs],
    onMuted: route.onMuted,
    muted: route.muteTimeIntervals.map((name) => config.timeIntervals.get(name)),
    active: route.activeTimeIntervals.map((name) => config.timeIntervals.get(name)),
    integrations: listIntegrations(route.receiver),
    policy: config.escalationPolicies.get(route.receiver),
  }));
  const inhibitions = config.inhibitRules
    .filter(({ target }) => matchesLabels(target, labels))
    .map(({ source, equal }) => [formatMatchers(source), equal]);
  // A time zone is an object with a cache, so only its name is printed.
  const printZone = (key: string, value: unknown) =>
    key === 'zone' ? (value as { name: string } | null)?.name : value;
  return JSON.stringify([routes, inhibitions, listIntegrations(paged)], printZone);
}
