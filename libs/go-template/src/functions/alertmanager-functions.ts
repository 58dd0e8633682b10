import { sumBy } from '@tocsin/common/collections';
import { decodeBase64Url, encodeBase64Url } from '@tocsin/go/encoding/base64-url';
import { queryUnescape, type DecodedText } from '@tocsin/go/net/url';
import { titleWords, trimSpace } from '@tocsin/go/text/letter-case';
import { parseDuration } from '@tocsin/go/time/duration';
import { formatTime } from '@tocsin/go/time/format-time';
import { addDuration, toEpochNs, type Instant, withZone, subtractInstants, ZERO_TIME } from '@tocsin/go/time/instant';
import { parseTime } from '@tocsin/go/time/parse-time';
import { loadZone } from '@tocsin/go/time/zone';
import { ANY, ANY_MAP, ANYS, goFunc, INT64, signature, STRING, STRINGS, getGoType, URL } from '../basic-types';
import type { Budget } from '../budget';
import { marshalJson } from '../fmt/marshal-json';
import { sprint } from '../fmt/sprintf';
import { EntryMap, FunctionFailure, GoList, getItems, Scalar, getString, type Value } from '../value';
import { chargeLength, COMMON_FUNCTIONS, type Functions, textFunction } from './common-functions';
import { DURATION, durationValue } from './duration-type';
import { floorDivided, getInstant, TIME, timeValue } from './time-type';

/** Values that Alertmanager's functions need from the caller. */
interface AlertmanagerInputs {
  /** The current time in the local time zone. */
  now(): Instant;
  /** The value of a route label, '' if it is missing. */
  routeLabel(name: string): string | FunctionFailure;
}

const variadic = { isVariadic: true };

/** Creates the functions of Alertmanager's templates. Source: Alertmanager's `template.DefaultFuncs`. */
export function createAlertmanagerFunctions({ now, routeLabel }: AlertmanagerInputs): Functions {
  return {
    ...COMMON_FUNCTIONS,
    ...STATIC_FUNCTIONS,
    now: goFunc(signature([], TIME), () => timeValue(now())),
    since: goFunc(signature([TIME], DURATION), ([time]) => durationValue(subtractInstants(now(), getInstant(time)))),
    routeLabels: goFunc(signature([STRING], STRING), ([name]) => routeLabel(getString(name))),
  };
}

const STATIC_FUNCTIONS: Functions = {
  title: goFunc(signature([STRING], STRING), ([text], budget) => {
    budget.spend(getString(text).length >> 2);
    return chargeLength(titleWords(getString(text), true), budget);
  }),
  trimSpace: textFunction(trimSpace),
  join: goFunc(signature([STRING, ANY], STRING), joinArgs),
  safeUrl: goFunc(signature([STRING], URL), ([text]) => new Scalar(URL, getString(text))),
  urlUnescape: readFunction(queryUnescape),
  base64encode: textFunction(encodeBase64Url),
  base64decode: readFunction(decodeBase64Url),
  stringSlice: goFunc(signature([STRING], STRINGS, variadic), (args) => new GoList(STRINGS, args)),
  list: goFunc(signature([ANY], ANYS, variadic), (args) => new GoList(ANYS, args)),
  append: goFunc(signature([ANYS, ANY], ANYS, variadic), appendArgs),
  dict: goFunc(signature([ANY], ANY_MAP, variadic), createDict),
  toJson: goFunc(signature([ANY], STRING), ([value = null], budget) => {
    const marshalled = marshalJson(value, budget);
    return marshalled.ok ? marshalled.json : new FunctionFailure(marshalled.error);
  }),
  date: goFunc(signature([STRING, TIME], STRING), ([layout, time], budget) =>
    chargeLength(formatTime(getInstant(time), getString(layout)), budget),
  ),
  tz: goFunc(signature([STRING, TIME], TIME), ([name, time]) => {
    const loaded = loadZone(getString(name));
    return loaded.ok ? timeValue(withZone(getInstant(time), loaded.zone)) : new FunctionFailure(loaded.error);
  }),
  toDate: goFunc(signature([STRING, STRING], TIME), ([layout, text]) => {
    const read = parseTime(getString(layout), getString(text));
    return timeValue(read.ok ? read.instant : ZERO_TIME);
  }),
  mustToDate: goFunc(signature([STRING, STRING], TIME), ([layout, text]) => {
    const read = parseTime(getString(layout), getString(text));
    return read.ok ? timeValue(read.instant) : new FunctionFailure(read.error);
  }),
  addDuration: goFunc(signature([STRING, TIME], INT64), ([duration, time]) => {
    const read = parseDuration(getString(duration));
    if (!read.ok) return new FunctionFailure(read.error);
    const ns = toEpochNs(addDuration(getInstant(time), read.ns));
    return new Scalar(INT64, BigInt.asIntN(64, floorDivided(ns, 1_000_000n)));
  }),
};

function readFunction(read: (text: string) => DecodedText) {
  return goFunc(signature([STRING], STRING), ([text], budget) => {
    budget.spend(getString(text).length >> 2);
    const result = read(getString(text));
    return result.ok ? result.text : new FunctionFailure(result.error);
  });
}

function joinArgs([separator, list = null]: readonly Value[], budget: Budget): string | FunctionFailure {
  if (list === null) return '';
  if (!(list instanceof GoList))
    return new FunctionFailure(`join expects a slice or array, got ${getGoType(list).name}`);
  const texts = list.items.map((item) => sprint([item], budget));
  const length = sumBy(texts, (text) => text.length + getString(separator).length);
  budget.allowLength(length);
  return texts.join(getString(separator));
}

function appendArgs([list, ...added]: readonly Value[], budget: Budget): GoList {
  const items = getItems(list);
  budget.spend(items.length);
  return new GoList(ANYS, [...items, ...added], items.length + added.length === 0 && isNilList(list));
}

function isNilList(value: Value | undefined): boolean {
  return value instanceof GoList && value.isNil;
}

function createDict(args: readonly Value[]): EntryMap | FunctionFailure {
  if (args.length % 2 !== 0) return new FunctionFailure('dict requires an even number of arguments');
  const entries = new Map<string, Value>();
  for (let place = 0; place < args.length; place += 2) {
    const key = args[place];
    if (typeof key !== 'string') return new FunctionFailure('dict keys must be strings');
    entries.set(key, args[place + 1] ?? null);
  }
  return new EntryMap(ANY_MAP, entries);
}
