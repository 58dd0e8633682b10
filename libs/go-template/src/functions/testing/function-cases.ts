// The input data for the template function tests. The expected outputs were produced by running Alertmanager's and
// Prometheus's own Go packages on the same data.
import { instantFromMs, ZERO_TIME } from '@tocsin/go/time/instant';
import { ANY_MAP, ANYS, INT64, STRING_MAP, STRINGS } from '../../basic-types';
import { TemplateSet } from '../../template-set';
import { GoList, RecordMap, Scalar, type Value } from '../../value';
import type { Functions } from '../common-functions';
import { durationValue } from '../duration-type';
import { timeValue } from '../time-type';

const data: Readonly<Record<string, Value>> = {
  T: timeValue(instantFromMs(1_435_065_584_128)),
  Z: timeValue(ZERO_TIME),
  D: durationValue(90_000_000_000n),
  I: 5n,
  I64: new Scalar(INT64, 7n),
  F: 1_234_567.891,
  S: "it's <b>É</b> & co",
  L: new GoList(STRINGS, ['b', 'a', 'c']),
  A: new GoList(ANYS, [1n, 'x', null, 2.5, true]),
  KV: new RecordMap(STRING_MAP, { b: '2', a: '1' }),
  N: null,
  M: new RecordMap(ANY_MAP, { z: 1n, a: new GoList(ANYS, [1n, '<']), n: null }),
};

/** Renders a template with the test data. Returns its output, or `error: ` followed by the error message. */
export function render(functions: Functions, text: string, name = ''): string {
  const compiled = new TemplateSet({ functions, missingKey: 'zero' }).compile(text, name);
  if (!compiled.ok) return `error: ${compiled.error.message}`;
  const executed = compiled.template.execute(new RecordMap(ANY_MAP, data));
  return executed.ok ? executed.text : `error: ${executed.error.message}`;
}
