import type { Labels } from '@tocsin/api/labels';
import {
  getSeriesKey,
  hasSchedule,
  omitSchedule,
  type PostableSilence,
  REPEAT,
  REPEAT_ANNOTATIONS,
  REPEAT_LOCATION,
  type Silence,
  SOURCE,
} from '@tocsin/api/silences';
import { unique } from '@tocsin/common/collections';
import { matcherFromApi } from '@tocsin/labels/matchers/api-matcher';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import { formatPeriod } from './silences';
import type { SeriesEntry, SilenceEntry, SilencesFile, SingleEntry } from './silences-file.schema';

/** What `tocsin silence apply` does about the entry `key` of its file. */
export type ApplyStep = { readonly key: string } & Step;

type Step =
  | { readonly kind: 'create'; readonly silence: PostableSilence }
  /** `fields` names what differs, such as `comment`. */
  | { readonly kind: 'change'; readonly silence: PostableSilence; readonly fields: readonly string[] }
  | { readonly kind: 'expire'; readonly silence: Silence }
  /** The entry is over. */
  | { readonly kind: 'skip' };

/** The server's silences for one entry of the file, and the values that its new silences get. */
interface EntryState {
  /** The entry's silences, including expired ones. */
  readonly owned: readonly Silence[];
  /** The entry's value of the `tocsin_source` annotation. */
  readonly source: string;
  readonly author: string;
  readonly nowMs: number;
}

/**
 * Returns the steps that make the server's silences match the file. Silences expire last, so that renaming an entry
 * leaves no gap. `existing` has all of the server's silences, and `author` is the author of new ones.
 */
export function planApply(
  { name, silences }: SilencesFile,
  existing: readonly Silence[],
  author: string,
  nowMs: number,
): ApplyStep[] {
  const prefix = `${name}/`;
  const getSource = ({ annotations }: Silence): string => annotations?.[SOURCE] ?? '';
  const ofFile = existing.filter((silence) => getSource(silence).startsWith(prefix));
  const ownedByKey = Map.groupBy(ofFile, (silence) => getSource(silence).slice(prefix.length));
  const entries = new Map(Object.entries(silences));
  const steps = unique([...entries.keys(), ...ownedByKey.keys()]).flatMap((key) => {
    const state = { owned: ownedByKey.get(key) ?? [], source: prefix + key, author, nowMs };
    return planEntry(entries.get(key), state).map((step) => ({ ...step, key }));
  });
  const expirations = steps.filter(({ kind }) => kind === 'expire');
  const others = steps.filter(({ kind }) => kind !== 'expire');
  return [...others, ...expirations];
}

function planEntry(entry: SilenceEntry | undefined, state: EntryState): Step[] {
  const live = state.owned.filter(({ status }) => status.state !== 'expired');
  if (entry === undefined) return live.map(expire);
  return entry.kind === 'single' ? planSingle(entry, live, state) : planSeries(entry, live, state);
}

function planSingle(entry: SingleEntry, live: readonly Silence[], state: EntryState): Step[] {
  const { nowMs } = state;
  if (entry.endMs <= nowMs) return [{ kind: 'skip' }, ...live.map(expire)];
  const [current, ...others] = live;
  const wantedMs = entry.startMs ?? nowMs;
  // The server has moved a start in the past to the time of the first run.
  const keepsStart = current !== undefined && wantedMs <= nowMs && hasBegun(current, nowMs);
  const startMs = keepsStart ? Date.parse(current.startsAt) : wantedMs;
  return [...save(entry, formatPeriod(startMs, entry.endMs), current, state), ...others.map(expire)];
}

/** Creates or changes the pending occurrence of a series, its *head*. An occurrence that is under way is left alone. */
function planSeries(entry: SeriesEntry, live: readonly Silence[], state: EntryState): Step[] {
  const { recurrence, lengthMs } = entry;
  const { owned, nowMs } = state;
  // For up to a second after its start, an occurrence still has the schedule, and no other one is pending.
  const heads = live.filter((silence) => hasSchedule(silence) || silence.status.state === 'pending');
  const active = live.filter((silence) => !heads.includes(silence));
  const [head, ...otherHeads] = heads;
  if (head?.status.state === 'active') return [];
  const earliestMs = entry.startMs ?? -Infinity;
  const nextMs = recurrence.findFirstStartMs(0, nowMs, earliestMs);

  // An active silence that isn't an occurrence is left over from before the entry had `repeat`.
  const hasSeries = head !== undefined && hasSchedule(head);
  const seriesKeys = new Set(owned.filter(hasSchedule).map(({ id }) => getSeriesKey(id)));
  const mayBeOccurrence = ({ id }: Silence): boolean =>
    hasSeries || nextMs === null || seriesKeys.has(getSeriesKey(id));
  const leftovers = active.filter((silence) => !mayBeOccurrence(silence));
  const isRunning = hasSeries || active.length > leftovers.length;

  const scheduledMs = isRunning ? nextMs : recurrence.findFirstStartMs(lengthMs, nowMs, earliestMs);
  const startMs = head !== undefined && keepsPendingStart(entry, head, nowMs) ? Date.parse(head.startsAt) : scheduledMs;
  if (startMs === null) return [{ kind: 'skip' }, ...heads.map(expire)];
  const period = formatPeriod(startMs, startMs + lengthMs);
  return [...save(entry, period, head, state), ...[...otherHeads, ...leftovers].map(expire)];
}

/** Returns whether the pending occurrence stays at its time, so that applying the file doesn't undo a skip. */
function keepsPendingStart({ schedule, startMs, recurrence }: SeriesEntry, head: Silence, nowMs: number): boolean {
  const isSameSchedule = [REPEAT, REPEAT_LOCATION].every((name) => head.annotations?.[name] === schedule[name]);
  const hasStarted = startMs === null || startMs <= nowMs;
  return isSameSchedule && hasStarted && Date.parse(head.startsAt) <= recurrence.untilMs;
}

/** The clocks of the server and of this machine may differ, so either one can say that a silence has begun. */
function hasBegun({ status, startsAt }: Silence, nowMs: number): boolean {
  return status.state === 'active' || Date.parse(startsAt) <= nowMs;
}

/** Returns the step that creates the entry's silence or changes `current`. Empty if nothing differs. */
function save(
  entry: SilenceEntry,
  period: Pick<Silence, 'startsAt' | 'endsAt'>,
  current: Silence | undefined,
  { source, author }: EntryState,
): Step[] {
  const schedule: Labels = entry.kind === 'series' ? entry.schedule : {};
  const annotations = { ...omitSchedule(current?.annotations ?? {}), ...schedule, [SOURCE]: source };
  const silence = { matchers: entry.matchers, ...period, createdBy: author, comment: entry.comment, annotations };
  if (current === undefined) return [{ kind: 'create', silence }];
  const differing = Object.entries(COMPARED_FIELDS).filter(([, read]) => read(current) !== read(silence));
  const fields = differing.map(([name]) => name);
  return fields.length === 0 ? [] : [{ kind: 'change', silence: { ...silence, id: current.id }, fields }];
}

/** How to read each field that is compared. The author is left out, because the server may replace it with a login. */
const COMPARED_FIELDS: Readonly<Record<string, (silence: PostableSilence) => string | number>> = {
  matchers: ({ matchers }) => formatMatchers(matchers.map(matcherFromApi)),
  start: ({ startsAt }) => Date.parse(startsAt),
  end: ({ endsAt }) => Date.parse(endsAt),
  schedule: ({ annotations }) => JSON.stringify(REPEAT_ANNOTATIONS.map((name) => annotations?.[name])),
  comment: ({ comment }) => comment,
};

function expire(silence: Silence): Step {
  return { kind: 'expire', silence };
}
