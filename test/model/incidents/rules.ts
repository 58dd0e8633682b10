// Judges a run by the state of its incidents. What each alert was at a time follows only from the actions.
import { unique } from '@tocsin/common/collections';
import type { Disturbance } from '../night/model-cluster';
import { ALERTS, MINUTE_MS, type Span } from '../night/night';
import { contains } from '../night/spans';
import { DAY_MS, DAYS_PER_RUN, INHIBITED, INHIBITOR, type Settings, type TimedAction } from './days';
import type { IncidentService, IncidentState } from './incident-service';

/** What happened in a run. Times are ms since its start. */
export interface PlayedDays {
  readonly settings: Settings;
  readonly endMs: number;
  /** The actions that changed something, with the times at which they did. */
  readonly happened: readonly TimedAction[];
  readonly disturbed: readonly Disturbance[];
  readonly own: IncidentService;
  readonly escalated: IncidentService;
  readonly isLooping: boolean;
}

/**
 * After the last step of a policy has failed, the steps start again this much later (rule 4 of the on-call reference).
 */
const RESTART_WAIT_MS = 10 * MINUTE_MS;

/** Returns a line for each time that an incident was in a wrong state, or that a team was woken for nothing. */
export function listBrokenRules(played: PlayedDays): string[] {
  const truth = new Truth(played);
  return [
    ...(played.isLooping ? ['the notifiers flush endlessly'] : []),
    ...ALERTS.flatMap((alert) => listSwallowedPages(alert, played, truth)),
    ...listMissingAcknowledgements(played, truth),
    ...listNeedlessWakes(played, truth),
  ];
}

/**
 * An open alert has a triggered incident, at the latest one `group_interval` and a minute after the last step of its
 * policy. That time starts again after a fault.
 */
function listSwallowedPages(alert: string, { settings, own, escalated }: PlayedDays, truth: Truth): string[] {
  const open = truth.listSpans((ms) => truth.isOpen(alert, ms));
  const why = `${alert} is open`;
  const waitMs = getWaitMs(settings);
  const broken = findWrongStates(own, 'triggered', open, truth.faults, waitMs, why);
  if (settings.stepAfterMs === null) return broken;
  const faults = truth.faults.map(({ fromMs, toMs }) => ({ fromMs, toMs: toMs + RESTART_WAIT_MS }));
  // Acknowledging the other alerts can end their escalation, and the steps then start again for this one.
  const restarts = truth.acknowledgedTimesMs.map((atMs) => ({ fromMs: atMs, toMs: atMs }));
  return [
    ...broken,
    ...findWrongStates(escalated, 'triggered', open, [...faults, ...restarts], waitMs + settings.stepAfterMs, why),
  ];
}

/**
 * If nothing fails, the incident is acknowledged while all alerts are. Otherwise, never acknowledging it would pass.
 */
function listMissingAcknowledgements({ settings, own }: PlayedDays, truth: Truth): string[] {
  if (truth.faults.length > 0) return [];
  return ALERTS.flatMap((alert) => {
    const handled = truth.listSpans((ms) => truth.isAudible(alert, ms) && !ALERTS.some((one) => truth.isOpen(one, ms)));
    // Each alert that the service doesn't know yet takes a flush of its own before the acknowledgement.
    const waitMs = (ALERTS.length + 1) * getWaitMs(settings);
    return findWrongStates(own, 'acknowledged', handled, [], waitMs, 'all alerts are acknowledged');
  });
}

/** If nothing fails, a team is woken only for a firing alert, and never while its incident is already triggered. */
function listNeedlessWakes({ own, escalated }: PlayedDays, truth: Truth): string[] {
  if (truth.faults.length > 0) return [];
  return [own, escalated].flatMap((service) => {
    const wakeTimesMs = service.requests.flatMap(({ atMs, wakesTeam }) => (wakesTeam ? atMs : []));
    const isNeeded = (ms: number): boolean =>
      ALERTS.some((alert) => truth.isAudible(alert, ms) || truth.isAudible(alert, ms - 1)) &&
      service.getState(ms - 1) !== 'triggered';
    return wakeTimesMs
      .filter((ms) => !isNeeded(ms))
      .map((ms) => `${formatTime(ms)} ${service.team} is woken needlessly`);
  });
}

function getWaitMs({ groupWaitMs, groupIntervalMs }: Settings): number {
  return Math.max(groupWaitMs, groupIntervalMs) + MINUTE_MS;
}

/**
 * Checks the incident throughout each of `spans`, except for its first `waitMs`, and until `waitMs` after an excuse.
 */
function findWrongStates(
  service: IncidentService,
  expected: IncidentState,
  spans: readonly Span[],
  excuses: readonly Span[],
  waitMs: number,
  why: string,
): string[] {
  const excused = excuses.map(({ fromMs, toMs }) => ({ fromMs, toMs: toMs + waitMs }));
  const changesMs = [...excused.map(({ toMs }) => toMs), ...service.requests.map(({ atMs }) => atMs)];
  return spans.flatMap(({ fromMs, toMs }) => {
    const dueMs = fromMs + waitMs;
    const checkedMs = [dueMs, ...changesMs].filter((ms) => ms >= dueMs && ms < toMs && !contains(excused, ms));
    const wrongMs = checkedMs.find((ms) => service.getState(ms) !== expected);
    if (wrongMs === undefined) return [];
    return `${formatTime(wrongMs)} the incident of ${service.team} is ${service.getState(wrongMs)}, but ${why}`;
  });
}

export function formatTime(ms: number): string {
  return `day ${Math.floor(ms / DAY_MS) + 1} ${new Date(ms).toISOString().slice(11, 23)}`;
}

/** When each alert was firing, suppressed, and acknowledged. */
class Truth {
  /** The periods in which a notifier, Redis, or the service was failing. */
  readonly faults: readonly Span[];
  readonly acknowledgedTimesMs: readonly number[];
  /** All times at which an alert's state can change, in order. */
  private readonly changesMs: readonly number[];

  constructor(private readonly played: PlayedDays) {
    const { happened, disturbed, settings, endMs } = played;
    const failures = happened.filter(({ kind }) => kind === 'service' || kind === 'Redis outage');
    this.faults = [...disturbed, ...failures.map(toSpan)];
    this.acknowledgedTimesMs = happened.flatMap(({ kind, atMs }) => (kind === 'acknowledges' ? atMs : []));
    const muted = Array.from({ length: DAYS_PER_RUN }, (_, day) =>
      settings.muted.flatMap(({ fromMs, toMs }) => [day * DAY_MS + fromMs, day * DAY_MS + toMs]),
    );
    const times = [...happened.map(toSpan).flatMap(({ fromMs, toMs }) => [fromMs, toMs]), ...muted.flat(), endMs];
    this.changesMs = unique(times.filter((ms) => ms <= endMs)).sort((a, b) => a - b);
  }

  /** Returns the periods in which a condition on the alerts holds. */
  listSpans(holds: (ms: number) => boolean): Span[] {
    const starts = this.changesMs.filter((ms) => holds(ms) && !holds(ms - 1));
    const findEndMs = (fromMs: number) => this.changesMs.find((ms) => ms > fromMs && !holds(ms)) ?? this.played.endMs;
    return starts.map((fromMs) => ({ fromMs, toMs: findEndMs(fromMs) }));
  }

  isOpen(alert: string, ms: number): boolean {
    return this.isAudible(alert, ms) && !this.isAcknowledged(alert, ms);
  }

  /** Returns whether an alert is firing, and isn't silenced, inhibited, or muted. */
  isAudible(alert: string, ms: number): boolean {
    const { happened, settings } = this.played;
    const silences = happened.filter((action) => action.kind === 'silence' && action.alert === alert);
    const isInhibited = INHIBITED.includes(alert) && this.isFiring(INHIBITOR, ms);
    const isSuppressed = isInhibited || contains(silences.map(toSpan), ms) || contains(settings.muted, ms % DAY_MS);
    return this.isFiring(alert, ms) && !isSuppressed;
  }

  private isFiring(alert: string, ms: number): boolean {
    const last = this.findLast(ms, (one) => (one.kind === 'fires' || one.kind === 'resolves') && one.alert === alert);
    return last?.kind === 'fires';
  }

  private isAcknowledged(alert: string, ms: number): boolean {
    const last = this.findLast(ms, (action) => {
      if (action.kind === 'acknowledges') return action.alerts.includes(alert) && this.isFiring(alert, action.atMs);
      return action.kind === 'unacknowledges' || (action.kind === 'resolves' && action.alert === alert);
    });
    return last?.kind === 'acknowledges' && ms < toSpan(last).toMs;
  }

  private findLast(ms: number, matches: (action: TimedAction) => boolean): TimedAction | undefined {
    return this.played.happened.findLast((action) => action.atMs <= ms && matches(action));
  }
}

/** Returns the period that an action lasts for. One without a duration has no end. */
function toSpan(action: TimedAction): Span {
  const forMs = 'forMs' in action ? action.forMs : null;
  return { fromMs: action.atMs, toMs: action.atMs + (forMs ?? Infinity) };
}
