import { unique } from '@tocsin/common/collections';
import { filterEntries } from '@tocsin/common/records';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatFloat } from '@tocsin/go/number/format-float';
import { quote } from '@tocsin/go/text/quote';
import { compareBytes } from '@tocsin/go/text/strings';
import { formatDurationMs } from '@tocsin/go/time/duration';
import { formatLabelSet, type Labels, NO_LABELS, sortedNames } from '@tocsin/labels/label-set';
import { formatSeries } from '../../datasource/datasource';
import type {
  AlertPair,
  ComparedSample,
  MissingAlertReason,
  RuleTestFailure,
  SampleDifference,
} from './compare-results';
import type { AlertTexts } from './rule-test.schema';

/**
 * Formats a test failure as promtool does, and adds a table of the differences and the reason why an alert isn't
 * firing.
 *
 * `name` is the test's name, or empty if it has none. `asDiff` selects the format of `--diff`.
 */
export function formatTestFailure(failure: RuleTestFailure, name: string, asDiff: boolean): string {
  switch (failure.kind) {
    case 'invalid':
      return failure.reason;
    case 'rule': {
      const { rule, atMs, reason } = failure;
      return `    rule: ${rule}, time: ${formatDurationMs(atMs)}, err: ${reason}`;
    }
    case 'expression-failed':
      return `${expressionPlace(failure)} err: ${failure.reason}`;
    case 'samples': {
      const { expected, actual } = failure;
      const texts = [`        exp: ${samplesText(expected)}`, `        got: ${samplesText(actual)}`];
      return [expressionPlace(failure).trimEnd(), ...texts, ...sampleTable(failure)].join('\n');
    }
    case 'alerts': {
      const { alertname, evalTimeMs, expected, actual, pairs, reasons } = failure;
      const place = `    alertname: ${alertname}, time: ${formatPrometheusDuration(evalTimeMs)}, `;
      const compared = asDiff
        ? [`        diff: ${indented(jsonDifference(alertsAsJson(expected), alertsAsJson(actual)))}`]
        : [`        exp:${indented(alertsText(expected))}, `, `        got:${indented(alertsText(actual))}`];
      const named = name === '' ? [] : [`    name: ${name},`];
      const isMissing = pairs.some(({ actual }) => actual === null);
      const isUnknown = isMissing && reasons.length === 0;
      const explained = isUnknown
        ? [`        There is no alerting rule named ${alertname}.`]
        : reasons.flatMap(reasonLines);
      return [...named, place, ...compared, ...table(pairRows(pairs)), ...explained].join('\n');
    }
  }
}

function expressionPlace({ expression, evalTimeMs }: { expression: string; evalTimeMs: number }): string {
  return `    expr: ${quote(expression)}, time: ${formatPrometheusDuration(evalTimeMs)},`;
}

/** Indents all lines except the first. */
function indented(text: string): string {
  return text.replaceAll('\n', `\n${' '.repeat(12)}`);
}

function alertsText(alerts: readonly AlertTexts[]): string {
  if (alerts.length === 0) return '[]';
  const entries = alerts.map(({ labels, annotations }, at) => {
    return `\n${at}:\n  Labels:${formatLabelSet(labels)}\n  Annotations:${formatLabelSet(annotations)}`;
  });
  return `[${entries.join(',')}\n]`;
}

function samplesText(samples: readonly ComparedSample[]): string {
  if (samples.length === 0) return 'nil';
  return samples.map(({ labels, value }) => `${formatLabelSet(labels)} ${formatFloat(value, 'E', -1)}`).join(', ');
}

/** Rows of a table: what, expected, actual. */
type Row = readonly [what: string, expected: string, actual: string];

function table(rows: readonly Row[]): string[] {
  return columns([['', 'expected', 'actual'], ...rows]);
}

/** Formats rows as indented, aligned columns. */
function columns(rows: readonly (readonly string[])[]): string[] {
  const widths = rows.reduce<number[]>(
    (known, row) => row.map((cell, at) => Math.max(cell.length, known[at] ?? 0)),
    [],
  );
  return rows.map((row) => `        ${row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join('  ')}`.trimEnd());
}

function pairRows(pairs: readonly AlertPair[]): Row[] {
  return pairs.flatMap(({ expected, actual }): Row[] => {
    const labels = (expected ?? actual).labels;
    const row: Row = [alertText(labels), expected ? 'fires' : '-', actual ? 'fires' : '-'];
    if (expected === null || actual === null) return [row];
    return [
      row,
      ...differingTexts('label', expected.labels, actual.labels),
      ...differingTexts('annotation', expected.annotations, actual.annotations),
    ];
  });
}

function differingTexts(kind: string, expected: Labels, actual: Labels): Row[] {
  const names = sortedNames({ ...expected, ...actual }).filter((name) => expected[name] !== actual[name]);
  return names.map((name): Row => {
    const [wanted, found] = formatDifference(expected[name] ?? null, actual[name] ?? null);
    return [`  ${kind} ${name}`, wanted, found];
  });
}

function sampleTable({ expected, actual }: SampleDifference): string[] {
  const rows = new Map<string, [expected: string, actual: string]>();
  for (const [at, samples] of [expected, actual].entries()) {
    for (const { labels, value } of samples) {
      const key = formatSeries(labels);
      const row = rows.get(key) ?? ['-', '-'];
      row[at] = String(value);
      rows.set(key, row);
    }
  }
  const differing = [...rows].filter(([, [wanted, found]]) => wanted !== found);
  return table(differing.map(([labels, [wanted, found]]) => [labels, wanted, found]));
}

/** Formats an alert's labels without `alertname`, which the heading already shows. */
function alertText(labels: Labels): string {
  return formatLabelSet(filterEntries(labels, (name) => name !== 'alertname'));
}

function reasonLines({ alert, pending, timesMs, conditions }: MissingAlertReason): string[] {
  const times = timesMs.map(formatPrometheusDuration);
  const state =
    pending === null
      ? 'does not fire:'
      : `is pending since ${formatPrometheusDuration(pending.sinceMs)}, and fires after ${formatPrometheusDuration(pending.forMs)}:`;
  const rows = conditions.flatMap(({ text, series }) => [
    [text, ...times],
    ...(series.length === 0 ? [['  no series', ...times.map(() => '-')]] : []),
    ...series.map(({ labels, values }) => [
      `  ${formatSeries(labels)}`,
      ...values.map((value) => String(value ?? '-')),
    ]),
  ]);
  return [`        ${alertText(alert)} ${state}`, ...columns(rows).map((line) => `  ${line}`)];
}

/** Texts up to this length are shown completely. */
const MAX_LENGTH = 40;
/** How many unchanged characters are shown before and after the difference in longer texts. */
const AROUND = 12;

/**
 * Quotes two strings for side-by-side display, trimming the common prefix and suffix of long ones. Null is shown as
 * `-`.
 */
export function formatDifference(a: string | null, b: string | null): [a: string, b: string] {
  if (a === null || b === null || Math.max(a.length, b.length) <= MAX_LENGTH) return [shown(a), shown(b)];
  const shorter = Math.min(a.length, b.length);
  let start = 0;
  while (start < shorter && a[start] === b[start]) start++;
  let end = 0;
  while (end < shorter - start && a.at(-1 - end) === b.at(-1 - end)) end++;
  const from = Math.max(0, start - AROUND);
  const left = Math.max(0, end - AROUND);
  const part = (text: string): string => {
    return `${from > 0 ? '…' : ''}${JSON.stringify(text.slice(from, text.length - left))}${left > 0 ? '…' : ''}`;
  };
  return [part(a), part(b)];
}

function shown(text: string | null): string {
  return text === null ? '-' : JSON.stringify(text);
}

/** A JSON value of objects, lists and texts. */
type Json = string | readonly Json[] | { readonly [key: string]: Json };

const GREEN = '\x1b[0;32m';
const RED = '\x1b[0;31m';
const YELLOW = '\x1b[0;33m';
const END = '\x1b[0m';

/** promtool shows a missing alert as one without labels. */
function alertsAsJson(alerts: readonly AlertTexts[]): Json {
  const shown = alerts.length === 0 ? [{ labels: NO_LABELS, annotations: NO_LABELS }] : alerts;
  return shown.map(({ labels, annotations }) => ({ Annotations: annotations, Labels: labels }));
}

/** Both values as one JSON text. Removed parts are red, added ones green, and changed texts yellow: `"a" => "b"`. */
function jsonDifference(before: Json | undefined, after: Json | undefined, indent = ''): string {
  if (before === undefined || after === undefined) {
    const colour = before === undefined ? GREEN : RED;
    return colour + JSON.stringify(before ?? after, null, 4).replaceAll('\n', `\n${indent}`) + END;
  }
  if (typeof before === 'string' || typeof after === 'string') {
    return before === after
      ? JSON.stringify(before)
      : `${YELLOW}${JSON.stringify(before)} => ${JSON.stringify(after)}${END}`;
  }
  const inner = `${indent}    `;
  const isList = Array.isArray(before);
  const left = new Map(Object.entries(before));
  const right = new Map(Object.entries(after));
  const keys = unique([...left.keys(), ...right.keys()]);
  if (!isList) keys.sort(compareBytes);
  const lines = keys.map((key) => {
    return `${inner}${isList ? '' : `${JSON.stringify(key)}: `}${jsonDifference(left.get(key), right.get(key), inner)}`;
  });
  const [open, close] = isList ? '[]' : '{}';
  return lines.length === 0 ? `${open}${close}` : `${open}\n${lines.join(',\n')}\n${indent}${close}`;
}
