import { hasEntries } from '@tocsin/common/records';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { encodeHtmlSafeJson, encodeLabelsJson, streamJsonArray } from '@tocsin/http/requests/json-text';
import { type Silence, type SilenceMatcher, getSilenceState } from './silence';

/** Serializes a silence as Alertmanager's `gettableSilence`, which has room for only the first matcher set. */
export function serializeSilence(silence: Silence, nowMs: number): string {
  const { id, createdBy, login, changedBy, comment, annotations, startsAtMs, endsAtMs, updatedAtMs } = silence;
  const [matchers = []] = silence.matcherSets;
  return (
    `{"id":${encodeHtmlSafeJson(id)},"status":{"state":"${getSilenceState(silence, nowMs)}"},"updatedAt":"${formatRfc3339Millis(updatedAtMs)}",` +
    (hasEntries(annotations) ? `"annotations":${encodeLabelsJson(annotations)},` : '') +
    (changedBy === undefined ? '' : `"changedBy":${encodeHtmlSafeJson(changedBy)},`) +
    `"comment":${encodeHtmlSafeJson(comment)},"createdBy":${encodeHtmlSafeJson(createdBy)},"endsAt":"${formatRfc3339Millis(endsAtMs)}",` +
    (login === undefined ? '' : `"login":${encodeHtmlSafeJson(login)},`) +
    `"matchers":[${matchers.map(matcherJson).join(',')}],"startsAt":"${formatRfc3339Millis(startsAtMs)}"}`
  );
}

/** Yields the response of `GET /silences` in pieces. */
export function* serializeSilences(silences: readonly Silence[], nowMs: number): Generator<string> {
  yield* streamJsonArray(silences, (silence) => serializeSilence(silence, nowMs));
  yield '\n';
}

function matcherJson({ name, op, value }: SilenceMatcher): string {
  const isEqual = op === '=' || op === '=~';
  const isRegex = op === '=~' || op === '!~';
  return `{"isEqual":${isEqual},"isRegex":${isRegex},"name":${encodeHtmlSafeJson(name)},"value":${encodeHtmlSafeJson(value)}}`;
}
