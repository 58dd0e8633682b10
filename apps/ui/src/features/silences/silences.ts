import {
  MAX_UNTIL_RESOLVED_MS,
  type PostableSilence,
  type SavedSilence,
  type Silence,
  UNTIL_RESOLVED,
} from '@tocsin/api/silences';
import { MINUTE_MS } from '@tocsin/common/time/units';
import { matcherToApi, type PlainMatcher } from '@tocsin/labels/matchers/api-matcher';
import { getErrorMessage, mapConcurrently, requestChange } from '../../api/request';
import { rememberUserName, getUserName } from '../../browser/local-storage';
import { toIsoTime } from '../../time/format-time';

/** Returns the query string that names who is changing a silence, or '' if this browser has no user name. */
function changedBy(): string {
  const name = getUserName();
  return name === '' ? '' : `?${new URLSearchParams({ changedBy: name })}`;
}

/** The input from the quick silence dialog. */
export interface QuickSilence {
  readonly matchers: readonly PlainMatcher[];
  readonly lasts: { readonly ms: number } | 'until resolved';
  /** The duration in the user's words, such as `until 09:00`. */
  readonly choice: string;
  readonly createdBy: string;
  readonly comment: string;
  readonly nowMs: number;
}

/** Creates a silence that starts now. Returns its ID. */
export async function silenceNow({
  matchers,
  lasts,
  choice,
  createdBy,
  comment,
  nowMs,
}: QuickSilence): Promise<string> {
  rememberUserName(createdBy);
  const isOpenEnded = lasts === 'until resolved';
  const silence = {
    matchers: matchers.map(matcherToApi),
    startsAt: toIsoTime(nowMs),
    endsAt: toIsoTime(nowMs + (isOpenEnded ? MAX_UNTIL_RESOLVED_MS : lasts.ms)),
    createdBy,
    comment,
    ...(isOpenEnded && { annotations: UNTIL_RESOLVED }),
  };
  return saveSilence(silence, [matchers, choice, createdBy, comment]);
}

/** For how long sending the same input again counts as a retry. Later, the user expects a silence with new times. */
const RETRY_WINDOW_MS = 5 * MINUTE_MS;

/** The latest request to create a silence, until it succeeds. If only its response was lost, the silence exists. */
let unconfirmed: { readonly input: string; readonly key: string; readonly sentAtMs: number } | null = null;

/**
 * Creates or updates a silence and returns its ID, which is new if an active silence's matchers or start changed.
 *
 * `input` is what the user has entered, which unlike `body` doesn't depend on the current time. If the user sends it
 * again after a failure, the notifier creates no second silence.
 */
export async function saveSilence(body: PostableSilence, input: unknown = body): Promise<string> {
  const headers = body.id === undefined ? { 'idempotency-key': chooseKey(JSON.stringify(input)) } : {};
  const { silenceID } = await requestChange<SavedSilence>(`v2/silences${changedBy()}`, 'POST', body, headers);
  unconfirmed = null;
  return silenceID;
}

function chooseKey(input: string): string {
  const nowMs = Date.now();
  if (unconfirmed?.input !== input || nowMs - unconfirmed.sentAtMs > RETRY_WINDOW_MS) {
    // Browsers have no `crypto.randomUUID` on plain HTTP.
    unconfirmed = { input, key: crypto.getRandomValues(new Uint32Array(4)).join('-'), sentAtMs: nowMs };
  }
  return unconfirmed.key;
}

export async function expireSilence({ id }: Pick<Silence, 'id'>): Promise<void> {
  await requestChange(`v2/silence/${id}${changedBy()}`, 'DELETE');
  // This may have been the unconfirmed silence, which a retry wouldn't bring back.
  unconfirmed = null;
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
  // The API ignores the fields that only the server sets, such as `status`.
  await saveSilence({ ...silence, startsAt: toIsoTime(startMs), endsAt: toIsoTime(endMs) });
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
