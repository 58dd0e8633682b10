import { type Result, toFailure } from '@tocsin/go/failure';
import { quote } from '@tocsin/go/text/quote';
import type { Labels } from '@tocsin/labels/label-set';
import { describeFaultAlert, describeRestartAlert } from '@tocsin/state/instance/member-report';
import { createTemplates } from '../../rules/compile-rules';
import { type AlertingRule, createEmptyGroup, type RuleGroup, createRuleIds } from '../../rules/rule-group';
import { RuleTemplates } from '../../rules/rule-template';
import { SYSTEM_FILE, SYSTEM_GROUP_ID, SYSTEM_GROUP_NAME } from '../../rules/system-group';

interface SystemAlert {
  /** The built-in series that it queries: see `system-series.ts`. */
  readonly series: string;
  readonly forMs: number;
  readonly summary: string;
  readonly description: string;
  /** Labels in addition to `LABELS`. */
  readonly labels?: Labels;
  /** Whether `--rules.system-alerts=default` selects it. */
  readonly isDefault: boolean;
}

const MINUTE = 60_000;
const RULE = 'Rule {{ $labels.rule }} in {{ $labels.rule_group }}';
const GROUP = 'Rule group {{ $labels.rule_group }}';

/** The built-in alerts of the evaluator, by name. They are documented in `docs/reference/alerts.md`. */
const SYSTEM_ALERTS = {
  TocsinRuleFailing: {
    series: 'tocsin_rule_failing',
    forMs: 5 * MINUTE,
    summary: `{{ if $labels.rule }}${RULE} is failing{{ else }}{{ $value }} rules are failing{{ end }}`,
    description: '{{ $labels.reason }}',
    isDefault: true,
  },
  TocsinRuleNoData: {
    series: 'tocsin_rule_no_data',
    forMs: 0,
    summary: `${RULE} has missing or partial data; its alerts keep firing`,
    description: '{{ $labels.reason }}',
    isDefault: true,
  },
  TocsinRuleOverLimit: {
    series: 'tocsin_rule_over_limit',
    forMs: 0,
    summary: `${RULE} has more results than its limit allows`,
    description: 'Existing alerts keep firing, but new alerts are dropped. {{ $labels.reason }}',
    isDefault: true,
  },
  TocsinRuleReadsNothing: {
    series: 'tocsin_rule_reads_nothing',
    forMs: 30 * MINUTE,
    summary: `${RULE} selects series that do not exist`,
    description:
      'The rule can never fire. Check for misspelled metric or label names, and for targets that are no longer scraped.',
    isDefault: false,
  },
  TocsinRuleGroupOverrunning: {
    series: 'tocsin_rule_group_overrunning',
    forMs: 5 * MINUTE,
    summary: `${GROUP} takes longer than its interval`,
    description:
      'Tocsin is skipping evaluations. Split the group, or set concurrency to evaluate its rules in parallel.',
    isDefault: true,
  },
  TocsinRuleGroupNotEvaluated: {
    series: 'tocsin_rule_group_not_evaluated',
    forMs: 5 * MINUTE,
    summary: `${GROUP} is not being evaluated`,
    description:
      'No evaluation has completed for three intervals, so the group cannot fire new alerts. Check the evaluator logs.',
    isDefault: true,
  },
  TocsinDatasourceWithoutData: {
    series: 'tocsin_datasource_without_data',
    forMs: 0,
    summary: 'No data from job {{ $labels.job }}',
    description:
      'The "up" series of this job have stopped, but its targets were not removed. Check the Prometheus or agent that sends its metrics.',
    isDefault: true,
  },
  TocsinNeedsRestart: {
    series: 'tocsin_needs_restart',
    forMs: 0,
    ...describeRestartAlert('evaluator', '{{ $labels.instance }}'),
    isDefault: true,
  },
  TocsinInstanceFailing: {
    series: 'tocsin_instance_failing',
    forMs: 0,
    ...describeFaultAlert('evaluator', '{{ $labels.instance }}', {
      task: '{{ $labels.task }}',
      error: '{{ $labels.reason }}',
    }),
    // An empty value removes the label, which only carries text for the summary.
    labels: { task: '' },
    isDefault: true,
  },
  TocsinRulesDiffer: {
    series: 'tocsin_rules_differ',
    forMs: 0,
    summary: '{{ $labels.reason }}',
    description:
      'Only one evaluator evaluates each group, so new rules may never fire. Deploy the same rule files to all evaluators, and reload each of them.',
    isDefault: true,
  },
} as const satisfies Readonly<Record<string, SystemAlert>>;

export type SystemAlertName = keyof typeof SYSTEM_ALERTS;

export type SystemSeriesName = (typeof SYSTEM_ALERTS)[SystemAlertName]['series'];

export const SYSTEM_SERIES_NAMES = Object.values(SYSTEM_ALERTS).map(({ series }) => series);

export const SYSTEM_ALERT_NAMES = Object.keys(SYSTEM_ALERTS) as SystemAlertName[];

type ChosenAlerts = Result<{ names: readonly SystemAlertName[] }>;

/** Reads `--rules.system-alerts`: `default`, `all`, `none`, or names separated by commas. */
export function parseSystemAlerts(text: string): ChosenAlerts {
  if (text === 'none') return { ok: true, names: [] };
  if (text === 'all') return { ok: true, names: SYSTEM_ALERT_NAMES };
  if (text === 'default')
    return { ok: true, names: SYSTEM_ALERT_NAMES.filter((name) => SYSTEM_ALERTS[name].isDefault) };
  const wanted = text.split(',').map((name) => name.trim());
  const unknown = wanted.find((name) => !SYSTEM_ALERT_NAMES.some((known) => known === name));
  if (unknown !== undefined) return toFailure(`unknown alert ${quote(unknown)}`);
  return { ok: true, names: SYSTEM_ALERT_NAMES.filter((name) => wanted.includes(name)) };
}

const INTERVAL_MS = 30_000;

/**
 * Removes `reason` from the alert's labels, so that a change of reason doesn't create a new alert. Annotations still
 * see it.
 */
const LABELS = { reason: '' };

/** Creates the rule group that contains the selected built-in alerts. */
export function createSystemGroup(names: readonly SystemAlertName[]): RuleGroup {
  const ids = createRuleIds(names.map((name) => ({ kind: 'alerting', name, labels: LABELS })));
  const templates = new RuleTemplates();
  const rules = names.map((name, at): AlertingRule => {
    const { series, forMs, summary, description, labels: ownLabels }: SystemAlert = SYSTEM_ALERTS[name];
    const labels = { ...LABELS, ...ownLabels };
    const annotations = { summary, description };
    return {
      kind: 'alerting',
      id: ids[at] ?? '',
      name,
      expr: series,
      isVector: true,
      reads: [],
      labels,
      annotations,
      labelTemplates: createTemplates(labels, templates),
      annotationTemplates: createTemplates(annotations, templates),
      forMs,
      keepFiringForMs: 0,
      debug: false,
      missingData: {
        onNoData: series === 'tocsin_datasource_without_data' ? null : 'resolve',
        onError: 'keep',
        onPartial: 'keep',
      },
    };
  });
  const identity = { id: SYSTEM_GROUP_ID, file: SYSTEM_FILE, name: SYSTEM_GROUP_NAME };
  return { ...createEmptyGroup({ ...identity, intervalMs: INTERVAL_MS }), rules };
}
