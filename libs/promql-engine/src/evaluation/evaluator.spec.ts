import { describe, expect, it } from 'vitest';
import { startInstant, startRange } from '../evaluate-query';
import { MemorySeries } from '../memory-series';
import { DEFAULT_QUERY_OPTIONS } from '../query-options';
import { parseTestQuery } from '../testing/evaluate-text';
import { stepsBetween } from '../vectors/steps';
import { Evaluator } from './evaluator';

const source = new MemorySeries();
for (let at = 0; at < 600; at++) {
  for (const name of ['x', 'y']) {
    const labels = { __name__: name, at: `${at}`, group: `${at % 10}`, le: `${at % 10}`, instance: `${at}`, job: 'j' };
    source.getOrCreateSamples(labels).append(0, at);
  }
  source.getOrCreateSamples({ __name__: 'target_info', instance: `${at}`, job: 'j', version: '1' }).append(0, 1);
}

const times = { startMs: 0, endMs: 40_000, stepMs: 1_000 };

function countPauses(work: Generator<void, unknown, void>): number {
  let count = 0;
  while (work.next().done !== true) count++;
  return count;
}

/** Without those that turn the vector into a result. */
function pausesOf(text: string, { startMs, endMs, stepMs } = times): number {
  const evaluator = new Evaluator(source, { startMs, endMs, stepMs }, DEFAULT_QUERY_OPTIONS);
  return countPauses(evaluator.vector(parseTestQuery(text).expression, stepsBetween(startMs, endMs, stepMs)));
}

describe('an evaluation', () => {
  it.each([
    ['-x', ['x']],
    ['x > 5', ['x']],
    ['x + x', ['x', 'x']],
    ['x * on (instance) group_left (version) target_info', ['x', 'target_info']],
    ['x and y', ['x', 'y']],
    ['x unless y', ['x', 'y']],
    ['x or y', ['x', 'y']],
    ['sum(x)', ['x']],
    ['sum by (at) (x)', ['x']],
    ['sum without (at) (x)', ['x']],
    ['quantile(0.5, x)', ['x']],
    ['count_values("value", x)', ['x']],
    ['topk(3, x)', ['x']],
    ['topk by (at) (3, x)', ['x']],
    ['abs(x)', ['x']],
    ['absent(x)', ['x']],
    ['histogram_quantile(0.5, x)', ['x']],
    ['info(x)', ['x', 'target_info']],
    ['label_join(x, "new", "-", "at")', ['x']],
    ['label_replace(x, "new", "$1", "at", "(.*)")', ['x']],
    ['timestamp(x + 0)', ['x + 0']],
    ['vector(scalar(x))', ['x']],
  ])('pauses while it computes %s', (text, operands) => {
    const pauses = operands.reduce((sum, operand) => sum + pausesOf(operand), 0);
    expect(pausesOf(text)).toBeGreaterThan(pauses);
  });

  it.each(['sort(x)', 'sort_by_label(x, "at")'])('pauses while it computes %s at one time', (text) => {
    expect(pausesOf(text, { startMs: 0, endMs: 0, stepMs: 1 })).toBeGreaterThan(0);
  });

  it('pauses while it copies a value to all steps', () => {
    expect(pausesOf('x @ end()')).toBeGreaterThan(0);
  });

  it('pauses while it creates the result', () => {
    expect(countPauses(startRange(parseTestQuery('x'), source, times))).toBeGreaterThan(pausesOf('x') + 1);
    expect(countPauses(startInstant(parseTestQuery('x'), source, 0))).toBeGreaterThan(0);
    expect(countPauses(startInstant(parseTestQuery('x[5m]'), source, 0))).toBeGreaterThan(0);
  });
});
