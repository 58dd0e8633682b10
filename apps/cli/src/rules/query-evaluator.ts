import type { Rule, RuleEvaluation, RuleEvaluations, RuleGroup, Rules, TriedRule } from '@tocsin/api/rules';
import { formatCount, joinShown } from '@tocsin/common/format-count';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { hideUrlSecrets } from '@tocsin/config/secret';
import { formatSeries } from '@tocsin/evaluator/formatting';
import type { TextMap, ValueMap } from '@tocsin/go/maps';
import { encodePathSegment } from '@tocsin/http/server/path-segment';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { callEvaluator, readFromEvaluator } from '../client/call-api';
import { type RunCommand, UsageError } from '../command-line/command';
import { formatEventTime } from '../command-line/local-time';
import type { FlagValues } from '../command-line/parse-flags';
import { formatOutput, formatTitledTable, toLines } from '../command-line/text-output';
import { readTimeParameter } from '../command-line/time-flags';

interface ListedRule {
  readonly group: Pick<RuleGroup, 'id' | 'name' | 'file' | 'interval'>;
  readonly rule: Rule;
}

interface EvaluatedRule extends ListedRule {
  /** The newest first. */
  readonly evaluations: readonly RuleEvaluation[];
}

export const listRules: RunCommand = async (flags, names, console) => {
  const rules = await loadRules(flags, names);
  console.out(formatOutput(flags, rules, (printable) => ruleTable(printable, console.width)));
  return 0;
};

export const listEvaluations: RunCommand = async (flags, names, console) => {
  const evaluated: EvaluatedRule[] = [];
  for (const { group, rule } of await loadRules(flags, names)) {
    const path = `/api/tocsin/v1/rules/${encodePathSegment(group.id)}/${encodePathSegment(rule.id)}/evaluations`;
    const { evaluations } = await readFromEvaluator<RuleEvaluations>(flags, path);
    evaluated.push({ group, rule, evaluations });
  }
  console.out(formatOutput(flags, evaluated, (rules) => rules.map(evaluationsText).join('\n')));
  return 0;
};

/** Hides the secrets in URLs that Prometheus or vmalert reports. */
function hideRuleSecrets({ group, rule }: ListedRule): ListedRule {
  return {
    group: { ...group, file: hideUrlSecrets(group.file) },
    rule: rule.lastError ? { ...rule, lastError: hideUrlSecrets(rule.lastError) } : rule,
  };
}

/** Loads the rules with these names, or all rules if there are no names. Throws a `UsageError` for an unknown name. */
async function loadRules(flags: FlagValues, names: readonly string[]): Promise<ListedRule[]> {
  const query = new URLSearchParams({ exclude_alerts: 'true' });
  for (const name of names) query.append('rule_name[]', name);
  const { groups } = await readFromEvaluator<Rules>(flags, `/api/v1/rules?${query}`, `/api/tocsin/v1/rules?${query}`);
  const all = groups.flatMap(({ rules, ...group }) => rules.map((rule) => hideRuleSecrets({ group, rule })));
  // Older versions of Prometheus and vmalert ignore `rule_name[]`.
  const listed = all.filter(({ rule }) => names.length === 0 || names.includes(rule.name));
  const missing = names.find((name) => !listed.some(({ rule }) => rule.name === name));
  if (missing !== undefined) throw new UsageError(`there is no rule named '${missing}'`);
  return listed;
}

/** The states of rules, in the order in which the table lists them. */
const STATES = ['error', 'firing', 'pending', 'unknown', 'ok'] as const;

/** Combines a rule's health and alert state into one word. */
function getRuleState(rule: Rule): (typeof STATES)[number] {
  if (rule.health === 'err') return 'error';
  if (rule.health === 'unknown') return 'unknown';
  return rule.type === 'alerting' && (rule.state === 'firing' || rule.state === 'pending') ? rule.state : 'ok';
}

/** Formats the rules by state. Expressions are shortened to the terminal's `width`, unless that could cut an error. */
function ruleTable(rules: readonly ListedRule[], width: number | undefined): string {
  if (rules.length === 0) return 'No rules.\n';
  const rows = STATES.flatMap((state) => rules.filter(({ rule }) => getRuleState(rule) === state)).map(
    ({ group, rule }) => [
      rule.type === 'alerting' && rule.noData
        ? `${getRuleState(rule)}, ${rule.noData.alerts} with no data`
        : getRuleState(rule),
      rule.name,
      group.name,
      getRuleState(rule) === 'unknown' ? '' : formatSeconds(rule.evaluationTime),
      rule.lastError || rule.query,
    ],
  );
  const header = ['STATE', 'RULE', 'GROUP', 'DURATION', 'ERROR OR EXPRESSION'];
  const hasError = rules.some(({ rule }) => rule.health === 'err');
  return formatTitledTable([header, ...rows], hasError ? {} : { width }) + formatWarnings(rules);
}

/** How many rules to name for each warning. */
const MAX_NAMED_RULES = 3;

/** Returns a line for each distinct warning of the datasource, which often gives the same warning for all rules. */
function formatWarnings(rules: readonly ListedRule[]): string {
  const warned = rules.flatMap(({ rule: { name, warnings = [] } }) => warnings.map((warning) => ({ name, warning })));
  const lines = Array.from(
    Map.groupBy(warned, ({ warning }) => warning),
    ([warning, affected]) => {
      const names = affected.slice(0, MAX_NAMED_RULES).map(({ name }) => name);
      return `Warning from the datasource for ${joinShown(names, affected.length)}: ${warning}\n`;
    },
  );
  return lines.length === 0 ? '' : `\n${lines.join('')}`;
}

function evaluationsText({ group, rule, evaluations }: EvaluatedRule): string {
  const head = `${rule.name}, group ${group.name} of ${group.file}, every ${formatPrometheusDuration(group.interval * 1000)}\n`;
  const query = `  ${rule.query}\n`;
  const [last] = evaluations;
  if (last === undefined) return `${head}${query}  Not evaluated yet by this evaluator.\n`;
  const rows = evaluations.map(({ time, duration, samples, error = '' }) => {
    return [formatEventTime(time), formatSeconds(duration), String(samples), error];
  });
  return `${head}${query}${formatTitledTable([['TIME', 'DURATION', 'SAMPLES', 'ERROR'], ...rows])}Repeat the last query: ${last.curl}\n`;
}

/** Formats a duration as in `4ms` or `1.5s`. */
function formatSeconds(seconds: number): string {
  return seconds < 1 ? `${Math.round(seconds * 1000)}ms` : `${seconds.toFixed(1)}s`;
}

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

/** Builds the request body from the flags: a rule as in a rule file, plus `time` for `--at`. */
function ruleFromFlags(flags: FlagValues, expr: string): ValueMap {
  const hasText = (name: string): boolean => flags.text(name) !== '';
  const hasValues = (name: string): boolean => flags.texts(name).length > 0;
  if (hasText('alert') && hasText('record')) throw new UsageError('--alert and --record cannot be used together');
  const alertFlag = hasText('for') ? 'for' : hasValues('annotation') ? 'annotation' : undefined;
  if (alertFlag !== undefined && !hasText('alert')) throw new UsageError(`--${alertFlag} requires --alert`);
  const rule: Record<string, unknown> = { expr };
  for (const name of ['alert', 'record', 'for']) if (hasText(name)) rule[name] = flags.text(name);
  if (hasValues('label')) rule['labels'] = parseTemplatePairs(flags, 'label');
  if (hasValues('annotation')) rule['annotations'] = parseTemplatePairs(flags, 'annotation');
  if (hasText('at')) rule['time'] = readTimeParameter(flags, 'at', { ms: Date.now(), side: 'before' });
  return rule;
}

/** Parses a flag's `name=value` pairs. The values are templates, so quotes in them are kept. */
function parseTemplatePairs(flags: FlagValues, name: string): TextMap {
  return Object.fromEntries(
    flags.texts(name).map((text) => {
      const at = text.indexOf('=');
      if (at < 1) throw new UsageError(`--${name}: expected name=value, got '${text}'`);
      return [text.slice(0, at), text.slice(at + 1)];
    }),
  );
}

/** Formats the result of `tocsin rules try`. Shows alerts or recorded series only if the rule has a name. */
function triedRuleText(view: TriedRule, hasName: boolean): string {
  const { time, query, sampleCount, samples, warnings, error, evaluationTime } = view;
  const lines = [
    query,
    `${formatCount(sampleCount, 'sample')} at ${time}, in ${formatSeconds(evaluationTime)}`,
    ...samples.map(({ labels, value }) => `  ${formatSeries(labels)}  ${numberText(value)}`),
    ...(samples.length < sampleCount ? [`  and ${sampleCount - samples.length} more`] : []),
    ...warnings.map((warning) => `warning: ${warning}`),
    ...(hasName ? alertOrSeriesLines(view) : []),
    ...(error === undefined ? [] : [`error: ${error}`]),
  ];
  return toLines(lines);
}

/** Turns the API's `1e+00` into `1`. Leaves histograms unchanged. */
function numberText(value: string): string {
  return Number.isFinite(Number(value)) ? String(Number(value)) : value;
}

function alertOrSeriesLines(view: TriedRule): string[] {
  if (view.type === 'recording') {
    return [
      '',
      'Recorded',
      ...view.series.map(({ labels, value }) => `  ${formatSeries(labels)}  ${numberText(value)}`),
    ];
  }
  return [
    '',
    view.alerts.length === 0 ? 'No alerts' : 'Alerts',
    ...view.alerts.flatMap(({ state, labels, annotations }) => [
      `  ${state}  ${formatLabelSet(labels)}`,
      ...Object.entries(annotations).map(([name, value]) => `    ${name}: ${value}`),
    ]),
  ];
}
