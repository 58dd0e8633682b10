import type { AlertingRule, PrometheusResponse, RuleAlert, Rules } from '@tocsin/api/rules';
import { type Labels, createLabels, labelValue } from '@tocsin/labels/label-set';
import { parseJsonObject } from '../receivers/sending/http-outcome';

/** Answer of an evaluator to a `GET` request. */
export type EvaluatorResponse =
  /** `body`: JSON. */
  | { readonly kind: 'response'; readonly status: number; readonly body: string }
  | { readonly kind: 'no evaluator' }
  /** `isRejected`: it runs, but does not accept the notifier's credentials. */
  | { readonly kind: 'failed'; readonly reason: string; readonly isRejected?: true };

export interface Evaluator {
  get(path: string, timeoutMs: number): Promise<EvaluatorResponse>;
}

/** An answer without the evaluator's part is better than a late one. */
export const EVALUATOR_TIMEOUT_MS = 3_000;

/** The alerting rules with the name of an alert. */
export type RuleLookup =
  /** `others` set labels that the alert does not have. */
  | {
      readonly kind: 'rules';
      readonly rules: readonly EvaluatedRule[];
      readonly others: readonly EvaluatedRule[];
    }
  /** The question is not about now, or the labels have no `alertname`. */
  | { readonly kind: 'not asked' }
  | { readonly kind: 'no evaluator' }
  | { readonly kind: 'failed'; readonly reason: string };

export interface EvaluatedRule extends AlertingRule {
  /** Of its group, seconds. */
  readonly interval: number;
}

/** Characters. Node.js accepts requests with 16 KiB of headers. */
const MAX_LABELS_LENGTH = 4_096;

/** Path of the request for the rules with this name. Of their alerts, it asks only for those that can have these labels: there may be
 *  thousands. Labels that are too long for a URL are left out, so the answer may have a few more alerts. */
export function rulesPath(alertname: string, labels: Labels): string {
  let length = 0;
  const sent = Object.entries(labels).filter((label) => {
    const ownLength = encodeURIComponent(JSON.stringify(label)).length;
    if (length + ownLength > MAX_LABELS_LENGTH) return false;
    length += ownLength;
    return true;
  });
  const alertLabels = JSON.stringify(createLabels(sent));
  return `api/v1/rules?${new URLSearchParams({ type: 'alert', 'rule_name[]': alertname, alert_labels: alertLabels }).toString()}`;
}

/** The data of an answer of Prometheus' API. */
export function readData<Data>(
  response: EvaluatorResponse,
): { readonly kind: 'data'; readonly data: Data } | Exclude<EvaluatorResponse, { kind: 'response' }> {
  if (response.kind !== 'response') return response;
  const answer = parseJsonObject(response.body) as PrometheusResponse<Data> | null;
  if (answer?.status === 'success') return { kind: 'data', data: answer.data };
  return { kind: 'failed', reason: answer?.error ?? `it answered with status ${response.status}` };
}

export function readRules(response: EvaluatorResponse, labels: Labels): RuleLookup {
  const answer = readData<Rules>(response);
  if (answer.kind !== 'data') return answer;
  const rules = answer.data.groups.flatMap(({ interval, rules }) =>
    rules.flatMap((rule) =>
      rule.type === 'alerting' ? [{ ...rule, interval, alerts: rule.alerts?.map(asSent) ?? null }] : [],
    ),
  );
  return rulesFor({ kind: 'rules', rules, others: [] }, labels);
}

/** The notifier gets alerts with external labels, and relabelled. */
function asSent(alert: RuleAlert): RuleAlert {
  return { ...alert, labels: alert.sentLabels ?? alert.labels };
}

/** The rules that can have an alert with these labels come first. */
export function rulesFor(lookup: RuleLookup, labels: Labels): RuleLookup {
  if (lookup.kind !== 'rules') return lookup;
  const all = [...lookup.rules, ...lookup.others];
  const rules = all.filter((rule) => isPossible(rule, labels));
  return { kind: 'rules', rules, others: all.filter((rule) => !rules.includes(rule)) };
}

/** Whether the labels that a rule sets differ from none of the wanted ones. Those with a template can have any value. */
function isPossible(rule: AlertingRule, wanted: Labels): boolean {
  return Object.entries(rule.labels).every(
    ([name, value]) => value.includes('{{') || (labelValue(wanted, name) ?? value) === value,
  );
}

/** The alert with these labels at its rule. An evaluator of an earlier version does not say which external labels are added. */
export function findRuleAlert(lookup: RuleLookup, labels: Labels): { rule: EvaluatedRule; alert: RuleAlert } | null {
  if (lookup.kind !== 'rules') return null;
  for (const rule of lookup.rules) {
    const alert = rule.alerts?.find((one) => hasLabels(labels, one.labels));
    if (alert !== undefined) return { rule, alert };
  }
  return null;
}

/** Whether an alert has at least the wanted labels. */
export function hasLabels(labels: Labels, wanted: Labels): boolean {
  return Object.entries(wanted).every(([name, value]) => labelValue(labels, name) === value);
}

/** When a pending alert fires if its expression still returns it: at the first evaluation after `for`. */
export function firesAtMs({ duration, interval }: EvaluatedRule, { activeAt }: RuleAlert): number {
  const evaluations = Math.ceil(duration / interval);
  return Date.parse(activeAt) + evaluations * interval * 1_000;
}
