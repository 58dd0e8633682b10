import { parseSignedPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { TextMap } from '@tocsin/go/maps';
import { queryEscape } from '@tocsin/go/net/url';
import { titleWords } from '@tocsin/go/text/letter-case';
import { compareBytes } from '@tocsin/go/text/strings';
import { floatToInt64 } from '@tocsin/go/time/duration';
import { ANY, ANY_MAP, FLOAT64, goFunc, listType, signature, STRING, STRING_MAP, structType } from '../basic-types';
import type { Budget } from '../budget';
import { EntryMap, FunctionFailure, GoList, GoStruct, getItems, RecordMap, getString, type Value } from '../value';
import { COMMON_FUNCTIONS, convertToFloat, type Functions, numberFunction, textFunction } from './common-functions';
import { DURATION, durationValue } from './duration-type';
import { humanize, humanize1024, humanizePercentage, humanizeTimestamp, instantFromSeconds } from './humanize';
import { TIME, timeValue } from './time-type';

/** One sample of a query result. */
export interface Sample {
  /** Includes `__name__`. */
  readonly labels: TextMap;
  /** A number, or the value that represents a native histogram. */
  readonly value: Value;
}

/** Values that Prometheus's functions need from the caller. They are read at every call. */
export interface PrometheusInputs {
  /** Runs an instant query at the evaluation time. */
  query(expression: string): readonly Sample[] | FunctionFailure;
  /** The evaluation time, in seconds since 1970. */
  readonly nowSeconds: number;
  readonly externalUrl: string;
  /** The path of the external URL. */
  readonly pathPrefix: string;
}

const SAMPLE = structType<Sample>('*template.sample', {
  Labels: { type: STRING_MAP, get: ({ labels }) => new RecordMap(STRING_MAP, labels) },
  Value: { type: ANY, get: ({ value }) => value },
});
const QUERY_RESULT = listType(SAMPLE, 'template.queryResult');

/** Creates the functions of Prometheus's rule templates. Source: Prometheus's `template.NewTemplateExpander`. */
export function createPrometheusFunctions(inputs: PrometheusInputs): Functions {
  return {
    ...COMMON_FUNCTIONS,
    ...STATIC_FUNCTIONS,
    query: goFunc(signature([STRING], QUERY_RESULT), ([expression], budget) => {
      const samples = inputs.query(getString(expression));
      return samples instanceof FunctionFailure ? samples : toQueryResult(samples, budget);
    }),
    now: goFunc(signature([], FLOAT64), () => inputs.nowSeconds),
    externalURL: goFunc(signature([], STRING), () => inputs.externalUrl),
    pathPrefix: goFunc(signature([], STRING), () => inputs.pathPrefix),
  };
}

const STATIC_FUNCTIONS: Functions = {
  first: goFunc(
    signature([QUERY_RESULT], SAMPLE),
    ([list]) => getItems(list)[0] ?? new FunctionFailure('first() called on vector with no elements'),
  ),
  label: goFunc(signature([STRING, SAMPLE], STRING), ([name, sample]) => getLabel(sample, getString(name))),
  strvalue: goFunc(signature([SAMPLE], STRING), ([sample]) => getLabel(sample, '__value__')),
  value: goFunc(signature([SAMPLE], ANY), ([sample]) => {
    const found = getSample(sample);
    return found === null ? nilPointer() : found.value;
  }),
  sortByLabel: goFunc(signature([STRING, QUERY_RESULT], QUERY_RESULT), sortArgs),
  args: goFunc(
    signature([ANY], ANY_MAP, { isVariadic: true }),
    (args) => new EntryMap(ANY_MAP, new Map(args.map((arg, place) => [`arg${place}`, arg]))),
  ),
  title: textFunction((text) => titleWords(text, false)),
  urlQueryEscape: textFunction(queryEscape),
  graphLink: textFunction((expression) => `/graph?g0.expr=${queryEscape(expression)}&g0.tab=0`),
  tableLink: textFunction((expression) => `/graph?g0.expr=${queryEscape(expression)}&g0.tab=1`),
  stripPort: textFunction(stripPort),
  stripDomain: textFunction(stripDomain),
  humanize: numberFunction(humanize),
  humanize1024: numberFunction(humanize1024),
  humanizePercentage: numberFunction(humanizePercentage),
  humanizeTimestamp: numberFunction((seconds) => {
    const result = humanizeTimestamp(seconds);
    return result.ok ? result.text : new FunctionFailure(result.error);
  }),
  // Prometheus's `toTime` and `toDuration` return pointers. Plain values are used here, because they print the same.
  toTime: goFunc(signature([ANY], TIME), ([value = null]) => {
    const seconds = convertToFloat(value);
    if (seconds instanceof FunctionFailure) return seconds;
    const result = instantFromSeconds(seconds);
    return result.ok ? timeValue(result.instant) : new FunctionFailure(result.error);
  }),
  toDuration: goFunc(signature([ANY], DURATION), ([value = null]) => {
    const seconds = convertToFloat(value);
    return seconds instanceof FunctionFailure ? seconds : durationValue(floatToInt64(seconds * 1e9));
  }),
  parseDuration: goFunc(signature([STRING], FLOAT64), ([text]) => {
    const read = parseSignedPrometheusDuration(getString(text));
    return read.ok ? read.ms / 1e3 : new FunctionFailure(read.error);
  }),
};

function toQueryResult(samples: readonly Sample[], budget: Budget): GoList {
  budget.spend(samples.length);
  return new GoList(
    QUERY_RESULT,
    samples.map((sample) => new GoStruct(SAMPLE, sample)),
  );
}

function getSample(value: Value | undefined): Sample | null {
  return value instanceof GoStruct && value.type === SAMPLE ? (value.self as Sample) : null;
}

function nilPointer(): FunctionFailure {
  return new FunctionFailure('runtime error: invalid memory address or nil pointer dereference');
}

function getLabel(value: Value | undefined, name: string): string | FunctionFailure {
  const sample = getSample(value);
  return sample === null ? nilPointer() : sampleLabel(sample, name);
}

function sampleLabel(sample: Sample | null, name: string): string {
  return sample !== null && Object.hasOwn(sample.labels, name) ? (sample.labels[name] ?? '') : '';
}

function sortArgs([name, list]: readonly Value[], budget: Budget): GoList {
  const items = getItems(list);
  budget.spend(items.length);
  const keyed = items.map((item) => ({ item, key: sampleLabel(getSample(item), getString(name)) }));
  keyed.sort((left, right) => compareBytes(left.key, right.key));
  return new GoList(
    QUERY_RESULT,
    keyed.map(({ item }) => item),
  );
}

/** A host without brackets, and a port. */
interface HostPort {
  readonly host: string;
  readonly port: string;
}

/** Splits `host:port` or `[host]:port`; null for other texts. Source: Go `net.SplitHostPort`. */
function splitHostPort(text: string): HostPort | null {
  const colon = text.lastIndexOf(':');
  if (colon === -1) return null;
  const port = text.slice(colon + 1);
  if (text.startsWith('[')) {
    const end = text.indexOf(']');
    if (end === -1 || end + 1 !== colon) return null;
    const host = text.slice(1, end);
    return host.includes('[') || /[[\]]/.test(port) ? null : { host, port };
  }
  const host = text.slice(0, colon);
  return /[:[\]]/.test(host) || /[[\]]/.test(port) ? null : { host, port };
}

/** Removes the port, if there is one. Source: Prometheus's template `stripPort`. */
export function stripPort(text: string): string {
  return splitHostPort(text)?.host ?? text;
}

/**
 * Removes the domain: keeps the first part of a host name and the port. IP addresses stay unchanged. Source:
 * Prometheus's template `stripDomain`.
 */
export function stripDomain(text: string): string {
  const { host, port } = splitHostPort(text) ?? { host: text, port: '' };
  if (isIpAddress(host)) return text;
  const name = host.split('.', 1)[0] ?? '';
  if (port === '') return name;
  return name.includes(':') ? `[${name}]:${port}` : `${name}:${port}`;
}

/** Whether the text is an IPv4 address, or an IPv6 address with or without a zone. Source: Go `netip.ParseAddr`. */
function isIpAddress(text: string): boolean {
  if (!text.includes(':')) return /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/.test(text);
  const [, address] = /^([\da-f:.]+)(?:%.+)?$/is.exec(text) ?? [];
  return address !== undefined && URL.canParse(`http://[${address}]`);
}
