import { fixedZone, LOCAL } from '@tocsin/go/time/zone';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { text } from './flag';
import { parseFlags } from './parse-flags';
import { readTimeFlag, type TimeOrigin } from './time-flags';

/** Reads a time at 12:00:20 UTC. With `hasZone`, the flag's time zone is two hours east of UTC. */
function read(typed: string, side: TimeOrigin['side'], hasZone = true): number | null {
  const parsed = parseFlags([text('at', 'TIME', '')], [`--at=${typed}`], {});
  if (!parsed.ok) throw new Error(parsed.error);
  const origin = { ms: Date.parse('2027-02-01T12:00:20Z'), side, ...(hasZone && { zone: fixedZone('EET', 7200) }) };
  return readTimeFlag(parsed.flags, 'at', origin);
}

describe('readTimeFlag', () => {
  it.each([
    ['2027-03-01 18:00', 'before', '2027-03-01T16:00:00Z'],
    ['2h', 'before', '2027-02-01T10:00:20Z'],
    ['2h', 'after', '2027-02-01T14:00:20Z'],
    ['3:00', 'before', '2027-02-01T01:00:00Z'],
    ['03:00', 'after', '2027-02-02T01:00:00Z'],
    ['18:00:30', 'before', '2027-01-31T16:00:30Z'],
    ['18:00', 'after', '2027-02-01T16:00:00Z'],
    ['14:00', 'after', '2027-02-01T12:00:00Z'],
  ] as const)('reads %s, looking %s now, as %s', (typed, side, expected) => {
    expect(read(typed, side)).toBe(Date.parse(expected));
  });

  it.each([
    ['2027-03-01 18:00', '2027-03-01T09:00:00Z'],
    ['18:00', '2027-02-01T09:00:00Z'],
  ])("reads %s in the user's time zone by default", (typed, expected) => {
    const local = vi.spyOn(LOCAL, 'at').mockReturnValue({ offsetSec: 9 * 3600, abbreviation: 'JST' });
    onTestFinished(() => local.mockRestore());
    expect(read(typed, 'before', false)).toBe(Date.parse(expected));
  });

  it.each(['25:00', 'tomorrow'])('rejects %s', (typed) => {
    expect(() => read(typed, 'after')).toThrow("--at: expected a time such as '2026-01-31 12:00'");
  });
});
