import type { Sliced } from '@tocsin/common/time/slices';
import { isValidLabelName } from '@tocsin/labels/label-set';
import { compileRelabelRegex } from '@tocsin/labels/relabel/relabel-regex';
import { EvaluationError } from '../evaluation-error';
import type { StepVector } from '../vectors/step-vector';
import { mergeDuplicates } from '../vectors/vector-builder';

/** `label_replace(vector, target, replacement, source, regex)`: where the regex matches the whole value of the source
 *  label, sets the target label to the replacement, in which `$1` and `${name}` stand for groups. */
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

/** `label_join(vector, target, separator, sources…)`: sets the target label to the joined values of the source
 *  labels. */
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
