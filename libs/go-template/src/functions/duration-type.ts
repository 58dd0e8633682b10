import { FLOAT64, INT64, method, signature, STRING } from '../basic-types';
import {
  absDuration,
  formatDuration,
  HOUR,
  convertDuration,
  MICROSECOND,
  MILLISECOND,
  MINUTE,
  roundDuration,
  SECOND,
  truncateDuration,
} from '@tocsin/go/time/duration';
import { Scalar, unwrapScalar, type Method, type ScalarType, type Value } from '../value';

const methods = new Map<string, Method<Scalar>>();

/** Go's `time.Duration`, in ns. */
export const DURATION: ScalarType = { kind: 'int64', name: 'time.Duration', isNamed: true, methods };

/** Creates a `time.Duration` value. */
export function durationValue(ns: bigint): Scalar {
  return new Scalar(DURATION, ns);
}

/** The ns of a duration or another integer; 0 for other values. */
export function getNanoseconds(value: Value | undefined): bigint {
  const plain = unwrapScalar(value);
  return typeof plain === 'bigint' ? plain : 0n;
}

function add(name: string, of: Parameters<typeof method<Scalar>>[0], call: (ns: bigint, arg: bigint) => Value): void {
  methods.set(
    name,
    method(of, (self: Scalar, [arg]) => call(getNanoseconds(self), getNanoseconds(arg))),
  );
}

const toText = signature([], STRING);
const toFloat = signature([], FLOAT64);
const toWhole = signature([], INT64);
const byMultiple = signature([DURATION], DURATION);

add('String', toText, formatDuration);
add('Hours', toFloat, (ns) => convertDuration(ns, HOUR));
add('Minutes', toFloat, (ns) => convertDuration(ns, MINUTE));
add('Seconds', toFloat, (ns) => convertDuration(ns, SECOND));
add('Milliseconds', toWhole, (ns) => new Scalar(INT64, ns / MILLISECOND));
add('Microseconds', toWhole, (ns) => new Scalar(INT64, ns / MICROSECOND));
add('Nanoseconds', toWhole, (ns) => new Scalar(INT64, ns));
add('Abs', signature([], DURATION), (ns) => durationValue(absDuration(ns)));
add('Round', byMultiple, (ns, multiple) => durationValue(roundDuration(ns, multiple)));
add('Truncate', byMultiple, (ns, multiple) => durationValue(truncateDuration(ns, multiple)));
