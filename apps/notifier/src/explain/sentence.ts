import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';

/** A sentence in pieces, so that each reader gets the times in its own time zone, and links to what is named. */
export type Sentence = readonly SentencePart[];

export type SentencePart =
  | string
  /** Epoch ms. `isZoneNamed`: the text says that it is UTC, because the sentence has a time of another zone, too. */
  | { readonly atMs: number; readonly isZoneNamed?: true }
  /** `silence`: its ID. */
  | { readonly text: string; readonly silence: string }
  /** `alert`: its fingerprint. */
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

export function joinSentences(sentences: readonly Sentence[], separator: string): Sentence {
  return sentences.reduce((all, next) => (all.length === 0 ? next : sentence`${all}${separator}${next}`), []);
}

/** The sentence as text, with its times in UTC: `12:00:30`, or `2026-01-06 12:00` on another day than `nowMs`. */
export function sentenceText(parts: Sentence, nowMs: number): string {
  return parts
    .map((part) => {
      if (typeof part === 'string') return part;
      if (!('atMs' in part)) return 'text' in part ? part.text : '';
      return `${utcTime(part.atMs, nowMs)}${part.isZoneNamed ? ' UTC' : ''}`;
    })
    .join('');
}

/** `14:00 in Europe/Berlin`. */
export function zonedTimeText(ms: number, timeZone: string): string {
  const format = new Intl.DateTimeFormat('en-GB', { timeZone, hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
  return `${format.format(ms)} in ${timeZone}`;
}

/** How long until then, or since then: `9s`, `4m30s`, `1h59m`, `2d3h`. */
export function spanText(ms: number): string {
  const unitMs = [DAY_MS, HOUR_MS].find((unit) => Math.abs(ms) >= unit);
  const stepMs = unitMs === undefined ? 1_000 : unitMs === DAY_MS ? HOUR_MS : 60_000;
  return formatPrometheusDuration(Math.round(Math.abs(ms) / stepMs) * stepMs);
}

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

function utcTime(ms: number, nowMs: number): string {
  const text = new Date(ms).toISOString();
  const time = text.slice(11, 19).replace(/:00$/, '');
  const day = text.slice(0, 10);
  return day === new Date(nowMs).toISOString().slice(0, 10) ? time : `${day} ${time}`;
}

function isSentence(value: SentencePart | Sentence | undefined): value is Sentence {
  return Array.isArray(value);
}

/** `group_wait 30s`. */
export function settingText(name: string, ms: number): string {
  return `${name} ${formatPrometheusDuration(ms)}`;
}
