import { type Sliced, sortInSlices } from '@tocsin/common/time/slices';
import { compareBytes } from '@tocsin/go/text/strings';
import { compareSeriesLabels, isValidLabelName } from '@tocsin/labels/label-set';
import { compileRelabelRegex } from '@tocsin/labels/relabel/relabel-regex';
import type { Expression, LabelMatcher } from '@tocsin/promql/ast';
import { runInBatches } from '../budget';
import { compareNumbers } from '../numbers/arithmetic';
import { EvaluationError } from '../query-result';
import { compileSeriesMatcher } from '../series-source';
import { METADATA, NO_SERIES_LABELS, SeriesLabels } from '../vectors/series-labels';
import { pickRows, StepVector } from '../vectors/step-vector';
import { mergeDuplicates } from '../vectors/vector-builder';

/**
 * `label_replace(vector, target, replacement, source, regex)`: where the regex matches the whole value of the source
 * label, sets the target label to the replacement, in which `$1` and `${name}` stand for groups. Throws an
 * `EvaluationError` if the regex or the target's name is invalid, or if two resulting series collide.
 */
export function* replaceLabel(
  vector: StepVector,
  [target = '', replacement = '', source = '', pattern = '']: readonly string[],
): Sliced<StepVector> {
  const compiled = compileRelabelRegex(pattern);
  if (!compiled.ok) throw new EvaluationError(`invalid regular expression in label_replace(): ${pattern}`);
  checkLabelName(target, 'label_replace', 'destination');
  const { regex } = compiled;
  const templates = [regex.template(replacement)];
  yield* vector.list.change((labels) => {
    const [value] = regex.expand(labels.get(source), templates) ?? [];
    return value === undefined ? labels : labels.with(target, value);
  });
  return yield* mergeDuplicates(vector);
}

/**
 * `label_join(vector, target, separator, sources…)`: sets the target label to the joined values of the source labels.
 */
export function* joinLabels(
  vector: StepVector,
  [target = '', separator = '', ...sources]: readonly string[],
): Sliced<StepVector> {
  for (const source of sources) checkLabelName(source, 'label_join', 'source');
  checkLabelName(target, 'label_join', 'destination');
  yield* vector.list.change((labels) => {
    return labels.with(target, sources.map((source) => labels.get(source)).join(separator));
  });
  return yield* mergeDuplicates(vector);
}

function checkLabelName(name: string, where: string, role: 'source' | 'destination'): void {
  if (!isValidLabelName(name, 'utf8')) throw new EvaluationError(`invalid ${role} label name in ${where}(): ${name}`);
}

/**
 * Implements `absent` and `absent_over_time`: returns 1 at each time step at which `vector` has no values. `argument`
 * is the expression that produced `vector`; the result takes its labels from that expression's matchers.
 */
export function* absent(vector: StepVector, argument: Expression): Sliced<StepVector> {
  const { budget, steps } = vector;
  const used = yield* vector.usedSteps();
  const result = new StepVector(budget, steps, 1);
  result.add(labelsOfAbsent(argument));
  yield* runInBatches(budget, steps, (from, to) => {
    for (let step = from; step < to; step++) if (used[step] === 0) result.set(0, step, 1);
  });
  return result;
}

/**
 * Returns the labels for the result of `absent`: those that the selector matches with `=`. Leaves out the metric name
 * and labels that have several matchers.
 */
function labelsOfAbsent(argument: Expression): SeriesLabels {
  const matchers = getMatchers(argument).filter(({ name }) => !METADATA.includes(name));
  // The result depends on matcher order, so copy Prometheus, whose storage moves purely negative matchers to the end.
  matchers.sort((a, b) => Number(isExclusion(a)) - Number(isExclusion(b)));
  const seen = new Set<string>();
  const labels = new Map<string, string>();
  for (const { name, operator, value } of matchers) {
    if (operator === '=' && !seen.has(name)) labels.set(name, value);
    else labels.delete(name);
    // As in Prometheus, only an earlier `=` makes a matcher a duplicate, so `{a=~"x", a="y"}` keeps `a="y"`.
    if (operator === '=') seen.add(name);
  }
  if (labels.size === 0) return NO_SERIES_LABELS;
  return SeriesLabels.of(Object.fromEntries([...labels].filter(([, value]) => value !== '')));
}

/** Returns whether a negative matcher accepts series that lack its label. */
function isExclusion(matcher: LabelMatcher): boolean {
  return matcher.operator.startsWith('!') && compileSeriesMatcher(matcher)('');
}

function getMatchers(argument: Expression): readonly LabelMatcher[] {
  if (argument.kind === 'vectorSelector') return argument.matchers;
  return argument.kind === 'matrixSelector' ? argument.selector.matchers : [];
}

/** `sort`, `sort_desc`: orders the series of an instant query by value. NaN is last in both. */
export function* sortByValue(vector: StepVector, direction: 'ascending' | 'descending'): Sliced<StepVector> {
  const sign = direction === 'ascending' ? 1 : -1;
  const rows: number[] = [];
  yield* vector.forEach((row) => rows.push(row));
  const compare = (a: number, b: number): number => compareNumbers(vector.get(a, 0), vector.get(b, 0), sign);
  return yield* pickRows(vector, yield* sortInSlices(rows, compare));
}

/**
 * `sort_by_label`, `sort_by_label_desc`: orders the series of an instant query by the values of these labels, then by
 * all labels. Numbers in values are ordered by size: `node2` is before `node10`.
 */
export function* sortByLabelValues(
  vector: StepVector,
  names: readonly string[],
  direction: 'ascending' | 'descending',
): Sliced<StepVector> {
  const sign = direction === 'ascending' ? 1 : -1;
  const compare = (a: SeriesLabels, b: SeriesLabels): number => {
    for (const name of names) {
      const order = compareNaturally(a.get(name), b.get(name));
      if (order !== 0) return order;
    }
    return compareSeriesLabels(a.toLabels(), b.toLabels());
  };
  const series = yield* vector.list.toArray();
  const rows = yield* sortInSlices([...series.keys()], (a, b) => sign * compare(series[a]!, series[b]!));
  return yield* pickRows(vector, rows);
}

const parts = /\d+|\D+/g;

function compareNaturally(a: string, b: string): number {
  const partsOfA = a.match(parts) ?? [];
  const partsOfB = b.match(parts) ?? [];
  for (const [at, part] of partsOfA.entries()) {
    const other = partsOfB[at];
    if (other === undefined) return 1;
    // Non-numeric parts give NaN, which is falsy, so they are compared as text.
    const order = Number(part) - Number(other) || compareBytes(part, other);
    if (order !== 0) return order;
  }
  return partsOfA.length - partsOfB.length;
}
