import { afterEach, describe, expect, it, vi } from 'vitest';
import { formatInZone } from './date-format';

/** `europe/berlin` with different upper and lower case. 4096 variants, some of them twice because of the slash. */
function spelling(number: number): string {
  return [...'europe/berlin'].map((char, at) => ((number >> at) & 1 ? char.toUpperCase() : char)).join('');
}

describe('formatInZone', () => {
  afterEach(() => vi.restoreAllMocks());

  it.each([
    ['YYYY-MM-DD HH:mm:ss ZZ', 'UTC', '2026-07-01 12:00:00 UTC'],
    ['ddd HH:mm Z', 'UTC', 'Wed 12:00 +00:00'],
    ['DD.MM.YYYY HH:mm ZZ', 'Europe/Berlin', '01.07.2026 14:00 +02:00'],
    ['HH:mm Z', 'europe/BERLIN', '14:00 +02:00'],
    ['at HH', 'US/Pacific', 'at 05'],
    ['D.M.YY, H:mm [Uhr]', 'Europe/Berlin', '1.7.26, 14:00 Uhr'],
    ['dddd, MMMM D, h:mmA', 'US/Pacific', 'Wednesday, July 1, 5:00AM'],
    ['yyyy-MM-ddTHH:mm:ssZ', 'Europe/Berlin', '2026-07-01T14:00:00+02:00'],
    ['DD MMM YYYY HH:mm z', 'Europe/Berlin', '01 Jul 2026 14:00 CEST'],
    ['YYYYMMDD um HHmm', 'UTC', '20260701 um 1200'],
    ['X x SSS', 'UTC', '1782907200 1782907200000 000'],
    ['2006-01-02 15:04:05 MST', 'Europe/Berlin', '2026-07-01 14:00:00 CEST'],
    ['Mon, 02 Jan', 'UTC', 'Wed, 01 Jul'],
    ["yyyy-MM-dd'T'HH:mm:ssXXX", 'UTC', '2026-07-01T12:00:00Z'],
    ['EEE, d MMM, HH:mm (UTC+2)', '+02:00', 'Wed, 1 Jul, 14:00 (UTC+2)'],
    ['dddd, MMMM Do', 'UTC', 'Wednesday, July 1st'],
    ['L LT', 'UTC', '07/01/2026 12:00 PM'],
    ['lll', 'UTC-3:30', 'Jul 1, 2026 8:30 AM'],
    ['RFC3339', 'Europe/Berlin', '2026-07-01T14:00:00+02:00'],
    ['ISO 8601', 'UTC', '2026-07-01T12:00:00Z'],
    ['02.01. 15h04', 'UTC', '01.07. 12h00'],
    ['Monday', 'UTC', 'Wednesday'],
    ['%-d.%-m. %k:%M', 'US/Pacific', '1.7. 5:00'],
    ['%D %r, day %j', 'UTC', '07/01/26 12:00:00 PM, day 182'],
    ['%s', 'UTC', '1782907200'],
    ['%d/%m/%Y %H:%M %z 100%%', 'Europe/Berlin', '01/07/2026 14:00 +0200 100%'],
  ])('formats %s in %s as %s', (format, zone, text) => {
    expect(formatInZone(Date.UTC(2026, 6, 1, 12), format, zone)).toBe(text);
  });

  it('caches a limited number of zones', () => {
    const { DateTimeFormat } = Intl;
    const created = vi.spyOn(Intl, 'DateTimeFormat').mockImplementation(function (locales, options) {
      return new DateTimeFormat(locales, options);
    });
    const format = (number: number): string => formatInZone(0, 'HH:mm', spelling(number));
    format(0);
    created.mockClear();
    format(0);
    expect(created).not.toHaveBeenCalled();
    for (let number = 0; number <= 2_100; number++) format(number);
    created.mockClear();
    format(0);
    expect(created).toHaveBeenCalled();
  });
});
