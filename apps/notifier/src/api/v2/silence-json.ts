import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type Silence, type SilenceMatcher, silenceState } from '../../silences/silence';
import { escapeForHtml, labelsJson } from './alert-json';

/** `gettableSilence` of Alertmanager's API, which has only one set of matchers. */
export function silenceJson(silence: Silence, nowMs: number): string {
  const { id, createdBy, changedBy, comment, annotations, startsAtMs, endsAtMs, updatedAtMs } = silence;
  const [matchers = []] = silence.matcherSets;
  return (
    `{"id":${textJson(id)},"status":{"state":"${silenceState(silence, nowMs)}"},"updatedAt":"${formatRfc3339Millis(updatedAtMs)}",` +
    (Object.keys(annotations).length === 0 ? '' : `"annotations":${labelsJson(annotations)},`) +
    (changedBy === undefined ? '' : `"changedBy":${textJson(changedBy)},`) +
    `"comment":${textJson(comment)},"createdBy":${textJson(createdBy)},"endsAt":"${formatRfc3339Millis(endsAtMs)}",` +
    `"matchers":[${matchers.map(matcherJson).join(',')}],"startsAt":"${formatRfc3339Millis(startsAtMs)}"}`
  );
}

/** The response of `GET /silences`. */
export function* silencesJson(silences: readonly Silence[], nowMs: number): Generator<string> {
  let separator = '[';
  for (const silence of silences) {
    yield separator + silenceJson(silence, nowMs);
    separator = ',';
  }
  yield separator === '[' ? '[]\n' : ']\n';
}

function matcherJson({ name, op, value }: SilenceMatcher): string {
  const isEqual = op === '=' || op === '=~';
  const isRegex = op === '=~' || op === '!~';
  return `{"isEqual":${isEqual},"isRegex":${isRegex},"name":${textJson(name)},"value":${textJson(value)}}`;
}

function textJson(text: string): string {
  return escapeForHtml(JSON.stringify(text));
}
