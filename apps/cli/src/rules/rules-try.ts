import type { TriedRule } from '@tocsin/api/rules';
import { seriesText } from '@tocsin/evaluator/datasource/series-text';
import { labelSetText } from '@tocsin/labels/label-set';
import { callEvaluator } from '../client/call-api';
import { type RunCommand, UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { formatOutput } from '../command-line/text-output';
import { secondsText } from './rules-list';

export const tryRule: RunCommand = async (flags, [expr = ''], console) => {
  const body = ruleFromFlags(flags, expr);
  const tried = await callEvaluator<TriedRule>(flags, {
    method: 'POST',
    path: '/api/tocsin/v1/rules/evaluate',
    body,
  });
  console.out(formatOutput(flags, tried, (view) => triedRuleText(view, 'alert' in body || 'record' in body)));
  return tried.error === undefined ? 0 : 1;
};

/** Fields of a rule file, and `time` for `--at`. */
function ruleFromFlags(flags: FlagValues, expr: string): Readonly<Record<string, unknown>> {
  const hasText = (name: string): boolean => flags.text(name) !== '';
  const hasValues = (name: string): boolean => flags.texts(name).length > 0;
  if (hasText('alert') && hasText('record')) throw new UsageError('--alert and --record cannot be used together');
  const alertFlag = hasText('for') ? 'for' : hasValues('annotation') ? 'annotation' : undefined;
  if (alertFlag !== undefined && !hasText('alert')) throw new UsageError(`--${alertFlag} requires --alert`);
  return {
    expr,
    ...(hasText('alert') && { alert: flags.text('alert') }),
    ...(hasText('record') && { record: flags.text('record') }),
    ...(hasText('for') && { for: flags.text('for') }),
    ...(hasValues('label') && { labels: pairsOf(flags, 'label') }),
    ...(hasValues('annotation') && { annotations: pairsOf(flags, 'annotation') }),
    ...(hasText('at') && { time: flags.text('at') }),
  };
}

/** Values are templates, so they are taken literally, including quotes. */
function pairsOf(flags: FlagValues, name: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    flags.texts(name).map((text) => {
      const at = text.indexOf('=');
      if (at < 1) throw new UsageError(`--${name}: expected name=value, got '${text}'`);
      return [text.slice(0, at), text.slice(at + 1)];
    }),
  );
}

/** `hasName`: if false, only the result of the expression is shown. */
function triedRuleText(view: TriedRule, hasName: boolean): string {
  const { time, query, sampleCount, samples, warnings, error, evaluationTime } = view;
  const lines = [
    query,
    `${sampleCount} ${sampleCount === 1 ? 'sample' : 'samples'} at ${time}, in ${secondsText(evaluationTime)}`,
    ...samples.map(({ labels, value }) => `  ${seriesText(labels)}  ${numberText(value)}`),
    ...(samples.length < sampleCount ? [`  and ${sampleCount - samples.length} more`] : []),
    ...warnings.map((warning) => `warning: ${warning}`),
    ...(hasName ? alertOrSeriesLines(view) : []),
    ...(error === undefined ? [] : [`error: ${error}`]),
  ];
  return `${lines.join('\n')}\n`;
}

/** `1e+00`, as the API has it, becomes `1`. Histograms stay as they are. */
function numberText(value: string): string {
  return Number.isFinite(Number(value)) ? String(Number(value)) : value;
}

function alertOrSeriesLines(view: TriedRule): string[] {
  if (view.type === 'recording') {
    return ['', 'Recorded', ...view.series.map(({ labels, value }) => `  ${seriesText(labels)}  ${numberText(value)}`)];
  }
  return [
    '',
    view.alerts.length === 0 ? 'No alerts' : 'Alerts',
    ...view.alerts.flatMap(({ state, labels, annotations }) => [
      `  ${state}  ${labelSetText(labels)}`,
      ...Object.entries(annotations).map(([name, value]) => `    ${name}: ${value}`),
    ]),
  ];
}
