import { runToCompletion } from '@tocsin/common/time/slices';
import { compileRules } from '../rules/compile-rules';
import type { GroupEntry, RuleEntry } from '../rules/rule-file.schema';
import type { AlertingRule, RuleGroup } from '../rules/rule-group';

type RuleText = Partial<Omit<RuleEntry, 'for' | 'keep_firing_for'>> & { forMs?: number; keepFiringForMs?: number };

export type GroupText = Partial<Omit<GroupEntry, 'interval' | 'query_offset' | 'rules'>> & {
  file?: string;
  intervalMs?: number;
  queryOffsetMs?: number;
  rules?: readonly RuleText[];
};

const NO_POLICIES = { on_no_data: undefined, on_error: undefined, on_partial: undefined };
const GROUP = {
  name: 'group',
  limit: 0,
  labels: {},
  concurrency: 0,
  params: {},
  headers: [],
  eval_offset: undefined,
  eval_delay: undefined,
  debug: false,
  type: '',
  eval_alignment: undefined,
  notifier_headers: [],
  source_tenants: [],
  align_evaluation_time_on_interval: undefined,
  evaluation_delay: undefined,
  remote_write: [],
  partial_response_strategy: '',
  ...NO_POLICIES,
};
const RULE = { record: '', expr: 'a', labels: {}, annotations: {}, debug: undefined, update_entries_limit: undefined };

/** A compiled rule group. Default: one rule `A` with expression `a`, evaluated every minute. */
export function aRuleGroup(text: GroupText = {}): RuleGroup {
  const { file = 'rules.yml', intervalMs = 60_000, queryOffsetMs, rules = [{}], ...more } = text;
  const entries = rules.map(({ forMs = 0, keepFiringForMs = 0, ...rule }): RuleEntry => {
    const alert = rule.record === undefined ? 'A' : '';
    return { ...RULE, ...NO_POLICIES, alert, ...rule, for: forMs, keep_firing_for: keepFiringForMs };
  });
  const entry: GroupEntry = { ...GROUP, ...more, interval: intervalMs, query_offset: queryOffsetMs, rules: entries };
  const [group] = runToCompletion(
    compileRules(file, { groups: [entry], namespace: '' }, { intervalMs: 60_000, queryOffsetMs: 0 }),
  );
  return group as RuleGroup;
}

export function aRule(text: RuleText = {}): AlertingRule {
  return aRuleGroup({ rules: [text] }).rules[0] as AlertingRule;
}
