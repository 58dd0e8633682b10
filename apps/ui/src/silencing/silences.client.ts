import {
  MAX_UNTIL_RESOLVED_MS,
  type PostableSilence,
  type SavedSilence,
  type Silence,
  UNTIL_RESOLVED,
} from '@tocsin/api/silences';
import { matcherToApi, type PlainMatcher } from '@tocsin/labels/matchers/api-matcher';
import { requestChange } from '../api/request.client';
import { rememberUserName, userName } from '../browser/user-name.client';

/** Says who changes a silence, which need not be its creator. '' if this browser does not know. */
function changedBy(): string {
  const name = userName();
  return name === '' ? '' : `?${new URLSearchParams({ changedBy: name })}`;
}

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
    startsAt: new Date(nowMs).toISOString(),
    endsAt: new Date(nowMs + (isOpenEnded ? MAX_UNTIL_RESOLVED_MS : lasts.ms)).toISOString(),
    createdBy,
    comment,
    ...(isOpenEnded && { annotations: UNTIL_RESOLVED }),
  });
}

/** Returns the silence's ID. Changing more than the end of an active silence expires it and creates another one. */
export async function saveSilence(body: PostableSilence): Promise<string> {
  const { silenceID } = await requestChange<SavedSilence>(`v2/silences${changedBy()}`, 'POST', body);
  return silenceID;
}

export async function expireSilence({ id }: Pick<Silence, 'id'>): Promise<void> {
  await requestChange(`v2/silence/${id}${changedBy()}`, 'DELETE');
}

export async function extendSilence(silence: Silence, byMs: number): Promise<void> {
  const { id, matchers, startsAt, endsAt, createdBy, comment, annotations } = silence;
  const end = new Date(Date.parse(endsAt) + byMs).toISOString();
  await saveSilence({ id, matchers, startsAt, endsAt: end, createdBy, comment, ...(annotations && { annotations }) });
}

export interface UpdateResult {
  /** Number of silences. */
  readonly updated: number;
  readonly failures: readonly { readonly silence: Silence; readonly message: string }[];
}

/** Concurrent requests. */
const CONCURRENCY = 4;

/** Updates all silences, also after failures. */
export async function updateSilences(
  silences: readonly Silence[],
  update: (silence: Silence) => Promise<void>,
): Promise<UpdateResult> {
  const remaining = [...silences];
  const failures: { silence: Silence; message: string }[] = [];
  const work = async (): Promise<void> => {
    for (let silence = remaining.shift(); silence !== undefined; silence = remaining.shift()) {
      try {
        await update(silence);
      } catch (error) {
        failures.push({ silence, message: error instanceof Error ? error.message : String(error) });
      }
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, work));
  return { updated: silences.length - failures.length, failures };
}
