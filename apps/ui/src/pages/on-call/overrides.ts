import type { NewOverride } from '@tocsin/api/overrides';
import type { TimeSpan } from '../../time/days';
import { findNextClockTimeMs, toIsoTime, type Zone } from '../../time/format-time';
import type { Shift } from './on-call';

/** A period in which a dialog is about to put someone on call. Times are epoch ms. */
export interface PlannedShift {
  readonly person: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Returns the shifts as they will be once the planned ones replace whoever is on call. */
export function applyPlannedShifts(shifts: readonly Shift[], planned: readonly PlannedShift[]): readonly Shift[] {
  return planned.reduce((all, one) => all.flatMap((shift) => cutShift(shift, one)), shifts);
}

function cutShift(shift: Shift, { person, ...period }: PlannedShift): Shift[] {
  const fromMs = Math.max(shift.fromMs, period.fromMs);
  const toMs = Math.min(shift.toMs, period.toMs);
  if (fromMs >= toMs || shift.person === person) return [shift];
  const during = { ...shift, person, fromMs, toMs, isOverride: true };
  return [{ ...shift, toMs: fromMs }, during, { ...shift, fromMs: toMs }].filter((part) => part.fromMs < part.toMs);
}

/** Converts a period to the fields of a request. A period that has begun starts when the request arrives. */
export function toRequestPeriod({ fromMs, toMs }: TimeSpan): { from: string; until: string } {
  return { from: toIsoTime(Math.max(fromMs, 0)), until: toIsoTime(toMs) };
}

/** A request for an override, without the fields that every dialog adds. */
export type OverrideDraft = Omit<NewOverride, 'by' | 'note'>;

/** When taking over ends: after two hours, at the next 09:00 after that, or with the shift. */
export type EndChoice = 'soon' | 'morning' | 'shift';

const SOON_MS = 2 * 3_600_000;

/** Returns the usual ends for taking over a shift from `startMs` on, earliest first. The last one is the default. */
export function listEndChoices(shift: Shift, startMs: number, zone: Zone): { choice: EndChoice; endMs: number }[] {
  const soonMs = startMs + SOON_MS;
  const earlier = [
    { choice: 'soon', endMs: soonMs },
    { choice: 'morning', endMs: findNextClockTimeMs('09:00', soonMs, zone) },
  ] as const;
  const choices = earlier.filter(({ endMs }) => endMs < shift.toMs);
  return shift.toMs === Infinity ? choices : [...choices, { choice: 'shift', endMs: shift.toMs }];
}

const MAX_SWAP_CHOICES = 4;

/** Returns the other people's shifts that could be taken in return: the next ones after `own`, then earlier ones. */
export function listSwapChoices(shifts: readonly Shift[], own: Shift, nowMs: number): (Shift & PlannedShift)[] {
  const others = shifts.flatMap(({ person, ...shift }) => {
    const isAvailable = person !== null && person !== own.person && shift.fromMs > nowMs && shift.toMs !== Infinity;
    return isAvailable ? [{ ...shift, person }] : [];
  });
  const later = others.filter(({ fromMs }) => fromMs > own.fromMs);
  const earlier = others.filter(({ fromMs }) => fromMs < own.fromMs).toReversed();
  const shownEarlier = earlier.slice(0, Math.max(1, MAX_SWAP_CHOICES - later.length));
  return [...later.slice(0, MAX_SWAP_CHOICES - shownEarlier.length), ...shownEarlier];
}

/** The first option in a list of people. */
export const NO_PERSON = { value: '', label: 'Select a person' };
