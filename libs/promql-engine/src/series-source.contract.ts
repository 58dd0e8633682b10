import type { Labels } from '@tocsin/labels/label-set';
import type { LabelMatcher } from '@tocsin/promql/ast';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { describe, expect, it } from 'vitest';
import { SampleColumns } from './sample-columns';
import type { SeriesSource } from './series-source';

export interface SourceSeries {
  readonly labels: Labels;
  /** In order of time. */
  readonly samples: SampleColumns;
}

const MINUTE_MS = 60_000;

/** Each has a sample a minute, from 0 to 99. */
const SERIES: readonly Labels[] = [
  { id: '1', __name__: 'up', job: 'node', instance: 'a:1' },
  { id: '2', __name__: 'up', job: 'node', instance: 'b:1' },
  { id: '3', __name__: 'up', job: 'api', instance: 'a:2', text: 'two\nlines' },
  { id: '4', __name__: 'requests', job: 'api', code: '500', empty: '' },
  { id: '5', __name__: 'requests', job: 'api', code: '503' },
  { id: '6', __name__: 'ns:requests', 'job.name': 'api' },
];

/**
 * Tests that every implementation of `SeriesSource` must pass. `create` returns a source with these series, whose times
 * are between 0 and 100 minutes.
 */
export function seriesSourceContract(name: string, create: (series: readonly SourceSeries[]) => SeriesSource): void {
  describe(`${name} implements SeriesSource`, () => {
    const samples = new SampleColumns();
    for (let minute = 0; minute < 100; minute++) samples.append(minute * MINUTE_MS, minute / 10);
    const source = create(SERIES.map((labels) => ({ labels, samples })));
    const select = (selector: string): ArrayLike<number> => source.select(getMatchers(selector), 0, 99 * MINUTE_MS);
    const first = select('up{instance="a:1"}')[0]!;

    it.each([
      ['the name', 'up', '123'],
      ['a value', '{instance="a:1"}', '1'],
      ['several values', 'up{job="node",instance="b:1"}', '2'],
      ['a value that no series has', 'up{job="db"}', ''],
      ['a name that no series has', '{nothing="x"}', ''],
      ['a label without the value', 'up{job!="node"}', '3'],
      ['a label without a value that no series has', 'up{job!="db"}', '123'],
      ['a missing label', '{job="api",instance=""}', '45'],
      ['a label whose value is empty', 'requests{empty=""}', '45'],
      ['a missing label, negated', '{job="api",instance!=""}', '3'],
      ['any value', '{instance!=""}', '123'],
      ['a name that no series has, missing', 'up{nothing=""}', '123'],
      ['alternatives', '{code=~"500|503|504"}', '45'],
      ['alternatives, one of them empty', 'requests{code=~"|500"}', '4'],
      ['alternatives, one of them empty, for a missing label', '{job=~".+",code=~"|500"}', '1234'],
      ['a prefix', '{__name__=~"re.+"}', '45'],
      ['a regex as a whole', '{__name__=~"request"}', ''],
      ['a regex with classes', 'up{instance=~"[ab]:1"}', '12'],
      ['a dot that is a line break', '{text=~"two.lines"}', '3'],
      ['a regex that matches everything', 'up{text=~".*"}', '123'],
      ['a regex that matches any value', 'up{text=~".+"}', '3'],
      ['a negated regex', 'up{instance!~"a.*"}', '2'],
      ['a negated regex, for a missing label', '{job="api",instance!~"a.*"}', '45'],
      ['negated alternatives', '{job=~".+",code!~"500|503"}', '123'],
      ['several matchers of one label', '{instance=~"a.*",instance!="a:1"}', '3'],
      ['a contradiction', '{instance="a:1",instance="b:1"}', ''],
      ['a quoted name', '{"job.name"="api"}', '6'],
    ])('selects by %s: %s', (_, selector, ids) => {
      const found = Array.from(select(selector), (series) => source.label(series, 'id'));
      expect(found.sort().join('')).toBe(ids);
    });

    it('has labels', () => {
      expect(source.labels(first)).toEqual(SERIES[0]);
      expect(source.labels(select('requests{code="500"}')[0]!)).toEqual({
        id: '4',
        __name__: 'requests',
        job: 'api',
        code: '500',
      });
      expect([source.label(first, 'job'), source.label(first, 'code'), source.label(first, 'nothing')]).toEqual([
        'node',
        '',
        '',
      ]);
    });

    it.each([
      ['both ends of the range', 3 * MINUTE_MS, 5 * MINUTE_MS, [0.3, 0.4, 0.5]],
      ['nothing between samples', 3 * MINUTE_MS + 1, 4 * MINUTE_MS - 1, []],
      ['nothing before the first sample', -5, -1, []],
      ['nothing after the last sample', 100 * MINUTE_MS, 200 * MINUTE_MS, []],
      ['the last samples', 98 * MINUTE_MS, Infinity, [9.8, 9.9]],
    ])('reads %s', (_, fromMs, toMs, values) => {
      const into = new SampleColumns(1);
      into.append(-7, -7);
      source.read(first, fromMs, toMs, into);
      expect([...into.values.subarray(0, into.length)]).toEqual([-7, ...values]);
      expect([...into.timesMs.subarray(1, into.length)]).toEqual(
        values.map((value) => Math.round(value * 10) * MINUTE_MS),
      );
    });

    it('keeps the bits of values', () => {
      const special = new SampleColumns();
      for (const [at, value] of [0.1 + 0.2, -0, NaN, Infinity, -Infinity, 5e-324, 2 ** 60].entries())
        special.append(at, value);
      special.appendStale(7);
      special.append(8, 1);
      const into = new SampleColumns();
      const one = create([{ labels: { __name__: 'special' }, samples: special }]);
      one.read(one.select(getMatchers('special'), 0, 9)[0]!, 0, 9, into);
      expect(into.length).toBe(9);
      expect(into.halves.subarray(0, 18)).toEqual(special.halves.subarray(0, 18));
      expect(into.isStale(7)).toBe(true);
    });
  });
}

function getMatchers(selector: string): readonly LabelMatcher[] {
  const parsed = parseExpression(selector);
  if (!parsed.ok || parsed.expression.kind !== 'vectorSelector') throw new Error(`${selector} is no selector`);
  return parsed.expression.matchers;
}
