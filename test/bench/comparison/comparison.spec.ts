import { describe, expect, it } from 'vitest';
import { replaceBlock } from '../figures';
import { buildBatches, setEndsAt } from '../load';
import { parseOptions } from '../options';
import { drawChart } from './chart';
import { measureInTurns } from './measure-in-turns';
import { findRecovery } from './overload-workload';
import { formatGoalsTable, formatGuideTable, formatTextTable } from './tables';
import { type Contender, type MeasuredFigure, type Workload } from './workload';

function aFigure(label: string, samples: Partial<Record<Contender, number[]>>): MeasuredFigure {
  const entries = Object.entries(samples) as [Contender, number[]][];
  return { label, unit: 's', goals: { tocsin: 0.4 }, samples: new Map(entries) };
}

const WIN = aFigure('Win', { peer: [4, 3, 5], tocsin: [1, 9, 2], redis: [6, 6, 6] });
const TIE = aFigure('Tie', { peer: [2], tocsin: [2.1], redis: [] });
const LOSS = aFigure('Loss', { peer: [1, 3], tocsin: [8, 8] });

describe('the table of the comparison', () => {
  it('shows losses first, with medians, spreads, ratios, and failed runs', () => {
    expect(formatGuideTable([WIN, TIE, LOSS]).replaceAll('&nbsp;', ' ').split('\n').slice(2)).toEqual([
      '| **Where the peer does better** |  |  |  |  |  |',
      '| Loss | 2.0 s ±50% | 8.0 s ±0% | 4.00 | – | – |',
      '| **Where the two are about even** |  |  |  |  |  |',
      '| Tie | 2.0 s | 2.1 s | 1.05 | failed | – |',
      '| **Where a single Tocsin process does better** |  |  |  |  |  |',
      '| Win | 4.0 s ±25% | 2.0 s ±200% | 0.50 | 6.0 s ±0% | 1.50 |',
    ]);
  });

  it('leaves missed goals to the table of goals', () => {
    expect(formatTextTable([WIN])).not.toContain('missed');
    expect(formatGoalsTable([WIN])).toMatch(/Win +one process +0\.50 +0\.40 +missed/);
  });
});

describe('drawChart', () => {
  it('draws a loss and a win by the same factor equally long, on opposite sides', () => {
    const chart = drawChart([LOSS, aFigure('Win', { peer: [4], tocsin: [1] })]);
    const bars = [...chart.matchAll(/<rect x="(\d+)" y="\d+" width="(\d+)"/g)].slice(-2);
    expect(bars.map(([, x, width]) => `${x}+${width}`)).toEqual(['560+140', '420+140']);
  });
});

describe('measureInTurns', () => {
  it('alternates the programs, and keeps the other runs if one fails', async () => {
    let calls = 0;
    const measure = async () => {
      if (++calls === 3) throw new Error('crashed');
      return { cpu: calls };
    };
    const measurements = new Map([
      ['peer', measure],
      ['tocsin', measure],
    ] as const);
    const workload: Workload = {
      name: 'ingest',
      defaultRuns: 3,
      figures: { cpu: { label: 'CPU', unit: 's' } },
      measurements,
    };
    const { figures, failures } = await measureInTurns([workload], null, () => undefined);
    expect(Object.fromEntries(figures[0]!.samples)).toEqual({ peer: [1, 4, 5], tocsin: [2, 6] });
    expect(failures).toEqual(['ingest, run 2, Tocsin: crashed']);
  });
});

describe('findRecovery', () => {
  it.each([
    ['finds the end of the last late evaluation', [30, 15, 10, 10], 100, 20_000],
    ['waits for two intervals on schedule', [30, 10, 15, 10], 100, null],
    ['rejects an evaluator that loses a little in each interval', [30, 11, 11, 11], 90, null],
  ])('%s', (_name, gapsSeconds, evaluationsPerInterval, expectedMs) => {
    const readings = gapsSeconds.map((gapSeconds, at) => ({
      atMs: (at + 1) * 10_000,
      evaluations: (at + 1) * evaluationsPerInterval,
      cpuSeconds: 0,
      longestGapMs: gapSeconds * 1_000,
    }));
    expect(findRecovery(readings, 100)?.atMs ?? null).toBe(expectedMs);
  });
});

describe('parseOptions', () => {
  it.each([
    ['--peer ./alertmanager --runs 5', { bench: null, alertmanager: './alertmanager', runs: 5 }],
    ['groups --peer --redis', { bench: 'groups', peer: true, alertmanager: null, redis: true }],
    ['--peer groups', { bench: 'groups', peer: true, alertmanager: null }],
    ['page', { bench: 'page', peer: false }],
  ])('reads %s', (line, expected) => {
    expect(parseOptions(line.split(' '))).toMatchObject(expected);
  });

  it('does not let a part of the comparison replace the table in the guide', () => {
    expect(() => parseOptions(['--only', 'ingest', '--write'])).toThrow('--write works only');
  });
});

describe('setEndsAt', () => {
  it('gives the bodies that a sender would build for a re-send', () => {
    const range = { count: 5, batch: 2, startsAtMs: 1_000 };
    const batches = buildBatches({ ...range, endsAtMs: 2_000 });
    setEndsAt(batches, 62_000);
    expect(batches).toEqual(buildBatches({ ...range, endsAtMs: 62_000 }));
  });
});

describe('replaceBlock', () => {
  it('replaces only the named block', () => {
    const guide = '<!-- bench:a -->1<!-- /bench --> <!-- bench:b -->2<!-- /bench --> end';
    const expected = '<!-- bench:a -->1<!-- /bench --> <!-- bench:b -->\n\n3\n\n<!-- /bench --> end';
    expect(replaceBlock(guide, 'b', '3')).toBe(expected);
  });
});
