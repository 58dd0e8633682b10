// Reduces the timeline to what a report depends on: its pages, their alerts, and the silences that may match those.
import { type EndedAlert, listEndedAlerts, type SilenceDetail } from '@tocsin/api/timeline';
import { appendTo, getOrAdd } from '@tocsin/common/collections';
import type { Labels } from '@tocsin/labels/label-set';
import { createMatcher, matchesLabels } from '@tocsin/labels/matchers/matcher';
import { keepAlerts, UntilFirstEnd } from '../../storage/timeline/later-events';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { CurrentAlert } from '../backtest/recorded-firings';
import { parseMatcherSets, type PastSilence } from '../backtest/recorded-silences';
import type { ReportQuery } from './build-report';
import type { ReportTimeline } from './report-timeline';

// The approximate memory that a report needs for each alert, page, mention of an alert in a page, and other event.
const ALERT_BYTES = 1_600;
const PAGE_BYTES = 400;
const MENTION_BYTES = 60;
const EVENT_BYTES = 500;

/** A silence that would have to be tested against more alerts is kept without a test. */
const MAX_TESTED_ALERTS = 64;

const NO_ANNOTATIONS: Labels = {};

/** Fills a `ReportTimeline`. Call the methods in their order, each with events that are newest first. */
export class ReportCollector {
  /** The fingerprints of the alerts that have paged. */
  readonly paged = new Set<string>();
  private alertEvents = 0;
  private otherBytes = 0;
  private readonly later = new UntilFirstEnd();
  /** The labels of the paged alerts. The labels of its group stand in until an alert's own are found. */
  private readonly labelsByFingerprint = new Map<string, Labels>();
  /** The same labels by name and value, for the names that silences have used. */
  private readonly indexesByName = new Map<string, Map<string | undefined, Labels[]>>();

  /** `selected` has the known alerts that the query's matchers select. It is undefined without matchers. */
  constructor(
    private readonly timeline: ReportTimeline,
    private readonly query: ReportQuery,
    private readonly selected: ReadonlySet<string> | undefined,
  ) {}

  /** The estimated memory of the report. An alert's share covers its first few events. */
  get bytes(): number {
    return this.otherBytes + Math.max(ALERT_BYTES * this.paged.size, EVENT_BYTES * this.alertEvents);
  }

  addDelivery(event: TimelineEvent): void {
    const page = this.timeline.readPage(event);
    if (page === null || page.atMs > this.query.toMs) return;
    const { pagesByGroup } = this.timeline;
    // The pages of a group share its ID and labels.
    const { group, groupLabels = {} } = pagesByGroup.get(page.group)?.[0] ?? page;
    const isSelected = page.fingerprints.some((fingerprint) => this.selected?.has(fingerprint) ?? true);
    if (!isSelected && !matchesLabels(this.query.matchers, groupLabels)) return;
    appendTo(pagesByGroup, group, { ...page, group, groupLabels });
    for (const fingerprint of page.fingerprints) {
      this.paged.add(fingerprint);
      this.labelsByFingerprint.set(fingerprint, groupLabels);
    }
    this.otherBytes += PAGE_BYTES + MENTION_BYTES * page.fingerprints.length;
  }

  /** Adds a `received` or `acknowledgement` event. */
  addAlertEvent(event: TimelineEvent): void {
    if (event.kind === 'received' && event.detail?.change === 'changed') return;
    const kept = keepAlerts(event, this.paged, withoutAnnotations);
    if (kept === null) return;
    for (const { fingerprint, labels } of listEndedAlerts(kept)) this.labelsByFingerprint.set(fingerprint, labels);
    if (kept.atMs > this.query.toMs) return this.later.add(kept);
    this.timeline.add(kept);
    this.alertEvents += kept.fingerprints?.length ?? 0;
  }

  /** Completes the alerts with those that are firing now. Returns the ones among them that have paged. */
  finishAlerts(firing: readonly CurrentAlert[]): CurrentAlert[] {
    for (const event of this.later.list()) this.timeline.add(event);
    const paged = firing.filter(({ fingerprint }) => this.paged.has(fingerprint));
    for (const { fingerprint, labels } of paged) this.labelsByFingerprint.set(fingerprint, labels);
    return paged;
  }

  /** Adds a `silence` or `system` event. */
  addOther(event: TimelineEvent): void {
    const isNeeded =
      event.kind === 'silence' ? event.detail && this.mayMatter(event.detail) : event.group === undefined;
    if (!isNeeded) return;
    this.timeline.add({ ...event, message: '' });
    this.otherBytes += EVENT_BYTES;
  }

  private mayMatter({ action, startsAtMs, matchers }: SilenceDetail): boolean {
    if (action === 'created' && startsAtMs > this.query.toMs) return false;
    // A replacement ends a silence that has other matchers.
    return action === 'replaced' || parseMatcherSets(matchers).some((set) => this.mayMatchPagedAlert(set));
  }

  private mayMatchPagedAlert(set: PastSilence['matcherSets'][number]): boolean {
    const required = set.find(({ op, value }) => op === '=' && value !== '');
    if (required === undefined) return true;
    const createIndex = () => Map.groupBy(this.labelsByFingerprint.values(), (labels) => labels[required.name]);
    const candidates = getOrAdd(this.indexesByName, required.name, createIndex).get(required.value);
    if (candidates === undefined) return false;
    if (candidates.length > MAX_TESTED_ALERTS) return true;
    const results = set.map(({ name, op, value }) => createMatcher(name, op, value));
    const matchers = results.flatMap((result) => (result.ok ? [result.matcher] : []));
    return candidates.some((labels) => matchesLabels(matchers, labels));
  }
}

function withoutAnnotations(alert: EndedAlert): EndedAlert {
  return { ...alert, annotations: NO_ANNOTATIONS };
}
