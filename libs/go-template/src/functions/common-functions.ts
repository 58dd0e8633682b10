import { parseFloat64 } from '@tocsin/go/number/parse-number';
import { toLower, toUpper } from '@tocsin/go/text/letter-case';
import { matchString, replaceAllString } from '@tocsin/go/text/regex';
import { inUnits, SECOND } from '@tocsin/go/time/duration';
import { ANY, BOOL, goFunc, HTML, INT64, signature, STRING, typeOf } from '../basic-types';
import type { Budget } from '../budget';
import { Failure, type GoFunc, Scalar, textOf, type Value } from '../value';
import { DURATION, nsOf } from './duration-type';
import { humanizeDuration } from './humanize';

/** Functions by the name used in templates. */
export type Functions = Readonly<Record<string, GoFunc>>;

const oneText = signature([STRING], STRING);
const numberToText = signature([ANY], STRING);

/** Wraps a string-to-string function that cannot fail as a template function. */
export function textFunction(of: (text: string) => string): GoFunc {
  return goFunc(oneText, ([text], budget) => allowed(of(textOf(text)), budget));
}

/** Wraps a number formatter as a template function whose argument is converted with `convertToFloat`. */
export function numberFunction(of: (value: number) => string | Failure): GoFunc {
  return goFunc(numberToText, ([value = null]) => {
    const number = convertToFloat(value);
    return number instanceof Failure ? number : of(number);
  });
}

/** Checks the length of a text against the budget and returns the text. */
export function allowed(text: string, budget: Budget): string {
  budget.allowLength(text.length);
  return text;
}

/** The functions that Alertmanager and Prometheus have in common. */
export const COMMON_FUNCTIONS: Functions = {
  toUpper: textFunction(toUpper),
  toLower: textFunction(toLower),
  match: goFunc(signature([STRING, STRING], BOOL), matchArgs),
  reReplaceAll: goFunc(signature([STRING, STRING, STRING], STRING), replaceArgs),
  safeHtml: goFunc(signature([STRING], HTML), ([text]) => new Scalar(HTML, textOf(text))),
  humanizeDuration: numberFunction(humanizeDuration),
};

function matchArgs([pattern, text]: readonly Value[], budget: Budget): boolean | Failure {
  budget.spend(textOf(pattern).length + (textOf(text).length >> 3));
  const result = matchString(textOf(pattern), textOf(text));
  return result.ok ? result.isMatch : new Failure(result.error);
}

function replaceArgs([pattern, replacement, text]: readonly Value[], budget: Budget): string | Failure {
  budget.spend(textOf(pattern).length + (textOf(text).length >> 3));
  const allow = (length: number): void => budget.allowLength(length);
  const result = replaceAllString(textOf(pattern), textOf(replacement), textOf(text), allow);
  return result.ok ? result.text : new Failure(result.error);
}

/** Converts floats, `int`, `int64`, durations (to seconds) and numeric texts to a number. Source:
 *  prometheus/common `ConvertToFloat`. */
export function convertToFloat(value: Value): number | Failure {
  if (typeof value === 'number') return value;
  if (typeof value === 'bigint') return Number(value);
  if (typeof value === 'string') {
    const read = parseFloat64(value);
    return read.ok ? read.value : new Failure(read.error);
  }
  if (value instanceof Scalar) {
    if (value.type === DURATION) return inUnits(nsOf(value), SECOND);
    if (value.type === INT64) return Number(value.value);
  }
  return new Failure(`can't convert ${value === null ? '<nil>' : typeOf(value).name} to float`);
}
