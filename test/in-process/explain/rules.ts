import { type EvaluatorRun, type Metrics } from './evaluator-run';

/** A situation at the rule of an alert. */
export interface RuleSituation {
  readonly what: string;
  /** What the datasource returns, and for how many minutes. */
  readonly metrics: readonly (readonly [Metrics, number])[];
  readonly reach?: EvaluatorRun['reach'];
  /** Whether the alert is firing. */
  readonly firing: string;
  /** Whether the receiver is notified. */
  readonly notified: string;
}

export async function play(
  run: EvaluatorRun,
  { metrics, reach }: Pick<RuleSituation, 'metrics' | 'reach'>,
): Promise<void> {
  for (const [returned, minutes] of metrics) {
    run.metrics = returned;
    await run.notifier.notifier.pass(minutes * 60_000);
  }
  if (reach !== undefined) run.reach = reach;
}

/** Everything that a rule can do to an alert. `DiskFull` has `for: 5m` and `keep_firing_for: 10m`, and is evaluated each
 *  minute, for the first time at 12:00:42. */
export const RULES: readonly RuleSituation[] = [
  {
    what: 'The alert is pending',
    metrics: [['disk is full', 3]],
    firing: 'Not firing yet: pending since 12:00:42, fires at 12:05:42 if its expression still returns it (for 5m).',
    notified: 'Not notified: pending until 12:05:42. Then the first notification follows (group_wait 30s).',
  },
  {
    what: 'The alert is firing',
    metrics: [['disk is full', 10]],
    firing: 'Firing since 12:05:42.',
    notified: 'Notified at 12:06:12. Nothing has changed; next repeat at 16:11:12 (repeat_interval 4h).',
  },
  {
    what: 'The alert is only firing because of `keep_firing_for`',
    metrics: [
      ['disk is full', 10],
      ['disk is not full', 3],
    ],
    firing:
      'Firing since 12:05:42, although its expression has not returned it since 12:10:42: resolves at 12:20:42 (keep_firing_for 10m).',
    notified: 'Notified at 12:06:12. Nothing has changed; next repeat at 16:11:12 (repeat_interval 4h).',
  },
  {
    what: 'The alert resolved',
    metrics: [
      ['disk is full', 10],
      ['disk is not full', 15],
    ],
    firing: 'Resolved at 12:20:42: its rule has no result for it any more.',
    notified: 'Resolved notification sent at 12:21:12.',
  },
  {
    what: 'The expression returns nothing',
    metrics: [['disk is not full', 3]],
    firing:
      'Not firing: at 12:02:42, the expression of the rule DiskFull returned nothing with these labels; the value is now 0.4, threshold 0.1.',
    notified: 'If it fired now, a notification would be sent at 12:03:30 (group_wait 30s).',
  },
  {
    what: 'The rule has not been evaluated yet',
    metrics: [],
    firing: 'Not firing: the rule DiskFull has not been evaluated yet.',
    notified: 'If it fired now, a notification would be sent at 12:00:30 (group_wait 30s).',
  },
  {
    what: 'The datasource is unavailable',
    metrics: [['datasource unavailable', 3]],
    firing:
      "Tocsin can't tell whether it is firing: the rule DiskFull failed at 12:02:42.<br>`built-in metrics store unavailable: connection refused`",
    notified: 'If it fired now, a notification would be sent at 12:03:30 (group_wait 30s).',
  },
  {
    what: 'The datasource is unavailable while the alert is firing',
    metrics: [
      ['disk is full', 10],
      ['datasource unavailable', 3],
    ],
    firing:
      'Firing since 12:05:42, but this may have changed: the rule DiskFull failed at 12:12:42.<br>`built-in metrics store unavailable: connection refused`',
    notified: 'Notified at 12:06:12. Nothing has changed; next repeat at 16:11:12 (repeat_interval 4h).',
  },
  {
    what: 'The notifier has no `--evaluator.url`',
    metrics: [['disk is full', 3]],
    reach: 'not configured',
    firing: 'Not firing here. It may be pending: set --evaluator.url so that Tocsin can check.',
    notified: 'If it fired now, a notification would be sent at 12:03:30 (group_wait 30s).',
  },
  {
    what: 'The evaluator is unavailable',
    metrics: [['disk is full', 3]],
    reach: 'unavailable',
    firing:
      'Not firing here. It may be pending: the request to the evaluator failed.<br>`evaluator unavailable: connection refused`',
    notified: 'If it fired now, a notification would be sent at 12:03:30 (group_wait 30s).',
  },
];

/** A change of the rule file ten minutes after noon, while the alert is firing. */
export interface RuleChange {
  readonly what: string;
  /** What is replaced, and by what. */
  readonly edit: readonly [string, string];
  /** What the datasource returns afterwards, and for how many minutes. */
  readonly after: readonly [Metrics, number];
  /** Why the alert is not firing any more, with times in minutes. */
  readonly firing: string;
}

const ADDED_LABEL = ['keep_firing_for: 10m', 'keep_firing_for: 10m\n        labels: { team: storage }'] as const;
const EXPRESSION = `disk_free < 0.1
        for: 5m
        keep_firing_for: 10m`;

export const RULE_CHANGES: readonly RuleChange[] = [
  {
    what: 'The rule has a new label',
    edit: ADDED_LABEL,
    after: ['disk is full', 4],
    firing:
      'Not resolved: it continues as DiskFull with team="storage", because the labels of its rule were changed at 12:12.',
  },
  {
    what: 'The rule has a new label, and its expression no longer returns the alert',
    edit: ADDED_LABEL,
    after: ['disk is not full', 4],
    firing: 'Resolved at 12:12 only because the labels of its rule were changed: the problem may still be there.',
  },
  {
    what: 'The rule has a new expression that does not return the alert',
    edit: [EXPRESSION, 'disk_free < 0.01'],
    after: ['disk is not full', 1],
    firing: 'Resolved at 12:10 only because the expression of its rule was changed: the problem may still be there.',
  },
  {
    what: 'The rule was removed',
    edit: ['alert: DiskFull', 'alert: DiskAlmostFull'],
    after: ['disk is full', 4],
    firing: 'Resolved at 12:12 only because its rule was removed: the problem may still be there.',
  },
];
