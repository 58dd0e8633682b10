import {
  MAX_UNTIL_RESOLVED_MS,
  type PostableSilence,
  type SavedSilence,
  type Silence,
  UNTIL_RESOLVED,
} from '@tocsin/api/silences';
import { matcherToApi, type PlainMatcher } from '@tocsin/labels/matchers/api-matcher';
import { getErrorMessage, mapConcurrently, requestChange } from '../api/request.client';
import { rememberUserName, getUserName } from '../browser/local-storage.client';
import { toIsoTime } from '../time/format-time';

/** Returns the query string that names who is changing a silence, or '' if this browser has no user name. */
function changedBy(): string {
  const name = getUserName();
  return name === '' ? '' : `?${new URLSearchParams({ changedBy: name })}`;
}

/** The input from the quick silence dialog. */
export interface QuickSilence {
  readonly matchers: readonly PlainMatcher[];
  readonly lasts: { readonly ms: number } | 'until resolved';
  readonly createdBy: string;
  readonly comment: string;
  readonly nowMs: number;
}

/** Creates a silence that starts now. Returns its ID. */
export async function silenceNow({ matchers, lasts, createdBy, comment, nowMs }: QuickSilence): Promise<string> {
  rememberUserName(createdBy);
  const isOpenEnded = lasts === 'until resolved';
  return saveSilence({
    matchers: matchers.map(matcherToApi),
    startsAt: toIsoTime(nowMs),
    endsAt: toIsoTime(nowMs + (isOpenEnded ? MAX_UNTIL_RESOLVED_MS : lasts.ms)),
    createdBy,
    comment,
    ...(isOpenEnded && { annotations: UNTIL_RESOLVED }),
  });
}

/** Creates or updates a silence and returns its ID, which is new if an active silence's matchers or start changed. */
export async function saveSilence(body: PostableSilence): Promise<string> {
  const { silenceID } = await requestChange<SavedSilence>(`v2/silences${changedBy()}`, 'POST', body);
  return silenceID;
}

export async function expireSilence({ id }: Pick<Silence, 'id'>): Promise<void> {
  await requestChange(`v2/silence/${id}${changedBy()}`, 'DELETE');
}

/** Moves the end of a silence later by `byMs`. */
export async function extendSilence(silence: Silence, byMs: number): Promise<void> {
  await saveTimes(silence, Date.parse(silence.startsAt), Date.parse(silence.endsAt) + byMs);
}

/** Moves a pending silence to another start, and keeps its length. */
export async function moveSilence(silence: Silence, startMs: number): Promise<void> {
  await saveTimes(silence, startMs, startMs + Date.parse(silence.endsAt) - Date.parse(silence.startsAt));
}

async function saveTimes(silence: Silence, startMs: number, endMs: number): Promise<void> {
  const { id, matchers, createdBy, comment, annotations } = silence;
  const times = { startsAt: toIsoTime(startMs), endsAt: toIsoTime(endMs) };
  await saveSilence({ id, matchers, ...times, createdBy, comment, ...(annotations && { annotations }) });
}

export interface UpdateResult {
  /** The number of silences that were updated. */
  readonly updated: number;
  readonly failures: readonly { readonly silence: Silence; readonly message: string }[];
}

/** Applies `update` to every silence, and collects the failures instead of stopping at the first. */
export async function updateSilences(
  silences: readonly Silence[],
  update: (silence: Silence) => Promise<void>,
): Promise<UpdateResult> {
  const failures: { silence: Silence; message: string }[] = [];
  await mapConcurrently(silences, (silence) =>
    update(silence).catch((error: unknown) => void failures.push({ silence, message: getErrorMessage(error) })),
  );
  return { updated: silences.length - failures.length, failures };
}
