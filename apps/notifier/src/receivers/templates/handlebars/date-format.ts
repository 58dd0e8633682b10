import { memoize } from '@tocsin/common/collections';
import type { TextMap } from '@tocsin/go/maps';
import { formatTime } from '@tocsin/go/time/format-time';
import { type Instant, instantFromMs } from '@tocsin/go/time/instant';
import { fixedZone, loadZone, type Zone } from '@tocsin/go/time/zone';

/**
 * Formats a time in a zone: an IANA name, or an offset such as `+02:00`. For formats see `formatDate`. Throws for an
 * unknown zone.
 */
export function formatInZone(ms: number, format: string, zone: string): string {
  return formatDate(instantFromMs(ms, toZone(zone)), format);
}

/** The size of the zone cache. It needs a bound because names are case-insensitive and can come from alerts. */
const MAX_ZONES = 1_000;
const toZone = memoize(MAX_ZONES, (name: string): Zone => {
  const loaded = loadZone(name);
  const found = loaded.ok ? loaded : loadZone(canonicalName(name));
  const zone = found.ok ? found.zone : offsetZone(name);
  if (zone === null) throw new Error(`unknown time zone ${JSON.stringify(name)}`);
  return zone;
});

/** Parses an offset such as `+02:00` or `UTC+2` as a fixed time zone. Null if the name isn't an offset. */
function offsetZone(name: string): Zone | null {
  const [, sign, hours, minutes = 0] = /^(?:UTC|GMT)?([+-])(\d{1,2})(?::?(\d\d))?$/i.exec(name) ?? [];
  if (sign === undefined) return null;
  const offsetSec = Number(hours) * 3600 + Number(minutes) * 60;
  return fixedZone(name, sign === '-' ? -offsetSec : offsetSec);
}

/** Corrects the case of a zone name such as `europe/berlin`. An unknown name is returned unchanged. */
function canonicalName(name: string): string {
  try {
    return new Intl.DateTimeFormat('en-GB', { timeZone: name }).resolvedOptions().timeZone;
  } catch {
    return name;
  }
}

/**
 * Formats a time. The format can use Moment or Java tokens (`YYYY-MM-DD HH:mm`), a Go layout (`2006-01-02 15:04`),
 * `strftime` directives (`%Y-%m-%d %H:%M`), or the name of a standard (`RFC3339`).
 */
function formatDate(instant: Instant, format: string): string {
  const standard = STANDARDS[format.toUpperCase().replace(/[- ]/g, '')];
  if (standard !== undefined) return formatTime(instant, standard);
  if (/%-?[a-z]/i.test(format)) {
    return format.replace(/%(-?)([a-z%])/gi, (text, dash: string, letter: string) => {
      const written = letter === '%' ? '%' : (strftimeText(instant, letter) ?? text);
      return dash === '' ? written : written.replace(/^0(?=\d)/, '');
    });
  }
  if (isGoLayout(format)) return formatTime(instant, format);
  return format.replace(
    /\[([^\][]*)\]|'([^']*)'|[a-z]+/gi,
    (word, inBrackets?: string, inQuotes?: string) => inBrackets ?? inQuotes ?? wordText(instant, word),
  );
}

/** The named standard formats, as Go time layouts. */
const STANDARDS: TextMap = {
  RFC3339: '2006-01-02T15:04:05Z07:00',
  ISO8601: '2006-01-02T15:04:05Z07:00',
  ISO: '2006-01-02T15:04:05Z07:00',
  RFC1123: 'Mon, 02 Jan 2006 15:04:05 MST',
  RFC2822: 'Mon, 02 Jan 2006 15:04:05 -0700',
};

/** Returns whether a format is a Go layout. Digits suggest one, but can also be literal text, as in `HH:mm (UTC+1)`. */
function isGoLayout(format: string): boolean {
  const words = format.replace(/\[[^\][]*\]/g, '');
  if (/2006|0?3:04|15:04|\b(?:Jan|January|Mon|Monday)\b/.test(words)) return true;
  return /[1-6]/.test(words) && !/YY|yy|M|DD|dd|HH|hh|H:|h:/.test(words);
}

/** Maps Moment and Java format tokens to Go time layouts. */
const TOKENS: TextMap = {
  YYYY: '2006',
  yyyy: '2006',
  YY: '06',
  yy: '06',
  MMMM: 'January',
  MMM: 'Jan',
  MM: '01',
  DDDD: '002',
  DD: '02',
  dd: '02',
  dddd: 'Monday',
  EEEE: 'Monday',
  ddd: 'Mon',
  EEE: 'Mon',
  HH: '15',
  hh: '03',
  mm: '04',
  ss: '05',
  T: 'T',
  XXX: 'Z07:00',
  // These letters are tokens only on their own or at the end of a word, as in `h:mmA`.
  M: '1',
  D: '2',
  d: '2',
  E: 'Mon',
  h: '3',
  m: '4',
  s: '5',
  A: 'PM',
  a: 'pm',
  Z: '-07:00',
  z: 'MST',
  // The English formats of Moment.
  L: '01/02/2006',
  LL: 'January 2, 2006',
  LLL: 'January 2, 2006 3:04 PM',
  LLLL: 'Monday, January 2, 2006 3:04 PM',
  LT: '3:04 PM',
  LTS: '3:04:05 PM',
  l: '1/2/2006',
  ll: 'Jan 2, 2006',
  lll: 'Jan 2, 2006 3:04 PM',
  llll: 'Mon, Jan 2, 2006 3:04 PM',
};

const LONG_TOKEN =
  /YYYY|yyyy|YY|yy|MMMM|MMM|MM|DDDD|DD|Do|dddd|ddd|dd|EEEE|EEE|HH|hh|mm|SSS|ss|XXX|ZZ|LTS|LT|L{2,4}|l{2,4}|T/g;

/** Maps `strftime` letters to Go time layouts. */
const STRFTIME: TextMap = {
  Y: '2006',
  y: '06',
  B: 'January',
  b: 'Jan',
  h: 'Jan',
  m: '01',
  d: '02',
  e: '2',
  j: '002',
  A: 'Monday',
  a: 'Mon',
  H: '15',
  I: '03',
  l: '3',
  M: '04',
  S: '05',
  p: 'PM',
  P: 'pm',
  z: '-0700',
  Z: 'MST',
  F: '2006-01-02',
  D: '01/02/06',
  x: '01/02/06',
  T: '15:04:05',
  X: '15:04:05',
  R: '15:04',
  r: '03:04:05 PM',
  c: 'Mon Jan _2 15:04:05 2006',
};

/** Formats one `strftime` directive. Undefined if the letter is unknown. */
function strftimeText(instant: Instant, letter: string): string | undefined {
  if (letter === 's') return tokenText(instant, 'X');
  if (letter === 'k') return tokenText(instant, 'H');
  const layout = STRFTIME[letter];
  return layout === undefined ? undefined : formatTime(instant, layout);
}

/** Replaces the date tokens in a word such as `YYYYMMDD`. An ordinary word, such as `at`, is left unchanged. */
function wordText(instant: Instant, word: string): string {
  if (word.length === 1) return tokenText(instant, word);
  const rest = word.replace(LONG_TOKEN, '');
  const isFormat = rest.length < word.length && (rest === '' || (/^[AaZz]$/.test(rest) && word.endsWith(rest)));
  if (!isFormat && !/^h[Aa]$/.test(word)) return word;
  return word.replace(new RegExp(`${LONG_TOKEN.source}|[A-Za-z]`, 'g'), (token) => tokenText(instant, token));
}

function tokenText(instant: Instant, token: string): string {
  const { epochSec, nanosecond, zone } = instant;
  switch (token) {
    case 'ZZ':
      return zone.name === 'UTC' ? 'UTC' : formatTime(instant, '-07:00');
    case 'H':
      return String(Number(formatTime(instant, '15')));
    case 'Do':
      return ordinal(Number(formatTime(instant, '2')));
    case 'SSS':
      return formatTime(instant, '.000').slice(1);
    case 'X':
      return String(epochSec);
    case 'x':
      return String(epochSec * 1000 + Math.floor(nanosecond / 1_000_000));
  }
  const layout = TOKENS[token];
  return layout === undefined ? token : formatTime(instant, layout);
}

function ordinal(day: number): string {
  const ending = day > 10 && day < 14 ? undefined : ['th', 'st', 'nd', 'rd'][day % 10];
  return `${day}${ending ?? 'th'}`;
}
