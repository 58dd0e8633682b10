import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatFloat } from '@tocsin/go/number/format-float';
import { quote } from '@tocsin/go/text/quote';
import { formatDurationMs } from '@tocsin/go/time/duration';
import { type Labels, labelSetText, labelsOf, sortedNames } from '@tocsin/labels/label-set';
import { seriesText } from '../datasource/series-text';
import { differingParts } from './differing-parts';
import { alertsAsJson, jsonDifference } from './json-difference';
import type { AlertTexts } from './rule-test';
import type {
  AlertPair,
  ComparedSample,
  MissingAlertReason,
  RuleTestFailure,
  SampleDifference,
} from './rule-test-failure';

/** Formats a failure like promtool, followed by what differs, side by side, and why an alert does not fire. `name`: of
 *  the test, '' if it has none. `asDiff`: for `--diff`. */
export function failureText(failure: RuleTestFailure, name: string, asDiff: boolean): string {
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
      const explained = isUnknown ? [`        No alerting rule is called ${alertname}.`] : reasons.flatMap(reasonLines);
      return [...named, place, ...compared, ...table(pairRows(pairs)), ...explained].join('\n');
    }
  }
}

function expressionPlace({ expression, evalTimeMs }: { expression: string; evalTimeMs: number }): string {
  return `    expr: ${quote(expression)}, time: ${formatPrometheusDuration(evalTimeMs)},`;
}

/** All lines but the first. */
function indented(text: string): string {
  return text.replaceAll('\n', `\n${' '.repeat(12)}`);
}

function alertsText(alerts: readonly AlertTexts[]): string {
  if (alerts.length === 0) return '[]';
  const entries = alerts.map(({ labels, annotations }, at) => {
    return `\n${at}:\n  Labels:${labelSetText(labels)}\n  Annotations:${labelSetText(annotations)}`;
  });
  return `[${entries.join(',')}\n]`;
}

function samplesText(samples: readonly ComparedSample[]): string {
  if (samples.length === 0) return 'nil';
  return samples.map(({ labels, value }) => `${labelSetText(labels)} ${formatFloat(value, 'E', -1, 64)}`).join(', ');
}

/** Rows of a table: what, expected, actual. */
type Row = readonly [what: string, expected: string, actual: string];

function table(rows: readonly Row[]): string[] {
  return columns([['', 'expected', 'actual'], ...rows]);
}

/** Aligned columns, indented. */
function columns(rows: readonly (readonly string[])[]): string[] {
  const widths = rows.reduce<number[]>(
    (known, row) => row.map((cell, at) => Math.max(cell.length, known[at] ?? 0)),
    [],
  );
  return rows.map((row) => `        ${row.map((cell, at) => cell.padEnd(widths[at]!)).join('  ')}`.trimEnd());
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
    const [wanted, found] = differingParts(expected[name] ?? null, actual[name] ?? null);
    return [`  ${kind} ${name}`, wanted, found];
  });
}

function sampleTable({ expected, actual }: SampleDifference): string[] {
  const rows = new Map<string, [expected: string, actual: string]>();
  for (const [at, samples] of [expected, actual].entries()) {
    for (const { labels, value } of samples) {
      const key = seriesText(labels);
      const row = rows.get(key) ?? ['-', '-'];
      row[at] = String(value);
      rows.set(key, row);
    }
  }
  const differing = [...rows].filter(([, [wanted, found]]) => wanted !== found);
  return table(differing.map(([labels, [wanted, found]]) => [labels, wanted, found]));
}

/** Without `alertname`, which is known. */
function alertText(labels: Labels): string {
  return labelSetText(labelsOf(Object.entries(labels).filter(([name]) => name !== 'alertname')));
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
    ...series.map(({ labels, values }) => [`  ${seriesText(labels)}`, ...values.map((value) => String(value ?? '-'))]),
  ]);
  return [`        ${alertText(alert)} ${state}`, ...columns(rows).map((line) => `  ${line}`)];
}
