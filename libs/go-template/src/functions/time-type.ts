import type { GoType } from '../value';
import { BOOL, INT, INT64, listType, method, scalarType, signature, STRING, structType, UINT8 } from '../basic-types';
import { toBytes } from '@tocsin/go/text/strings';
import { monthNames, weekdayNames } from '@tocsin/go/time/civil';
import { formatTime, RFC3339_NANO, formatTimeGoString, formatTimeString } from '@tocsin/go/time/format-time';
import {
  addDate,
  addDuration,
  compareInstants,
  toEpochNs,
  withZone,
  type Instant,
  isZeroTime,
  roundInstant,
  subtractInstants,
  truncateInstant,
  toWallTime,
  type WallTime,
  ZERO_TIME,
} from '@tocsin/go/time/instant';
import { LOCAL, UTC, type Zone } from '@tocsin/go/time/zone';
import {
  FunctionFailure,
  GoList,
  GoStruct,
  type Method,
  getNumber,
  Scalar,
  type StructType,
  getString,
  type Value,
} from '../value';
import { DURATION, durationValue, getNanoseconds } from './duration-type';

const methods = new Map<string, Method<Instant>>();

/** Go's `time.Time`; holds an instant. */
export const TIME: StructType<Instant> = { ...structType<Instant>('time.Time', {}, {}, isSameTime), methods };

/** Go's `*time.Location`; holds a zone. */
const LOCATION = structType<Zone>(
  '*time.Location',
  {},
  { String: method(signature([], STRING), ({ name }) => name) },
  (left, right) => left === right,
);

const MONTH = enumeration('time.Month', (month) => monthNames[month - 1]);
const WEEKDAY = enumeration('time.Weekday', (weekday) => weekdayNames[weekday]);
const BYTES = listType(UINT8);

/** Creates a `time.Time` value. */
export function timeValue(instant: Instant): GoStruct<Instant> {
  return new GoStruct(TIME, instant);
}

/** The instant of a `time.Time`; Go's zero time for other values. */
export function getInstant(value: Value | undefined): Instant {
  return value instanceof GoStruct && value.type.methods === methods ? (value.self as Instant) : ZERO_TIME;
}

/** Go's `==`: also compares the zones. */
function isSameTime(left: Instant, right: Instant): boolean {
  return compareInstants(left, right) === 0 && left.zone === right.zone;
}

function enumeration(name: string, nameOf: (value: number) => string | undefined) {
  return scalarType(name, 'int', {
    String: method(signature([], STRING), ({ value }) => nameOf(Number(value)) ?? String(value)),
  });
}

function add(name: string, params: readonly GoType[], result: GoType, call: Method<Instant>['call']): void {
  methods.set(name, method(signature(params, result), call));
}

function addText(name: string, textOfTime: (instant: Instant) => string): void {
  add(name, [], STRING, textOfTime);
}

function addWallNumber(name: string, of: (wall: WallTime) => number): void {
  add(name, [], INT, (instant) => BigInt(of(toWallTime(instant))));
}

function addEpoch(name: string, unitNs: bigint): void {
  add(name, [], INT64, (instant) => new Scalar(INT64, BigInt.asIntN(64, floorDivided(toEpochNs(instant), unitNs))));
}

export function floorDivided(value: bigint, by: bigint): bigint {
  const rest = value % by;
  return (value - rest) / by - (rest < 0n ? 1n : 0n);
}

function addComparison(name: string, holds: (order: -1 | 0 | 1) => boolean): void {
  add(name, [TIME], BOOL, (instant, [other]) => holds(compareInstants(instant, getInstant(other))));
}

function addRounding(name: string, round: (instant: Instant, multipleNs: bigint) => Instant): void {
  add(name, [DURATION], TIME, (instant, [multiple]) => timeValue(round(instant, getNanoseconds(multiple))));
}

function addInZone(name: string, zone: Zone): void {
  add(name, [], TIME, (instant) => timeValue(withZone(instant, zone)));
}

/** Registers a `time.Time` method whose return values Go templates don't support. Calling it fails with `why`. */
function addUncallable(name: string, why: string): void {
  add(name, [], INT, () => new FunctionFailure(why));
}

addText('String', formatTimeString);
addText('GoString', formatTimeGoString);
add('Format', [STRING], STRING, (instant, [layout], budget) => {
  const text = formatTime(instant, getString(layout));
  budget.allowLength(text.length);
  return text;
});
addWallNumber('Year', ({ year }) => year);
add('Month', [], MONTH, (instant) => new Scalar(MONTH, BigInt(toWallTime(instant).month)));
addWallNumber('Day', ({ day }) => day);
addWallNumber('Hour', ({ hour }) => hour);
addWallNumber('Minute', ({ minute }) => minute);
addWallNumber('Second', ({ second }) => second);
addWallNumber('Nanosecond', ({ nanosecond }) => nanosecond);
addWallNumber('YearDay', ({ yearDay }) => yearDay);
add('Weekday', [], WEEKDAY, (instant) => new Scalar(WEEKDAY, BigInt(toWallTime(instant).weekday)));
addEpoch('Unix', 1_000_000_000n);
addEpoch('UnixMilli', 1_000_000n);
addEpoch('UnixMicro', 1_000n);
addEpoch('UnixNano', 1n);
addComparison('After', (order) => order === 1);
addComparison('Before', (order) => order === -1);
addComparison('Equal', (order) => order === 0);
add('Compare', [TIME], INT, (instant, [other]) => BigInt(compareInstants(instant, getInstant(other))));
add('IsZero', [], BOOL, isZeroTime);
add('Add', [DURATION], TIME, (instant, [ns]) => timeValue(addDuration(instant, getNanoseconds(ns))));
add('Sub', [TIME], DURATION, (instant, [other]) => durationValue(subtractInstants(instant, getInstant(other))));
add('AddDate', [INT, INT, INT], TIME, (instant, [years, months, days]) =>
  timeValue(addDate(instant, getNumber(years), getNumber(months), getNumber(days))),
);
addRounding('Round', roundInstant);
addRounding('Truncate', truncateInstant);
addInZone('UTC', UTC);
addInZone('Local', LOCAL);
add('Location', [], LOCATION, ({ zone }) => new GoStruct(LOCATION, zone));
add('In', [LOCATION], TIME, (instant, [location]) => timeValue(withZone(instant, getZone(location))));
for (const name of ['MarshalJSON', 'MarshalText']) {
  add(name, [], BYTES, (instant) => {
    const text = formatTime(instant, RFC3339_NANO);
    if (!/^\d{4}-/.test(text)) return new FunctionFailure(`Time.${name}: year outside of range [0,9999]`);
    return new GoList(BYTES, byteValues(name === 'MarshalJSON' ? `"${text}"` : text));
  });
}
addUncallable('Date', 'function Date has 3 return values; should be 1 or 2');
addUncallable('Clock', 'function Clock has 3 return values; should be 1 or 2');
addUncallable('Zone', 'invalid function signature for Zone: second return value should be error; is int');
addUncallable('ISOWeek', 'invalid function signature for ISOWeek: second return value should be error; is int');
addUncallable(
  'ZoneBounds',
  'invalid function signature for ZoneBounds: second return value should be error; is time.Time',
);

/** All 256 byte values, shared because serializing a list of alerts formats thousands of timestamps. */
const BYTE_VALUES = Array.from({ length: 256 }, (_, byte) => new Scalar(UINT8, BigInt(byte)));

function byteValues(text: string): Scalar[] {
  return Array.from(toBytes(text), (byte) => BYTE_VALUES[byte] as Scalar);
}

function getZone(value: Value | undefined): Zone {
  return value instanceof GoStruct && value.type.methods === LOCATION.methods ? (value.self as Zone) : UTC;
}
