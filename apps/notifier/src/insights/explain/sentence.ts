import { toLocalMs } from '@tocsin/common/time/local-time';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { DAY_MS, HOUR_MS } from '@tocsin/common/time/units';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { formatLabelSet, labelValue } from '@tocsin/labels/label-set';
import type { LabelledAlert } from '../../suppression/suppression';
import { getZone } from '../../suppression/time-intervals/time-interval';

/** A sentence in parts, so that each client can show times in its own time zone and link to alerts and silences. */
export type Sentence = readonly SentencePart[];

/** A piece of an explanation's sentence: plain text, a time, a link, or an error message. */
export type SentencePart =
  | string
  /** A time, epoch ms. `isZoneNamed` adds "UTC", for sentences that also give a time in another zone. */
  | { readonly atMs: number; readonly isZoneNamed?: true }
  /** A link to the silence with this ID. */
  | { readonly text: string; readonly silence: string }
  /** A link to the alert with this fingerprint. */
  | { readonly text: string; readonly alert: string }
  /** A raw error. It is shown below the sentence, not in this place. */
  | { readonly error: string };

/** Makes a sentence from a template: ``sentence`Notified at ${{ atMs }}.` ``. */
export function sentence(texts: TemplateStringsArray, ...values: (SentencePart | Sentence | number)[]): Sentence {
  const parts: SentencePart[] = [];
  const add = (part: SentencePart): void => {
    const last = parts.at(-1);
    if (typeof part === 'string' && typeof last === 'string') parts[parts.length - 1] = last + part;
    else if (part !== '') parts.push(part);
  };
  for (const [index, text] of texts.entries()) {
    add(text);
    const value = values[index];
    if (typeof value === 'number') add(String(value));
    else if (isSentence(value)) value.forEach(add);
    else if (value !== undefined) add(value);
  }
  return parts;
}

/** Joins sentences with a separator, like `Array.join`. */
export function joinSentences(sentences: readonly Sentence[], separator: string): Sentence {
  return sentences.reduce((all, next) => (all.length === 0 ? next : sentence`${all}${separator}${next}`), []);
}

/** Makes a clause the start of a sentence. */
export function capitalize([first = '', ...rest]: Sentence): Sentence {
  const toUpper = (text: string): string => text.slice(0, 1).toUpperCase() + text.slice(1);
  if (typeof first === 'string') return [toUpper(first), ...rest];
  return ['silence' in first ? { ...first, text: toUpper(first.text) } : first, ...rest];
}

/** Returns the sentence as plain text with times in UTC: `12:00:30`, or `2026-01-06 12:00` if the day isn't today. */
export function formatSentence(parts: Sentence, nowMs: number): string {
  return parts
    .map((part) => {
      if (typeof part === 'string') return part;
      if (!('atMs' in part)) return 'text' in part ? part.text : '';
      return `${utcTime(part.atMs, nowMs)}${part.isZoneNamed ? ' UTC' : ''}`;
    })
    .join('');
}

/** Formats a time in a zone, such as `14:00 in Europe/Berlin`. */
export function formatZonedTime(ms: number, timeZone: string): string {
  const local = new Date(toLocalMs(ms, getZone(timeZone)));
  return `${local.toISOString().slice(-13, -8)} in ${timeZone}`;
}

/** Formats the absolute value of a duration, rounded to at most two units: `9s`, `4m30s`, `1h59m`, `2d3h`. */
export function formatSpan(ms: number): string {
  const unitMs = [DAY_MS, HOUR_MS].find((unit) => Math.abs(ms) >= unit);
  const stepMs = unitMs === undefined ? 1_000 : unitMs === DAY_MS ? HOUR_MS : 60_000;
  return formatPrometheusDuration(Math.round(Math.abs(ms) / stepMs) * stepMs);
}

function utcTime(ms: number, nowMs: number): string {
  const text = formatRfc3339Millis(ms);
  const time = text.slice(11, 19).replace(/:00$/, '');
  const day = text.slice(0, 10);
  return day === formatRfc3339Millis(nowMs).slice(0, 10) ? time : `${day} ${time}`;
}

function isSentence(value: SentencePart | Sentence | undefined): value is Sentence {
  return Array.isArray(value);
}

/** Formats a duration setting, such as `group_wait 30s`. */
export function formatSetting(name: string, ms: number): string {
  return `${name} ${formatPrometheusDuration(ms)}`;
}

/** Returns a link to an alert. Its text is the alert's name, or else its labels. */
export function linkToAlert({ fingerprint, labels }: LabelledAlert): SentencePart {
  return { text: labelValue(labels, 'alertname') ?? formatLabelSet(labels), alert: fingerprint };
}
