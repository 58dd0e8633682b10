// The report, as a pure function over the timeline. docs/reference/report.md defines its terms.
import type { AlertAdvice, AlertLoad, Insights, LongerFor, Report, Suggestion } from '@tocsin/api/report';
import { findMax } from '@tocsin/common/collections';
import { clamp } from '@tocsin/common/order';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { forEachInSlices, type Sliced } from '@tocsin/common/time/slices';
import type { Zone } from '@tocsin/go/time/zone';
import { type Matcher, matchesLabels } from '@tocsin/labels/matchers/matcher';
import { hasDeletedEvents } from '../../storage/timeline/deleted-events';
import type { Firing, Period } from '../backtest/firing';
import { collectRecordedFirings, type CurrentAlert } from '../backtest/recorded-firings';
import { formatGaps, formatPeriod, listGaps } from '../backtest/recording';
import { findGapToBridgeMs, type Replay, replayLongerFor } from './advice';
import { countByDay, listNights, listPeople, Load, LocalCalendar, type Tally, toAlertLoad, toTotal } from './load';
import { findOutcome, indexResponses, type Outcome, type Responses } from './outcomes';
import { FiringHistory, type FiringPage, toFiringPage } from './paged-firings';
import { listEscalations } from './past-escalations';
import type { RecordedPage, ReportTimeline } from './report-timeline';

/** The period and the alerts that a report covers. */
export interface ReportQuery extends Period {
  /** The time zone of the night. */
  readonly zone: Zone;
  /** Only the alerts that match all of these count. */
  readonly matchers: readonly Matcher[];
}

/** What a notifier knows about the past. */
export interface ReportSource {
  /** The events up to now, even if the period ends earlier: only the event about an alert's end has its labels. */
  readonly timeline: ReportTimeline;
  /** When the timeline begins, in epoch ms. Null if it is empty, or begins before the part that was read. */
  readonly beginsAtMs: number | null;
  /** The alerts that are firing now. */
  readonly alerts: readonly CurrentAlert[];
  /** The alerting rules. Empty if no evaluator is configured or available. */
  readonly rulesByName: ReadonlyMap<string, readonly KnownRule[]>;
}

/** The settings of an alerting rule that the advice depends on. */
export type KnownRule = NonNullable<Suggestion['rule']>;

/** The report, and what only the web UI shows. */
export interface BuiltReport extends Pick<Insights, 'nights' | 'suggestion'> {
  readonly report: Report;
}

/** The advice for one alert name, with everything that it is based on. */
interface Finding {
  readonly advice: AlertAdvice;
  readonly outcomes: readonly Outcome[];
  readonly replays: readonly Replay[];
  readonly rules: readonly KnownRule[];
}

/** Builds the report of a period. If the timeline begins during the period, so does the report. */
export function* buildReport(source: ReportSource, query: ReportQuery): Sliced<BuiltReport> {
  const { toMs, zone } = query;
  const fromMs = clamp(query.fromMs, source.beginsAtMs ?? -Infinity, toMs);
  const events = source.timeline.listOtherEvents();
  const firings = yield* collectRecordedFirings(events, source.alerts, source.timeline.oldestMs);
  const history = new FiringHistory(firings, toMs);
  const responses = yield* indexResponses(events, toMs);
  const calendar = new LocalCalendar(zone);
  const load = new Load(query.fromMs, calendar);
  // Taking one group through all steps is much faster than taking all groups through one step at a time.
  for (const recorded of source.timeline.pagesByGroup.values()) {
    const pages = yield* selectPages(recorded, query, history);
    for (const escalation of yield* listEscalations(pages, history)) {
      const outcome = yield* findOutcome(escalation, responses);
      yield* load.add(outcome);
      yield;
    }
    yield;
  }

  const tallies = [...load.byAlertName].sort(compareTallies);
  const alerts: AlertLoad[] = [];
  const findings: Finding[] = [];
  for (const [alertname, tally] of tallies) {
    alerts.push(toAlertLoad(alertname, tally));
    const rules = source.rulesByName.get(alertname) ?? [];
    const finding = yield* advise(alertname, tally.outcomes, rules, responses);
    if (finding !== null) findings.push(finding);
    yield;
  }
  const report: Report = {
    ...formatPeriod({ fromMs, toMs }),
    shortenedBy: fromMs > query.fromMs ? 'timeline' : null,
    isCutByRetention: fromMs > query.fromMs && hasDeletedEvents(events, source.beginsAtMs ?? Infinity),
    location: zone.name,
    counts: source.timeline.isPerson === null ? 'notifications' : 'pages',
    total: toTotal(load.total),
    people: listPeople(load),
    alerts,
    advice: findings.map(({ advice }) => advice),
    gaps: formatGaps(listGaps(events), query),
  };
  // The findings are ordered by pages, so this is the noisiest alert whose advice would have helped.
  const best = findings.find(isWorthwhile);
  return { report, nights: listNights(load), suggestion: best === undefined ? null : toSuggestion(best, calendar) };
}

/** Orders alert names by their pages, most first, and then by name. */
function compareTallies([nameA, a]: [string, Tally], [nameB, b]: [string, Tally]): number {
  if (a.pages !== b.pages) return b.pages - a.pages;
  return nameA < nameB ? -1 : 1;
}

/**
 * Returns the pages up to the end of the period, each with only the alerts that the query selects. Pages before the
 * period stay, because they show when an escalation began.
 */
function* selectPages(
  pages: readonly RecordedPage[],
  query: ReportQuery,
  history: FiringHistory,
): Sliced<FiringPage[]> {
  const isSelected = ({ labels }: Firing): boolean => matchesLabels(query.matchers, labels);
  const selected: FiringPage[] = [];
  const select = (recorded: RecordedPage): void => {
    if (recorded.atMs > query.toMs) return;
    const page = toFiringPage(recorded, history);
    const firings = page.firings.filter(isSelected);
    if (firings.length === 0) return;
    selected.push(firings.length === page.firings.length ? page : { ...page, firings });
  };
  yield* forEachInSlices(pages, select, ({ fingerprints }) => fingerprints.length);
  return selected;
}

/** Returns the advice for one alert name, or null if there is none. */
function* advise(
  alertname: string,
  outcomes: readonly Outcome[],
  rules: readonly KnownRule[],
  responses: Responses,
): Sliced<Finding | null> {
  const keepFiringForMs = findMax(rules, (rule) => rule.keepFiringForMs);
  // With `keep_firing_for`, an alert's duration no longer shows how long its condition was true.
  const replays = keepFiringForMs > 0 ? [] : yield* replayLongerFor(alertname, outcomes, responses);
  const gapMs = findGapToBridgeMs(alertname, outcomes);
  if (replays.length === 0 && gapMs === null) return null;
  const flapping = gapMs === null ? {} : { keepFiringFor: formatPrometheusDuration(keepFiringForMs + gapMs) };
  return { advice: { alertname, longerFor: replays.map(toLongerFor), ...flapping }, outcomes, replays, rules };
}

function toLongerFor({ byMs, startsMs, acknowledgedAvoided }: Replay): LongerFor {
  return { by: formatPrometheusDuration(byMs), remaining: startsMs.length, acknowledgedAvoided };
}

/** Returns whether following the advice would have avoided a page or an escalation. */
function isWorthwhile({ advice, outcomes, replays }: Finding): boolean {
  return advice.keepFiringFor !== undefined || replays.some(({ startsMs }) => startsMs.length < outcomes.length);
}

function toSuggestion({ advice, outcomes, replays, rules }: Finding, calendar: LocalCalendar): Suggestion {
  const realStartsMs = outcomes.map(({ escalation }) => escalation.startMs);
  return {
    ...advice,
    rule: rules.length === 1 ? (rules[0] ?? null) : null,
    days: countByDay(realStartsMs, calendar),
    replays: replays.map((replay) => ({
      ...toLongerFor(replay),
      byMs: replay.byMs,
      days: countByDay(replay.startsMs, calendar),
    })),
  };
}
