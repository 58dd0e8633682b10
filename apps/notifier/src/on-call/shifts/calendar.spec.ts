import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { formatCalendar } from './calendar';

describe('formatCalendar', () => {
  it('escapes names, and folds lines at 75 bytes without splitting a character', () => {
    const shift = { schedule: `a,b;c\\d\r\nEND:${'ü🔥'.repeat(30)}`, person: 'bob', startMs: 0, endMs: 60_000 };
    const text = runToCompletion(formatCalendar('On call', [shift], 0));
    const lines = text.split('\r\n');
    expect(lines.filter((line) => Buffer.byteLength(line) > 75 || !line.isWellFormed())).toEqual([]);
    expect(text.replaceAll('\r\n ', '')).toContain(`for a\\,b\\;c\\\\d  END:${'ü🔥'.repeat(30)}\r\n`);
  });

  it("escapes the calendar's name, and keeps the event IDs of 0.5.0, so that subscribers see no duplicates", () => {
    const shift = { schedule: 'db', person: 'bob', startMs: 0, endMs: 60_000 };
    const lines = runToCompletion(formatCalendar('a,b\nc', [shift], 0)).split('\r\n');
    expect(lines).toContain('X-WR-CALNAME:a\\,b c');
    expect(lines).toContain('UID:4c54a95c6c8a45feabe8b696a88fca23@tocsin');
    expect(lines.filter((line) => /^(BEGIN|END|$)/.test(line))).toEqual([
      'BEGIN:VCALENDAR',
      'BEGIN:VEVENT',
      'END:VEVENT',
      'END:VCALENDAR',
      '',
    ]);
  });

  it('leaves out a shift that lasted less than a second', () => {
    expect(
      runToCompletion(formatCalendar('On call', [{ schedule: 'db', person: 'bob', startMs: 1, endMs: 9 }], 0)),
    ).not.toContain('VEVENT');
  });
});

describe('formatCalendar with many shifts', () => {
  it('can be interrupted', () => {
    const shifts = Array.from({ length: 1_000 }, () => ({ schedule: 'db', person: 'bob', startMs: 0, endMs: 60_000 }));
    expect([...formatCalendar('On call', shifts, 0)].length).toBeGreaterThan(10);
  });
});
