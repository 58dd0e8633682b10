import { describe, expect, it } from 'vitest';
import { selectFacets, indexLabels } from './facets';
import { suggest } from './suggest';

const alerts = ['critical', 'critical', 'warning'].map((severity, at) => ({
  fingerprint: String(at),
  labels: { alertname: 'DiskFull', severity, pod: `pod-${at}` },
  annotations: {},
  startsAt: 0,
  groups: [],
}));
const index = indexLabels(alerts, new Map());
const texts = (typed: string, history: string[] = []): string[] =>
  suggest(typed, index, history).map(({ text }) => text);

describe('suggest', () => {
  it.each([
    ['sev', ['severity=']],
    ['severity=', ['severity="critical"', 'severity="warning"']],
    ['severity!="cri', ['severity!="critical"']],
    ['pod-2', ['pod="pod-2"']],
    ['zzz', []],
  ])('completes "%s"', (typed, suggestions) => expect(texts(typed)).toEqual(suggestions));

  it('suggests the latest filter before anything is typed', () => {
    expect(texts('', ['severity="info"'])[0]).toBe('severity="info"');
    expect(texts('', [])).toContain('@state=');
  });

  it('suggests the most frequent values first, and only some of many', () => {
    const counts = Array.from({ length: 30_000 }, (_, n) => [`pod-${n}`, 1 + ((n * 7_919) % 30_000)] as const);
    const many = suggest('pod', new Map([['x', new Map(counts)]]), []).filter(({ count }) => count !== null);
    expect(many.map(({ count }) => count)).toEqual([30_000, 29_999, 29_998, 29_997, 29_996]);
  });
});

describe('selectFacets', () => {
  it('leaves out labels that are different for each alert', () => {
    expect(selectFacets(index, alerts.length, 9).map(({ name, values }) => [name, values])).toEqual([
      ['@state', [['active', 3]]],
      [
        'severity',
        [
          ['critical', 2],
          ['warning', 1],
        ],
      ],
      ['alertname', [['DiskFull', 3]]],
    ]);
  });
});
