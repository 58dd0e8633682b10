import { describe, expect, it } from 'vitest';
import { findCronWarning } from './cron-schedule';
import { parseRecurrence, type Recurrence } from './recurrence';

const HOUR_MS = 3_600_000;

function parse(cron: string, location = 'UTC', more = {}): Recurrence {
  const parsed = parseRecurrence({ tocsin_repeat: cron, tocsin_repeat_location: location, ...more });
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.recurrence;
}

const listStarts = (recurrence: Recurrence, after: string): string =>
  recurrence
    .listStarts(Date.parse(after), 3)
    .map((ms) => new Date(ms).toISOString().slice(5, 16))
    .join(' ');

describe('Recurrence', () => {
  it.each([
    ['the second Tuesday', '0 2 * * tue#2', 'UTC', '2027-01-01', '01-12T02:00 02-09T02:00 03-09T02:00'],
    ['the last Sunday', '0 4 * * 0L', 'Asia/Kathmandu', '2027-01-01', '01-30T22:15 02-27T22:15 03-27T22:15'],
    ['a skipped time', '30 2 * * *', 'Europe/Berlin', '2027-03-27', '03-27T01:30 03-28T01:00 03-29T00:30'],
    [
      'a skipped time of many',
      '30 */2 * * *',
      'Europe/Berlin',
      '2027-03-27T23:00Z',
      '03-27T23:30 03-28T01:00 03-28T02:30',
    ],
    ['a repeated time', '30 2 * * *', 'Europe/Berlin', '2027-10-30', '10-30T00:30 10-31T00:30 11-01T01:30'],
    ['a repeated time of many', '30 * * * *', 'Europe/Berlin', '2027-10-31', '10-31T00:30 10-31T02:30 10-31T03:30'],
  ])('finds %s', (_, cron, location, after, expected) => {
    expect(listStarts(parse(cron, location), after)).toBe(expected);
  });

  it('lists past times, latest first', () => {
    const starts = parse('0 2 * * tue').listPastStarts(Date.parse('2027-01-13'), 2);
    expect(starts).toEqual(['2027-01-12T02:00Z', '2027-01-05T02:00Z'].map(Date.parse));
  });

  it('includes an occurrence that begins exactly at the end of the series', () => {
    const recurrence = parse('0 2 * * *', 'UTC', { tocsin_repeat_until: '2027-01-02T02:00:00Z' });
    expect(listStarts(recurrence, '2027-01-01')).toBe('01-01T02:00 01-02T02:00');
  });

  it.each([
    ['0 * * * *', 'UTC', HOUR_MS - 1, true],
    ['0 * * * *', 'UTC', HOUR_MS, false],
    ['0 2 * * mon,tue', 'UTC', 25 * HOUR_MS, false],
    ['0 12 * * *', 'Europe/Berlin', 23 * HOUR_MS, false],
  ])('decides for "%s" in %s and %d ms that the length fits: %s', (cron, location, lengthMs, fits) => {
    expect(parse(cron, location).checkLength(lengthMs, Date.parse('2027-03-01')) === null).toBe(fits);
  });
});

describe('parseRecurrence', () => {
  it.each([
    ...['', 'often', '@daily', '*/5 * * * * *', 'H 2 * * *', '60 2 * * *', '0 0 30 2 *', '2027-01-01T00:00:00'].map(
      (value) => ['tocsin_repeat', value],
    ),
    ['tocsin_repeat', `${'1,'.repeat(300)}1 * * * *`],
    ...['Berlin', 'Local', '+01:00', ''].map((value) => ['tocsin_repeat_location', value]),
    ['tocsin_repeat_until', '2027-01-01'],
  ])('rejects %s="%s" with an example', (annotation = '', value = '') => {
    const parsed = parseRecurrence({ tocsin_repeat: '0 2 * * *', [annotation]: value });
    expect(parsed).toEqual({ ok: false, annotation, error: expect.stringContaining('such as') });
  });
});

describe('findCronWarning', () => {
  it.each([
    ['0 2 8-14 * tue', true],
    ['0 2 8-14 * *', false],
    ['0 2 * * tue#2', false],
  ])('warns about "%s": %s', (cron, warns) => expect(findCronWarning(cron) !== null).toBe(warns));
});
