import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { getSeverity, getTopSeverityRank, isMinorSeverity, isUrgentSeverity, VALUES_BY_SEVERITY } from './severity';

describe('severity', () => {
  it.each([
    [{ severity: 'Page' }, 'critical'],
    [{ severity: 'LOW' }, 'info'],
    [{ severity: 'constructor' }, 'warning'],
    [{}, 'warning'],
  ])('of %j is %s', (labels, expected) => expect(getSeverity(labels)).toBe(expected));

  it('of several alerts is that of the most severe one', () => {
    expect(getTopSeverityRank(['low', 'error', 'warn'].map((severity) => ({ labels: { severity } })))).toBe(1);
  });

  it('is neither urgent nor minor if it is unknown', () => {
    const values = ['P1', 'error', 'other', '', 'Warn', 'none'];
    expect(values.filter(isUrgentSeverity)).toEqual(['P1', 'error']);
    expect(values.filter(isMinorSeverity)).toEqual(['Warn', 'none']);
  });

  it('has the documented values, in the documented order', () => {
    const reference = readFileSync(new URL('../../../docs/reference/severity.md', import.meta.url), 'utf8');
    const cells = reference.match(/^\| \d \|[^|]+/gm) ?? [];
    expect(cells.map((cell) => cell.match(/(?<=`)\w+(?=`)/g))).toEqual(Object.values(VALUES_BY_SEVERITY));
  });
});
