import type { ScheduleGap } from '@tocsin/api/live-events';
import { capitalize } from '@tocsin/common/text';
import { toLocalMs } from '@tocsin/common/time/local-time';
import { formatTime } from '@tocsin/go/time/format-time';
import { instantFromMs } from '@tocsin/go/time/instant';
import { UTC, type Zone } from '@tocsin/go/time/zone';
import type { Page, Escalation } from '../../storage/notifications/escalation';
import type { Reassignment } from '../acknowledgements/reassignment';
import type { EscalationPolicy, ResolvedStep } from '../policies/escalation-policy';
import { formatLocalTime, findPersonOnCall, type Schedule, findShift } from '../schedules/schedule';
import { type PageReason, findNextStep } from './advance-escalation';
import { findRepeatPageMs, isResponseOverdue } from './exhausted-escalation';

/** A text made of strings, timestamps, and error messages, which stay separate so that each client can format them. */
export type TimedText = readonly (string | { readonly atMs: number } | { readonly error: string })[];

/** A delayed contact method of someone who was paged, which is still to be used. */
export interface UpcomingContact {
  /** The key of its integration. */
  readonly key: string;
  readonly kind: string;
  /** The name of the person. */
  readonly name: string;
  readonly atMs: number;
}

const NO_ONE: ReadonlySet<string> = new Set();

/**
 * Returns who was paged and what comes next, such as `alice was paged at 03:00. Phone call at 03:03. Next: bob at
 * 03:10`. Empty if there is no escalation. `waiting` names the people whose page waits for one of Tocsin's own limits.
 */
export function describeEscalation(
  escalation: Escalation | null,
  steps: readonly ResolvedStep[],
  contacts: readonly UpcomingContact[],
  waiting: ReadonlySet<string> = NO_ONE,
): TimedText {
  if (escalation === null) return [];
  const paged = describePages(escalation, contacts, waiting);
  const coming = findNextStep(escalation, steps);
  if (coming === null) return [...paged, paged.length === 0 ? 'no one is on call' : '; no escalation steps are left'];
  const { next, dueMs } = coming;
  const start = paged.length === 0 ? 'next' : '. Next';
  return [...paged, `${start}: ${next.names.join(', ') || 'no one on call'} at `, { atMs: dueMs }];
}

/** Returns whether someone was paged, and the policy has no further step. */
export function hasNoStepsLeft(escalation: Escalation, steps: readonly ResolvedStep[]): boolean {
  return findNextStep(escalation, steps) === null && sortPagesByTime(escalation).length > 0;
}

function getContactTitle(kind: string): string {
  if (kind === 'twilio') return 'Phone call';
  return kind === 'ntfy' ? kind : capitalizeName(kind);
}

/**
 * Describes the escalation of alerts that no one has acknowledged. If it has run out of steps, the text says so first,
 * and ends with the time of the next page. Otherwise, it is that of `describeEscalation`.
 */
export function describeOpenEscalation(
  escalation: Escalation | null,
  steps: readonly ResolvedStep[],
  repeatIntervalMs: number,
  contacts: readonly UpcomingContact[],
  nowMs: number,
  waiting: ReadonlySet<string> = NO_ONE,
): TimedText {
  const atMs = escalation && findRepeatPageMs(escalation, steps, repeatIntervalMs);
  if (escalation === null || atMs === null) return describeEscalation(escalation, steps, contacts, waiting);
  const state = isResponseOverdue(escalation, steps, nowMs) ? 'No one acknowledged' : 'Not acknowledged yet';
  const start = `${state}, and the escalation policy has no more steps: `;
  return [start, ...describePages(escalation, contacts, waiting), '. The next page is due at ', { atMs }];
}

/** Says who was paged, whose page is waiting, and which of their delayed contact methods are still to come. */
function describePages(
  escalation: Escalation,
  contacts: readonly UpcomingContact[],
  waiting: ReadonlySet<string>,
): TimedText {
  const pages = sortPagesByTime(escalation);
  const sent = pages.filter(([name]) => !waiting.has(name));
  const past = sent.flatMap(([name, { atMs, outcome }], at) => {
    const failed = outcome?.kind === 'failed' ? [' (failed', { error: outcome.error }, ')'] : [];
    return [`${at === 0 ? '' : ', '}${name}${at === 0 ? ' was paged' : ''} at `, { atMs }, ...failed];
  });
  const queued = pages
    .filter(([name]) => waiting.has(name))
    .flatMap(([name, { atMs }], at) => [
      `${at + sent.length === 0 ? '' : ', '}${name}'s page has been waiting since `,
      { atMs },
    ]);
  const later = contacts.flatMap(({ kind, name, atMs }) => {
    return [`. ${getContactTitle(kind)}${pages.length > 1 ? ` to ${name}` : ''} at `, { atMs }];
  });
  return [...past, ...queued, ...later];
}

/** A past or upcoming page of an escalation. The values of `state` are part of the API. */
export interface PageTrace {
  readonly name: string;
  readonly atMs: number;
  readonly state: 'paged' | 'waiting' | 'unreachable' | 'next';
  /** Present for a delayed contact method, such as `Phone call`. */
  readonly contact?: string;
}

/** Returns who was paged, oldest first, followed by their delayed contact methods and the people of the next step. */
export function listPages(
  escalation: Escalation | null,
  steps: readonly ResolvedStep[],
  contacts: readonly UpcomingContact[],
  waiting: ReadonlySet<string> = NO_ONE,
): PageTrace[] {
  if (escalation === null) return [];
  const past = sortPagesByTime(escalation).map(([name, { atMs, outcome }]): PageTrace => {
    if (waiting.has(name)) return { name, atMs, state: 'waiting' };
    return { name, atMs, state: outcome?.kind === 'failed' ? 'unreachable' : 'paged' };
  });
  const coming = findNextStep(escalation, steps);
  const later = contacts.map(({ kind, name, atMs }): PageTrace => ({
    name,
    atMs,
    state: 'next',
    contact: getContactTitle(kind),
  }));
  return past.concat(later, coming?.next.names.map((name) => ({ name, atMs: coming.dueMs, state: 'next' })) ?? []);
}

/** Joins the parts with times in UTC, such as `alice was paged at 03:00. Next: bob at 03:10 (UTC)`. */
export function toUtcText(parts: TimedText): string {
  const texts = parts.map((part) =>
    typeof part === 'string' ? part : 'error' in part ? `: ${part.error}` : formatLocalTime(part.atMs).slice(-5),
  );
  return `${texts.join('')} (UTC)`;
}

function sortPagesByTime({ pages }: Escalation): [string, Page][] {
  return Object.entries(pages).sort(([, a], [, b]) => a.atMs - b.atMs);
}

/** The facts that `describePageReason` needs. */
interface PageContext {
  readonly reason: PageReason;
  /** The escalation, including the pages that are being sent now. */
  readonly escalation: Escalation;
  /** Whether someone has acknowledged another alert of the group. */
  readonly isAnyAcknowledged: boolean;
  /** What the person is on call for: schedule names, or else the group's receiver. Empty if a receiver is paged. */
  readonly duties: readonly string[];
  /** The names of everyone in the steps who is expected to acknowledge. See `ResolvedStep.people`. */
  readonly people: ReadonlySet<string>;
  /** The people whose page is waiting for one of Tocsin's own limits. */
  readonly waiting: ReadonlySet<string>;
  /** The time zone in which times are shown. */
  readonly zone: Zone;
  readonly nowMs: number;
}

/** The maximum number of earlier pages that the text mentions. */
const MAX_SHOWN = 3;

/**
 * Returns why someone is paged, such as `You are on call for db. Alice was paged at 03:02 UTC and has not
 * acknowledged.`
 */
export function describePageReason(name: string, context: PageContext): string {
  const { reason, escalation, isAnyAcknowledged, duties, people, waiting, zone, nowMs } = context;
  const time = (atMs: number): string => {
    const { abbreviation } = zone.at(Math.floor(atMs / 1000));
    return `${formatLocalTime(toLocalMs(atMs, zone)).slice(-5)} ${abbreviation}`.trim();
  };
  const others = sortPagesByTime(escalation).filter(([other]) => other !== name && people.has(other));
  const before = others.filter(([, { atMs }]) => atMs < nowMs);
  const reaction = isAnyAcknowledged ? '' : ' and has not acknowledged';
  const paged = before.slice(-MAX_SHOWN).map(([other, { atMs, outcome }]) => {
    const person = capitalizeName(other);
    if (outcome?.kind === 'accepted') return `${person} was paged at ${time(atMs)}${reaction}.`;
    if (waiting.has(other)) return `${person}'s page is still waiting to be sent.`;
    return `${person} is unreachable${outcome === null ? '' : ` (${outcome.error})`}.`;
  });
  return [duties.length === 0 ? [] : `You are on call for ${duties.join(' and ')}.`, ...describeReason()]
    .flat()
    .join(' ');

  function describeReason(): string[] {
    switch (reason) {
      case 'repeat':
        return [`No one has acknowledged it since ${time(escalation.startMs)}.`];
      case 'new alerts':
        return [];
      case 'nobody reached':
        return [`No one ${before.length === 0 ? 'is on call' : 'on call is reachable'}.`, ...paged];
      default:
        return paged;
    }
  }
}

/** Returns why an assignee is paged, such as `Alice reassigned this to you: needs the storage team.` */
export function describeReassignment({ by, note }: Pick<Reassignment, 'by' | 'note'>): string {
  const text = `${capitalizeName(by)} reassigned this to you${note && `: ${note}`}`;
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

/** An alert that returns for the third time within an hour is flapping. */
const FLAPPING_FIRINGS = 4;

/** Returns advice for an alert that has fired this often in the last hour, or '' if it isn't flapping. */
export function describeFlapping(alertName: string, firings: number): string {
  if (firings < FLAPPING_FIRINGS) return '';
  return `${alertName} is flapping: it has fired ${firings} times in the last hour. Set keep_firing_for in its rule to be notified only once.`;
}

/** Capitalizes a plain lowercase name for the start of a sentence. */
export function capitalizeName(name: string): string {
  return /^[a-z]+$/.test(name) ? capitalize(name) : name;
}

const WEEK_MS = 7 * 24 * 3_600_000;

/** Returns the distinct schedules that these escalation policies use. */
export function listSchedules(policies: Iterable<EscalationPolicy>): ReadonlySet<Schedule> {
  return new Set(Array.from(policies, ({ steps }) => steps.flatMap(({ schedules }) => schedules)).flat());
}

/** Returns the policies' schedules in which no one is on call now, each with the end of its gap if that is known. */
export function findScheduleGaps(policies: Iterable<EscalationPolicy>, nowMs: number): ScheduleGap[] {
  return Array.from(listSchedules(policies)).flatMap((schedule) => {
    const { person, endMs } = findShift(schedule, nowMs);
    if (person !== null) return [];
    // `findShift` looks only about a week ahead. If no one is on call at `endMs` either, that time is just the limit of
    // the search, and the gap's end is unknown.
    const isKnown = endMs < nowMs + WEEK_MS && findPersonOnCall(schedule, endMs) !== null;
    return [{ schedule: schedule.name, until: isKnown ? endMs : null }];
  });
}

/** Returns a warning such as `No one is on call in schedule db until Mon 09:00 UTC.` */
export function describeScheduleGap({ schedule, until }: ScheduleGap): string {
  const end = until === null ? '' : ` until ${formatTime(instantFromMs(until, UTC), 'Mon 15:04 MST')}`;
  return `No one is on call in schedule ${schedule}${end}.`;
}
