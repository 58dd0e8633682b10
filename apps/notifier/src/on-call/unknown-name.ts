import { didYouMean } from '@tocsin/common/errors/input-errors';
import { quote } from '@tocsin/go/text/quote';

const MAX_LISTED_NAMES = 20;

/**
 * Returns the error for a name that the on-call file lacks, such as `unknown person "karol", did you mean "carol"?`.
 * If no known name is similar, the error lists the known ones.
 */
export function describeUnknownName(kind: 'person' | 'schedule', name: string, known: readonly string[]): string {
  const error = `unknown ${kind} ${quote(name)}`;
  const suggestion = didYouMean(name, known);
  if (suggestion !== '') return error + suggestion;
  if (known.length === 0) return `${error}; the on-call file has none`;
  const listed = known.slice(0, MAX_LISTED_NAMES).join(', ');
  const more = known.length > MAX_LISTED_NAMES ? ', and others' : '';
  return `${error}; the on-call file has ${listed}${more}`;
}
