import { unique } from '@tocsin/common/collections';
import type { CalendarEvent } from './read-calendar';

/** The ways in which an event can name a person of the on-call file. */
export interface PersonNames {
  readonly people: readonly string[];
  /** Pairs of a lowercase email address and its owner. */
  readonly emails: readonly (readonly [address: string, person: string])[];
  /** Pairs of a text and the person whom it stands for, from `--person`. */
  readonly aliases: readonly (readonly [text: string, person: string])[];
  /** The name of the schedule, which many exports repeat in the summary. */
  readonly schedule: string;
}

/** Returns the people whom an event names: by `--person`, or else by an attendee's address, or else by the summary. */
export function nameEventPeople(
  { summary, attendees }: Pick<CalendarEvent, 'summary' | 'attendees'>,
  { people, emails, aliases, schedule }: PersonNames,
): string[] {
  const byAlias = findNamed([summary, ...attendees].join('\n'), aliases);
  if (byAlias.length > 0) return byAlias;
  const addresses = attendees.map((address) => address.toLowerCase());
  const byEmail = new Set(emails.filter(([address]) => addresses.includes(address)).map(([, person]) => person));
  if (byEmail.size > 0) return [...byEmail];
  const names = people.map((person) => [person, person] as const);
  // A schedule such as `bob-team` doesn't name bob, unless the summary names no one else.
  const outsideScheduleName = findNamed(summary, [...names, [schedule, null]]);
  return outsideScheduleName.length > 0 ? outsideScheduleName : findNamed(summary, names);
}

/** Returns the people whose text occurs as whole words, ignoring case. `ann-marie` doesn't also count as `ann`. */
function findNamed(text: string, candidates: readonly (readonly [text: string, person: string | null])[]): string[] {
  const lowercase = text.toLowerCase();
  const matches = candidates.flatMap(([words, person]) =>
    findWholeWords(lowercase, words.toLowerCase()).map((span) => ({ ...span, person })),
  );
  const outermost = matches.filter(
    ({ start, end }) =>
      !matches.some((other) => other.start <= start && other.end >= end && other.end - other.start > end - start),
  );
  return unique(outermost.flatMap(({ person }) => person ?? []));
}

const WORD_CHARACTER = /[\p{L}\p{M}\p{N}_]/u;

function findWholeWords(text: string, words: string): { start: number; end: number }[] {
  const spans = [];
  for (let start = text.indexOf(words); start >= 0 && words !== ''; start = text.indexOf(words, start + 1)) {
    const end = start + words.length;
    if (!WORD_CHARACTER.test(text.charAt(start - 1) + text.charAt(end))) spans.push({ start, end });
  }
  return spans;
}
