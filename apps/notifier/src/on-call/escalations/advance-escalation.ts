import { findMax } from '@tocsin/common/collections';
import { ProgressCheck } from '@tocsin/common/time/progress';
import { isImplausiblyInFuture } from '@tocsin/common/time/set-back';
import { type Escalation, MAX_PAUSE_MS, type Page, type PageOutcome } from '../../storage/notifications/escalation';
import type { Reassignment } from '../acknowledgements/reassignment';
import type { ResolvedStep } from '../policies/escalation-policy';

/**
 * The state of a group at one flush, as far as its escalation depends on it. All times are epoch ms, and a `name` is
 * that of a person or receiver in the steps.
 *
 * An alert is *open* while it fires and is neither suppressed nor acknowledged.
 */
export interface EscalationInput {
  readonly nowMs: number;
  /**
   * Whether any alert is open. `waiting` means that all open alerts are new and wait for the next `group_interval`
   * flush; they keep a running escalation going, but don't start one.
   */
  readonly open: 'none' | 'waiting' | 'some';
  /** When a firing alert was last acknowledged, or -Infinity if none is acknowledged. */
  readonly acknowledgedMs: number;
  /**
   * The latest end of an alert that both fired and resolved while the escalation was paused, or -Infinity if there is
   * none.
   */
  readonly resolvedMs: number;
  /** The policy's steps in order, with the people who are on call now. Never empty. */
  readonly steps: readonly ResolvedStep[];
  /** The receiver of the group, which is paged if no one else is reachable. Null if it has no integrations. */
  readonly fallback: string | null;
  /**
   * Returns the outcome of the page that was decided at `pagedMs`, or null if it has neither been accepted nor failed
   * yet.
   */
  readonly getOutcome: (name: string, pagedMs: number) => PageOutcome | null;
  /**
   * Returns the earliest time at which an undelivered page could have been sent: `pagedMs`, or later if no notifier was
   * running then, or if the page waited for one of Tocsin's own limits.
   */
  readonly getSendableMs: (name: string, pagedMs: number) => number;
  /**
   * Returns how many open alerts a person has been notified of (`known`), and how many they haven't been paged for
   * (`unknown`). An alert that was only in an update is both. New alerts that are still waiting for `group_interval`
   * aren't counted, and those that wait for an assignee aren't `unknown`.
   */
  readonly countKnown: (name: string) => { readonly known: number; readonly unknown: number };
  readonly repeatIntervalMs: number;
  /** The latest reassignment of open alerts to each person. */
  readonly reassignments: readonly Pick<Reassignment, 'to' | 'atMs' | 'wasAcknowledged'>[];
  /** Until when all open alerts wait for their assignees to take over. Null if any alert doesn't. */
  readonly heldUntilMs: number | null;
}

/**
 * Why someone is paged. `nobody reached before` means that a step runs early because no one in the previous step was
 * reachable. `nobody reached` means that the route's receiver is paged because no one in any step was reachable.
 */
export type PageReason =
  | 'step'
  | 'nobody reached before'
  | 'came on call'
  | 'new alerts'
  | 'repeat'
  | 'nobody reached'
  | 'reassigned';

/** The result of `advanceEscalation`. */
interface AdvancedEscalation {
  /** The escalation to store. Null if it has ended or has not started. */
  readonly escalation: Escalation | null;
  /** The reason for each page to send now, by the name of the person or receiver. */
  readonly pages: ReadonlyMap<string, PageReason>;
  /** When to flush the group again even if nothing changes, epoch ms. Infinity if that isn't needed. */
  readonly nextMs: number;
}

const MINUTE_MS = 60_000;

/** How long to wait for a page to be delivered before treating the person as unreachable. */
export const PAGE_DELIVERY_TIMEOUT_MS = MINUTE_MS;

/** How long to wait before the steps start again if everyone in the last step is unreachable. */
const RESTART_WAIT_MS = 10 * MINUTE_MS;

/** Decides who is paged now. The comments in this file cite the rules in `docs/reference/oncall-yml.md` by number. */
export function advanceEscalation(stored: Escalation | null, now: EscalationInput): AdvancedEscalation {
  const { nowMs, open } = now;
  const updated = stored && withOutcomes(withShortFiring(stored, now), now);
  const current = updated === null || hasEnded(updated, now) ? null : updated;
  const isRunning = current !== null && current.pausedSinceMs === undefined;
  // Rule 2: the escalation's timer runs only while an alert is open.
  if (open === 'none' || (open === 'waiting' && !isRunning)) {
    return { escalation: isRunning ? pause(current, nowMs) : current, pages: new Map(), nextMs: Infinity };
  }
  // Rule 1: an open alert starts the escalation.
  const running = current === null ? { startMs: nowMs, step: null, pages: {} } : resume(current, nowMs);
  return makeMoves(withHold(running, now), now);
}

/** Rule 9: steps that would start again wait for the assignees. Steps that are already running don't. */
function withHold({ heldUntilMs: _, ...escalation }: Escalation, { heldUntilMs }: EscalationInput): Escalation {
  return heldUntilMs === null || escalation.step !== null ? escalation : { ...escalation, heldUntilMs };
}

/** Rule 2: an escalation ends after a long pause, or when everything that its people were paged for is acknowledged. */
function hasEnded(escalation: Escalation, now: EscalationInput): boolean {
  const { nowMs, open, acknowledgedMs, countKnown } = now;
  const { startMs, step, pages, pausedSinceMs = nowMs } = escalation;
  const times = [startMs, pausedSinceMs, step?.atMs ?? 0, ...Object.values(pages).map(({ atMs }) => atMs)];
  // If the clock was set back, the stored times mean nothing.
  if (isImplausiblyInFuture(Math.max(...times), nowMs)) return true;
  if (nowMs - pausedSinceMs >= MAX_PAUSE_MS) return true;
  if (wasReassignedDuringPause(escalation, now)) return true;
  if (acknowledgedMs < startMs) return false;
  if (open === 'none') return true;
  // If all alerts that people were paged for are acknowledged, end this escalation. The remaining alerts start a new
  // one.
  const delivered = Object.keys(pages).filter((name) => isDelivered(pages[name]));
  return delivered.length > 0 && delivered.every((name) => countKnown(name).known === 0);
}

/**
 * Rule 9: returns whether acknowledged alerts were reassigned while the escalation was paused. Their steps must start
 * again, even if no flush saw the acknowledgement because the group was still in `group_wait`.
 */
function wasReassignedDuringPause({ pausedSinceMs = Infinity }: Escalation, now: EscalationInput): boolean {
  return now.reassignments.some(({ atMs, wasAcknowledged }) => wasAcknowledged && atMs >= pausedSinceMs);
}

function isDelivered(page: Page | undefined): boolean {
  return page?.outcome?.kind === 'accepted';
}

/** Forgets pages that were not delivered, so that they are sent again if the escalation resumes. */
function pause({ startMs, step, pages }: Escalation, nowMs: number): Escalation {
  const delivered = Object.entries(pages).filter(([, page]) => isDelivered(page));
  return { startMs, step, pages: Object.fromEntries(delivered), pausedSinceMs: nowMs };
}

/**
 * Ends a pause, and moves the times of the steps forward by its length. Changes nothing if the escalation isn't paused.
 */
function resume({ pausedSinceMs, ...escalation }: Escalation, nowMs: number): Escalation {
  if (pausedSinceMs === undefined) return escalation;
  // The merge after a Redis outage can bring back a page that the pause had forgotten. It would seem to have timed out.
  const { startMs, step, pages } = pause(escalation, pausedSinceMs);
  const pausedMs = nowMs - pausedSinceMs;
  return { ...escalation, startMs: startMs + pausedMs, step: step && { ...step, atMs: step.atMs + pausedMs }, pages };
}

/**
 * Restarts the pause if an alert fired and resolved between two flushes, so that the escalation doesn't end while the
 * alert flaps.
 */
function withShortFiring(escalation: Escalation, { resolvedMs }: EscalationInput): Escalation {
  const pausedMs = resolvedMs - (escalation.pausedSinceMs ?? Infinity);
  return pausedMs > 0 && pausedMs < MAX_PAUSE_MS ? pause(resume(escalation, resolvedMs), resolvedMs) : escalation;
}

/** Adds the outcomes of the pages, and removes people who are neither in the steps nor assignees. */
function withOutcomes(escalation: Escalation, now: EscalationInput): Escalation {
  const { steps, fallback, reassignments, getOutcome } = now;
  const names = new Set([fallback, ...steps.flatMap((step) => step.names), ...reassignments.map(({ to }) => to)]);
  const entries = Object.entries(escalation.pages)
    .filter(([name]) => names.has(name))
    .map(([name, page]): [string, Page] => [name, { ...page, outcome: page.outcome ?? getOutcome(name, page.atMs) }]);
  const pages = Object.fromEntries(entries);
  const isAnyoneReachable = steps.some(({ people }) => people.some((name) => isDelivered(pages[name])));
  const { unreachedMs: _, ...reachable } = escalation;
  return { ...(isAnyoneReachable ? reachable : escalation), pages };
}

/**
 * The next action in a running escalation: page people, `restart` from the first step, or `wait` until a later flush.
 */
type Move =
  | { readonly kind: 'wait'; readonly untilMs: number; readonly isUnreached?: boolean }
  | { readonly kind: 'restart' }
  | {
      readonly kind: 'page';
      readonly names: readonly string[];
      readonly reason: PageReason;
      /** The step that runs with this move. */
      readonly step?: Escalation['step'];
    };

/** Applies the rules in order of precedence, again and again, until one of them says to wait. */
function makeMoves(start: Escalation, now: EscalationInput): AdvancedEscalation {
  const { nowMs, steps } = now;
  const pages = new Map<string, PageReason>();
  let escalation = start;
  // Each step runs at most twice, once before and once after a restart. The rest is a margin for the other rules.
  const moves = new ProgressCheck('the escalation', 100 + 4 * steps.length);
  for (;;) {
    moves.step(nowMs);
    const progress = new Progress(escalation, now);
    const move =
      pageAssignees(progress) ??
      runDueStep(progress) ??
      pageForNewAlerts(progress) ??
      skipUnreachable(progress) ??
      waitOrRepeat(progress);
    switch (move.kind) {
      case 'wait': {
        const { unreachedMs = nowMs } = escalation;
        const nextMs = Math.min(move.untilMs, progress.getNextTimeoutMs());
        return { escalation: move.isUnreached ? { ...escalation, unreachedMs } : escalation, pages, nextMs };
      }
      case 'restart':
        // Backdate the start, so that the first step runs immediately instead of waiting for its `after` delay again.
        escalation = { ...escalation, startMs: nowMs - (steps[0]?.afterMs ?? 0), step: null };
        break;
      case 'page': {
        for (const name of move.names) pages.set(name, move.reason);
        const owed = Object.fromEntries(move.names.map((name) => [name, progress.createPage(name)]));
        escalation = { ...escalation, step: move.step ?? escalation.step, pages: { ...escalation.pages, ...owed } };
      }
    }
  }
}

/** Rule 9: pages each person to whom open alerts were reassigned, unless they have been paged since. */
function pageAssignees(progress: Progress): Move | null {
  const { reassignments, nowMs } = progress.now;
  // A page can't be later than a reassignment in the future, so paging for that one would never end.
  const owed = reassignments.filter(({ to, atMs }) => atMs <= nowMs && progress.getPagedMs(to) < atMs);
  const names = owed.map(({ to }) => to);
  return names.length === 0 ? null : { kind: 'page', names, reason: 'reassigned' };
}

/** Rule 1: each step pages its people at its scheduled time. */
function runDueStep(progress: Progress): Move | null {
  const { coming, now } = progress;
  if (coming === null || coming.dueMs > now.nowMs) return null;
  // A step that runs late delays the later ones, so that everyone has time to respond.
  const isLate = now.nowMs - coming.dueMs >= MINUTE_MS;
  return runStep(progress, coming.next, isLate ? now.nowMs : coming.dueMs, 'step');
}

/**
 * Returns the move that runs a step. It skips anyone who was paged within the last minute, unless an alert is new to
 * them.
 */
function runStep(progress: Progress, { afterMs, names }: ResolvedStep, atMs: number, reason: PageReason): Move {
  const paged = names.filter((name) => !progress.wasJustPaged(name) || progress.hasNewAlerts(name));
  return { kind: 'page', names: paged, reason, step: { afterMs, atMs } };
}

/**
 * Rule 3: pages the first reachable step and the current step again when a new alert opens, and pages anyone who has
 * just come on call. If all steps have already run, the escalation restarts from the first step instead.
 */
function pageForNewAlerts(progress: Progress): Move | null {
  const { pastSteps, firstReachableStep, currentStep, coming, escalation } = progress;
  const arrived = pastSteps.flatMap(({ names }) => names).filter((name) => escalation.pages[name] === undefined);
  const stepsToPage = [firstReachableStep, currentStep].filter((step) =>
    step?.people.some((name) => progress.hasNewAlerts(name)),
  );
  if (arrived.length === 0 && stepsToPage.length === 0) return null;
  if (coming === null) return { kind: 'restart' };
  if (arrived.length > 0) return { kind: 'page', names: arrived, reason: 'came on call' };
  const names = stepsToPage
    .flatMap((step) => step?.names ?? [])
    .filter((name) => progress.hasNewAlerts(name) || !progress.isReachable(name));
  return { kind: 'page', names, reason: 'new alerts' };
}

/**
 * Rule 4: if a step's pages can't be delivered, the next step runs immediately. After the last step, the steps start
 * over ten minutes later.
 */
function skipUnreachable(progress: Progress): Move | null {
  const { pastSteps, currentStep, coming, escalation } = progress;
  const { fallback, nowMs } = progress.now;
  const lastStep = pastSteps.at(-1);
  if (lastStep === undefined || lastStep === currentStep) return null;
  if (coming !== null) return runStep(progress, coming.next, nowMs, 'nobody reached before');

  const isUnreached = currentStep === undefined;
  const stepMs = escalation.step?.atMs ?? escalation.startMs;
  if (isUnreached && fallback !== null) {
    // If the clock was set back, the step lies in the future. A page sent now must count, or it would repeat forever.
    const wasPaged = progress.getPagedMs(fallback) >= Math.min(stepMs, nowMs);
    const isFallbackDue = !isDelivered(escalation.pages[fallback]) && !wasPaged;
    if (isFallbackDue) return { kind: 'page', names: [fallback], reason: 'nobody reached' };
  }
  const restartMs = findMax(lastStep.names, (name) => progress.getPagedMs(name), stepMs) + RESTART_WAIT_MS;
  return restartMs > nowMs ? { kind: 'wait', untilMs: restartMs, isUnreached } : { kind: 'restart' };
}

/**
 * Waits for the next step. After the last step, pages the first step that has a reachable person again, once per
 * `repeat_interval` (rule 8).
 */
function waitOrRepeat(progress: Progress): Move {
  const { steps, repeatIntervalMs, nowMs } = progress.now;
  if (progress.coming !== null) return { kind: 'wait', untilMs: progress.coming.dueMs };
  const reachable = steps.flatMap(({ people }) => people).filter((name) => progress.isReachable(name));
  const lastPagedMs = Math.max(...reachable.map((name) => progress.getPagedMs(name)));
  const repeatMs = lastPagedMs + Math.max(repeatIntervalMs, PAGE_DELIVERY_TIMEOUT_MS);
  if (repeatMs > nowMs) return { kind: 'wait', untilMs: repeatMs };
  const first = steps.find(({ people }) => people.some((name) => reachable.includes(name)))!;
  return { kind: 'page', names: first.names, reason: 'repeat' };
}

/** The next step of an escalation, and when it is due. */
interface UpcomingStep {
  readonly next: ResolvedStep;
  /** Epoch ms. */
  readonly dueMs: number;
}

/** Returns the step after the last one that has run, or null if all have run. */
export function findNextStep(
  { startMs, step, heldUntilMs = -Infinity }: Pick<Escalation, 'startMs' | 'step' | 'heldUntilMs'>,
  steps: readonly ResolvedStep[],
): UpcomingStep | null {
  const next = steps.find(({ afterMs }) => step === null || afterMs > step.afterMs);
  const { afterMs, atMs } = step ?? { afterMs: 0, atMs: startMs };
  return next === undefined ? null : { next, dueMs: Math.max(atMs + next.afterMs - afterMs, heldUntilMs) };
}

/** Read-only queries about an escalation's steps and pages at one instant. */
class Progress {
  readonly pastSteps: readonly ResolvedStep[];
  /** The first of `pastSteps` with a reachable person. */
  readonly firstReachableStep: ResolvedStep | undefined;
  /** The last of `pastSteps` with a reachable person. */
  readonly currentStep: ResolvedStep | undefined;
  readonly coming: UpcomingStep | null;

  constructor(
    readonly escalation: Escalation,
    readonly now: EscalationInput,
  ) {
    const { step } = escalation;
    this.pastSteps = now.steps.filter(({ afterMs }) => step !== null && afterMs <= step.afterMs);
    const reachable = this.pastSteps.filter(({ people }) => people.some((name) => this.isReachable(name)));
    this.firstReachableStep = reachable[0];
    this.currentStep = reachable.at(-1);
    this.coming = findNextStep(escalation, now.steps);
  }

  /** Returns when someone was last paged, epoch ms, or -Infinity if they haven't been. */
  getPagedMs(name: string): number {
    return this.escalation.pages[name]?.atMs ?? -Infinity;
  }

  /** Returns a new page for someone, which remembers when they were first paged. */
  createPage(name: string): Page {
    const page = { atMs: this.now.nowMs, outcome: null };
    const before = this.escalation.pages[name];
    return before === undefined ? page : { ...page, firstMs: before.firstMs ?? before.atMs };
  }

  wasJustPaged(name: string): boolean {
    return this.now.nowMs - this.getPagedMs(name) < PAGE_DELIVERY_TIMEOUT_MS;
  }

  /** Returns whether someone's last page was delivered, or is being sent and hasn't timed out. */
  isReachable(name: string): boolean {
    return isDelivered(this.escalation.pages[name]) || this.isInFlight(name);
  }

  /**
   * Returns whether there is an open alert that the person hasn't been paged for. False while their last page is
   * undelivered, because that page will list all alerts.
   */
  hasNewAlerts(name: string): boolean {
    return isDelivered(this.escalation.pages[name]) && this.now.countKnown(name).unknown > 0;
  }

  /** Returns when the first page that is being sent times out, epoch ms, or Infinity if there is none. */
  getNextTimeoutMs(): number {
    const inFlight = Object.keys(this.escalation.pages).filter((name) => this.isInFlight(name));
    return Math.min(...inFlight.map((name) => this.getTimeoutMs(name)));
  }

  private getTimeoutMs(name: string): number {
    return this.now.getSendableMs(name, this.getPagedMs(name)) + PAGE_DELIVERY_TIMEOUT_MS;
  }

  private isInFlight(name: string): boolean {
    return this.escalation.pages[name]?.outcome === null && this.now.nowMs < this.getTimeoutMs(name);
  }
}
