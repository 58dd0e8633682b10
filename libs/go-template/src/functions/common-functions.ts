import { parseFloat64 } from '@tocsin/go/number/parse-number';
import { toLower, toUpper } from '@tocsin/go/text/letter-case';
import { matchString, replaceAllString } from '@tocsin/go/text/regex';
import { convertDuration, SECOND } from '@tocsin/go/time/duration';
import { ANY, BOOL, goFunc, HTML, INT64, signature, STRING, getGoType } from '../basic-types';
import type { Budget } from '../budget';
import { FunctionFailure, type GoFunc, Scalar, getString, type Value } from '../value';
import { DURATION, getNanoseconds } from './duration-type';
import { humanizeDuration } from './humanize';

/** Functions by the name used in templates. */
export type Functions = Readonly<Record<string, GoFunc>>;

const oneText = signature([STRING], STRING);
const numberToText = signature([ANY], STRING);

/** Wraps a string-to-string function that cannot fail as a template function. */
export function textFunction(of: (text: string) => string): GoFunc {
  return goFunc(oneText, ([text], budget) => chargeLength(of(getString(text)), budget));
}

/** Wraps a number formatter as a template function whose argument is converted with `convertToFloat`. */
export function numberFunction(of: (value: number) => string | FunctionFailure): GoFunc {
  return goFunc(numberToText, ([value = null]) => {
    const number = convertToFloat(value);
    return number instanceof FunctionFailure ? number : of(number);
  });
}

/** Checks the length of a text against the budget and returns the text. */
export function chargeLength(text: string, budget: Budget): string {
  budget.allowLength(text.length);
  return text;
}

/** The functions that Alertmanager and Prometheus have in common. */
export const COMMON_FUNCTIONS: Functions = {
  toUpper: textFunction(toUpper),
  toLower: textFunction(toLower),
  match: goFunc(signature([STRING, STRING], BOOL), matchArgs),
  reReplaceAll: goFunc(signature([STRING, STRING, STRING], STRING), replaceArgs),
  safeHtml: goFunc(signature([STRING], HTML), ([text]) => new Scalar(HTML, getString(text))),
  humanizeDuration: numberFunction(humanizeDuration),
};

function matchArgs([pattern, text]: readonly Value[], budget: Budget): boolean | FunctionFailure {
  budget.spend(getString(pattern).length + (getString(text).length >> 3));
  const result = matchString(getString(pattern), getString(text));
  return result.ok ? result.isMatch : new FunctionFailure(result.error);
}

function replaceArgs([pattern, replacement, text]: readonly Value[], budget: Budget): string | FunctionFailure {
  budget.spend(getString(pattern).length + (getString(text).length >> 3));
  const allow = (length: number): void => budget.allowLength(length);
  const result = replaceAllString(getString(pattern), getString(replacement), getString(text), allow);
  return result.ok ? result.text : new FunctionFailure(result.error);
}

/**
 * Converts floats, `int`, `int64`, durations (to seconds) and numeric texts to a number. Source: prometheus/common
 * `ConvertToFloat`.
 */
export function convertToFloat(value: Value): number | FunctionFailure {
  if (typeof value === 'number') return value;
  if (typeof value === 'bigint') return Number(value);
  if (typeof value === 'string') {
    const read = parseFloat64(value);
    return read.ok ? read.value : new FunctionFailure(read.error);
  }
  if (value instanceof Scalar) {
    if (value.type === DURATION) return convertDuration(getNanoseconds(value), SECOND);
    if (value.type === INT64) return Number(value.value);
  }
  return new FunctionFailure(`can't convert ${value === null ? '<nil>' : getGoType(value).name} to float`);
}
