import type { Labels } from '@tocsin/api/labels';
import { REPEAT, REPEAT_LOCATION, REPEAT_UNTIL, type SilenceMatcher } from '@tocsin/api/silences';
import { checkCron, checkTimeZone, CronSchedule } from '@tocsin/common/time/cron-schedule';
import { Recurrence } from '@tocsin/common/time/recurrence';
import { describeInvalidTime, parseWrittenTime, resolveTime, type WrittenTime } from '@tocsin/common/time/written-time';
import {
  custom,
  type Decoded,
  type Decoder,
  duration,
  list,
  map,
  object,
  optional,
  type Report,
  string,
} from '@tocsin/config/decode';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { matcherToApi } from '@tocsin/labels/matchers/api-matcher';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import { getZone } from '@tocsin/notifier/formatting';

/** The file that `tocsin silence apply` reads. */
export interface SilencesFile {
  /** Marks the silences of this file on the server. It contains no `/`. */
  readonly name: string;
  readonly silences: Readonly<Record<string, SilenceEntry>>;
}

/** One entry under `silences`. It is a series if it has `repeat`. */
export type SilenceEntry = SingleEntry | SeriesEntry;

interface CommonEntry {
  readonly matchers: readonly SilenceMatcher[];
  readonly comment: string;
  /** Epoch ms. Null if the entry applies from now on. */
  readonly startMs: number | null;
}

/** An entry for a silence that doesn't repeat. */
export interface SingleEntry extends CommonEntry {
  readonly kind: 'single';
  readonly endMs: number;
}

/** An entry for a recurring silence. */
export interface SeriesEntry extends CommonEntry {
  readonly kind: 'series';
  readonly lengthMs: number;
  readonly recurrence: Recurrence;
  /** The annotations that describe `recurrence`. */
  readonly schedule: Labels;
}

/** Returns a decoder for a string. `check` returns an error message, or null if the string is valid. */
function checkedText(check: (text: string) => string | null): Decoder<string> {
  return custom(string, (text, report) => {
    const error = check(text);
    return error === null ? text : report(error);
  });
}

const time = custom(string, (text, report) => parseWrittenTime(text) ?? report(describeInvalidTime(text)));

const matcherLine = custom(string, (text, report) => {
  const parsed = parseMatchers(text, 'fallback');
  return parsed.ok ? parsed.matchers : report(`${parsed.error}; expected a matcher such as 'job="node"'`);
});

const matchers = custom(list(matcherLine), (lines, report) => {
  const all = lines.flat();
  // The server rejects such a silence, too, but only after earlier entries have been applied.
  const isTooBroad = all.every((matcher) => matcher.op.startsWith('=') && matcher.matches(''));
  if (isTooBroad) return report(`at least one matcher must not match the empty string, such as 'job="node"'`);
  return all.map(matcherToApi);
});

const writtenFields = object({
  matchers,
  comment: checkedText((text) => (text.trim() === '' ? 'the comment must say why the alerts are silenced' : null)),
  start: optional(time),
  end: optional(time),
  duration: optional(custom(duration, (ms, report) => (ms > 0 ? ms : report('the duration must be greater than 0')))),
  repeat: optional(checkedText(checkCron)),
  location: optional(checkedText(checkTimeZone)),
  until: optional(time),
});

/** The fields of an entry, with its times in epoch ms. */
const entryFields = custom(writtenFields, ({ start, end, until, ...others }) => {
  const zone = getZone(others.location ?? null);
  const toMs = (written: WrittenTime | undefined) => written && resolveTime(written, zone);
  return { ...others, start: toMs(start), end: toMs(end), until: toMs(until) };
});

type EntryFields = Decoded<typeof entryFields>;

/** Returns the decoder of the file. A series must not overlap itself in the 50 occurrences after `nowMs`. */
export function createSilencesFileDecoder(nowMs: number): Decoder<SilencesFile> {
  return object({
    name: checkedText((text) => (/^[^/]+$/.test(text) ? null : 'expected a name without "/", such as db-team')),
    silences: map(
      custom(entryFields, (fields, report): SilenceEntry | undefined =>
        fields.repeat === undefined ? toSingle(fields, report) : toSeries(fields, fields.repeat, nowMs, report),
      ),
    ),
  });
}

function toSingle(fields: EntryFields, report: Report): SingleEntry | undefined {
  const { matchers, comment, start, end, duration } = fields;
  if (fields.until !== undefined) report('"until" needs "repeat"', ['until']);
  if (end !== undefined && duration !== undefined) return report('set either "end" or "duration"', ['duration']);
  // A duration that counts from now would silence the alerts again each time the file is applied.
  const endMs = start !== undefined && duration !== undefined ? start + duration : end;
  if (endMs === undefined) return report('expected "end", or "duration" together with "start" or "repeat"');
  if (start !== undefined && endMs <= start) return report('"end" must be later than "start"', ['end']);
  return { kind: 'single', matchers, comment, startMs: start ?? null, endMs };
}

function toSeries(fields: EntryFields, cron: string, nowMs: number, report: Report): SeriesEntry | undefined {
  const { matchers, comment, start, end, duration, location, until } = fields;
  if (end !== undefined) report('"end" cannot be used with "repeat"; use "until" to end the series', ['end']);
  if (start !== undefined && until !== undefined && until < start) report('"until" is before "start"', ['until']);
  if (duration === undefined) return report('"repeat" needs a "duration", such as 2h', ['repeat']);
  const recurrence = new Recurrence(new CronSchedule(cron, location ?? 'UTC'), until ?? Infinity);
  const error = recurrence.checkLength(duration, Math.max(start ?? nowMs, nowMs));
  if (error !== null) return report(error, ['duration']);
  const schedule = {
    [REPEAT]: cron,
    ...(location !== undefined && { [REPEAT_LOCATION]: location }),
    ...(until !== undefined && { [REPEAT_UNTIL]: formatRfc3339Millis(until).replace('.000Z', 'Z') }),
  };
  return { kind: 'series', matchers, comment, startMs: start ?? null, lengthMs: duration, recurrence, schedule };
}
