import {
  getSeriesKey,
  hasSchedule,
  omitSchedule,
  REPEAT,
  REPEAT_ANNOTATIONS,
  REPEAT_UNTIL,
  SOURCE,
} from '@tocsin/api/silences';
import { hasEntries } from '@tocsin/common/records';
import { parseRecurrence } from '@tocsin/common/time/recurrence';
import type { Sliced } from '@tocsin/common/time/slices';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { SilenceDraft, SilencePlan } from './change-silence';
import type { Silence, StoredSilence } from './silence';
import type { SilenceView, SilenceWrite } from './silence-store';

// A series of recurring silences has no row of its own. Its schedule is in the annotations of one occurrence, the
// *head*, which passes them on when it begins. Expiring the pending head leaves it with a length of zero, which stops
// the series. ADR 42 has the reasons.

/** Returns whether the series continues from this silence. */
export function isHead(silence: Silence): boolean {
  return hasSchedule(silence) && silence.endsAtMs > silence.startsAtMs;
}

/** Returns why the schedule of a posted silence is invalid. Null if it is valid, or if the silence has none. */
export function validateSchedule(draft: SilenceDraft, nowMs: number): string | null {
  if (!hasSchedule(draft)) return null;
  const { annotations, startsAtMs, endsAtMs } = draft;
  const invalid = (annotation: string, error: string): string => `invalid silence: annotation ${annotation}: ${error}`;
  if (annotations['tocsin_until'] !== undefined) {
    return invalid(REPEAT, `cannot be combined with tocsin_until; use only one, such as ${REPEAT}="0 2 * * tue"`);
  }
  const parsed = parseRecurrence(annotations);
  if (!parsed.ok) return invalid(parsed.annotation, parsed.error);
  if (startsAtMs > parsed.recurrence.untilMs) {
    const example = formatRfc3339Millis(endsAtMs);
    return invalid(REPEAT_UNTIL, `the silence begins after its series has ended; use a later time such as ${example}`);
  }
  const error = parsed.recurrence.checkLength(endsAtMs - startsAtMs, Math.max(startsAtMs, nowMs));
  return error === null ? null : invalid(REPEAT, error);
}

/** The edit to store, or the message with which the client's request is rejected. */
type SeriesEdit = { readonly ok: true; readonly draft: SilenceDraft } | { readonly ok: false; message: string };

/** Adjusts the annotations in an edit of `known`, so that its series is neither ended nor duplicated. */
export function toSeriesEdit(draft: SilenceDraft, known: Silence, silences: SilenceView): SeriesEdit {
  // karma and amtool 0.25 drop all annotations when they edit a silence.
  if (!hasEntries(draft.annotations)) {
    const isKept = hasSchedule(known) || known.annotations[SOURCE] !== undefined;
    // They don't show the schedule either, so recreating the last row of a stopped series must not restart it.
    const annotations = isHead(known) ? known.annotations : omitSchedule(known.annotations);
    return { ok: true, draft: isKept ? { ...draft, annotations } : draft };
  }
  if (!hasSchedule(draft) || isHead(known)) return { ok: true, draft };
  const key = getSeriesKey(known.id);
  const head = [...silences.values()].find((silence) => isHead(silence) && getSeriesKey(silence.id) === key);
  if (head === undefined) return { ok: true, draft };
  // The client has a copy from before this occurrence began. Storing its schedule would start a second series.
  const isSameSchedule = REPEAT_ANNOTATIONS.every((name) => draft.annotations[name] === head.annotations[name]);
  if (isSameSchedule) return { ok: true, draft: { ...draft, annotations: omitSchedule(draft.annotations) } };
  const advice = `to change the series, edit its pending silence ${head.id}`;
  return { ok: false, message: `invalid silence: annotation ${REPEAT}: this occurrence has begun; ${advice}` };
}

/** The plan for a posted silence, and the later occurrences that must be written together with it. */
export interface SeriesPlan {
  readonly plan: SilencePlan;
  readonly following: readonly Silence[];
}

/**
 * Passes on the schedule of a posted silence that has already begun. `lengthMs` is the length as posted, because a
 * start in the past has been moved to now.
 */
export function planFirstHandoff(plan: SilencePlan, lengthMs: number, silences: SilenceView): SeriesPlan {
  const { silence } = plan;
  const nowMs = silence.updatedAtMs;
  if (!hasSchedule(silence) || silence.startsAtMs > nowMs) return { plan, following: [] };
  const parsed = parseRecurrence(silence.annotations);
  const starts = parsed.ok ? parsed.recurrence.listStarts(nowMs, 1) : [];
  return {
    plan: { ...plan, silence: { ...silence, annotations: omitSchedule(silence.annotations) } },
    following: starts.map((startMs) => createOccurrence(silence, startMs, lengthMs, silences)),
  };
}

/** The writes that bring one series up to date. They must be applied together. */
export interface Handoff {
  readonly writes: readonly SilenceWrite[];
  /** The new occurrences among the writes. */
  readonly created: readonly Silence[];
  /** Set if the series ends because its schedule is invalid, which only an imported silence can have. */
  readonly invalid?: { readonly id: string; readonly error: string };
}

/**
 * Returns the writes for each series whose head has begun, or that has several heads.
 *
 * No written value comes from the clock, so notifiers that have lost Redis write the same rows. The rows also keep the
 * time of the series' last edit, so that a person's change wins when the notifiers merge them.
 */
export function* planHandoffs(silences: SilenceView, nowMs: number): Sliced<Handoff[]> {
  const scheduled: StoredSilence[] = [];
  for (const silence of silences.values()) if (hasSchedule(silence)) scheduled.push(silence);
  const rowsBySeries = Map.groupBy(scheduled, ({ id }) => getSeriesKey(id));
  const handoffs: Handoff[] = [];
  for (const rows of rowsBySeries.values()) {
    // Each handoff takes milliseconds, and thousands of series may begin at the same time.
    if (handoffs.length > 0) yield;
    const handoff = planHandoff(rows, silences, nowMs);
    if (handoff !== null) handoffs.push(handoff);
  }
  return handoffs;
}

function planHandoff(rows: readonly StoredSilence[], silences: SilenceView, nowMs: number): Handoff | null {
  // During a Redis outage, a person may have skipped or stopped a series on one notifier while another continued it.
  const [latest, ...others] = rows.toSorted((a, b) => b.updatedAtMs - a.updatedAtMs || b.startsAtMs - a.startsAtMs);
  const outdated = others.filter(isHead);
  if (outdated.length > 0) return { writes: outdated.map((head) => retireHead(head, nowMs)), created: [] };
  if (latest === undefined || !isHead(latest) || latest.startsAtMs > nowMs) return null;

  const parsed = parseRecurrence(latest.annotations);
  const retired = retireHead(latest, nowMs);
  if (!parsed.ok) return { writes: [retired], created: [], invalid: { id: latest.id, error: parsed.error } };
  const lengthMs = latest.endsAtMs - latest.startsAtMs;
  const created: Silence[] = [];
  // After downtime, a later occurrence may be under way.
  const firstMs = parsed.recurrence.findFirstStartMs(lengthMs, nowMs, latest.startsAtMs + 1);
  if (firstMs !== null && firstMs <= nowMs) {
    created.push(toBegun(createOccurrence(latest, firstMs, lengthMs, silences)));
  }
  const nextMs = parsed.recurrence.findStartMs(nowMs);
  if (nextMs !== null) created.push(createOccurrence(latest, nextMs, lengthMs, silences));
  return { writes: [retired, ...created.map(toNewRow)], created };
}

/** Removes the schedule from a head that has begun, and deletes a head that hasn't. */
function retireHead({ version, ...head }: StoredSilence, nowMs: number): SilenceWrite {
  if (head.startsAtMs > nowMs) return { kind: 'delete', id: head.id, expectedVersion: version };
  return { kind: 'store', expectedVersion: version, row: toBegun(head) };
}

/**
 * Returns an occurrence without its schedule. The added millisecond makes the row win against its pending version in a
 * merge, but not against a later edit.
 */
function toBegun(head: Silence): Silence {
  return { ...head, annotations: omitSchedule(head.annotations), updatedAtMs: head.updatedAtMs + 1 };
}

/** Returns a write that conflicts if the silence already exists, as when another notifier has created it. */
export function toNewRow(row: Silence): SilenceWrite {
  return { kind: 'store', expectedVersion: 0, row };
}

/** Returns a later occurrence. Its ID is the series' key, followed by the start as 12 hexadecimal digits. */
function createOccurrence(previous: Silence, startsAtMs: number, lengthMs: number, silences: SilenceView): Silence {
  const toId = (ms: number): string => getSeriesKey(previous.id) + ms.toString(16).padStart(12, '0');
  let idMs = startsAtMs;
  // An occurrence that someone has moved to an earlier time still has the ID of its original start.
  while (silences.get(toId(idMs)) !== undefined) idMs++;
  return { ...previous, id: toId(idMs), startsAtMs, endsAtMs: startsAtMs + lengthMs };
}
