import { buildRulesQuery, canProduce, isPrometheusRule, listsAlert } from '@tocsin/api/alert-origin';
import type { AlertingRule, PrometheusResponse, RuleAlert, Rules } from '@tocsin/api/rules';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { parseJsonObject } from '../receivers/sending/http-outcome';
import { canExpandTo, canSelect } from './rule-selectors';

/** The outcome of a GET request to an evaluator. */
export type EvaluatorResponse =
  /** `body` is JSON text. */
  | { readonly kind: 'response'; readonly status: number; readonly body: string }
  /** None is configured, or it is a Prometheus or vmalert that doesn't have this kind of data. */
  | { readonly kind: 'no evaluator' }
  /** `isRejected` means that the evaluator is running but rejects the notifier's credentials. */
  | { readonly kind: 'failed'; readonly reason: string; readonly isRejected?: true };

/** An evaluator's HTTP API. See `EvaluatorClient`. */
export interface Evaluator {
  /** `maxBytes` lowers the limit on the size of a remote server's response. */
  get(path: string, timeoutMs: number, maxBytes?: number): Promise<EvaluatorResponse>;
}

/**
 * The timeout of requests to an evaluator. It is short because `tocsin explain` and the web UI should respond without
 * rule details rather than wait.
 */
export const EVALUATOR_TIMEOUT_MS = 3_000;

/** The result of asking the evaluator for the alerting rules with an alert's name. */
export type RuleLookup =
  /** `others` have the same name, but set labels that contradict the alert's. */
  | {
      readonly kind: 'rules';
      readonly rules: readonly EvaluatedRule[];
      readonly others: readonly EvaluatedRule[];
    }
  /**
   * The evaluator wasn't queried, because the request is about a time other than now, or the labels have no
   * `alertname`.
   */
  | { readonly kind: 'not asked' }
  | { readonly kind: 'no evaluator' }
  | { readonly kind: 'failed'; readonly reason: string };

/** An alerting rule as the evaluator's API reports it. */
export interface EvaluatedRule extends AlertingRule {
  /** The evaluation interval of the rule's group, in seconds. */
  readonly interval: number;
  readonly alerts: readonly EvaluatedAlert[] | null;
}

/** An alert of a rule. Its `labels` are those that the notifier receives. */
interface EvaluatedAlert extends RuleAlert {
  /** The labels before external labels and relabeling. Absent if they equal `labels`. */
  readonly evaluatedLabels?: Labels;
}

/** Returns the request path for the rules with this name, and for their alerts with these labels. */
export function buildRulesPath(alertname: string, labels: Labels): string {
  return `api/v1/rules?${buildRulesQuery(alertname, labels)}`;
}

/** Returns whether the server doesn't have the path of a valid request. vmalert says so with 400. */
export function isUnknownPath(response: EvaluatorResponse): boolean {
  return response.kind === 'response' && (response.status === 404 || response.status === 400);
}

/** Extracts `data` from a response in the format of Prometheus's API, or returns why there is none. */
export function readResponseData<Data>(
  response: EvaluatorResponse,
): { readonly kind: 'data'; readonly data: Data } | Exclude<EvaluatorResponse, { kind: 'response' }> {
  if (response.kind !== 'response') return response;
  const parsed = parseJsonObject(response.body) as PrometheusResponse<Data> | null;
  if (parsed?.status === 'success') return { kind: 'data', data: parsed.data };
  return { kind: 'failed', reason: parsed?.error ?? describeForeignResponse(response.status, response.body) };
}

/** Says what a server has sent instead of a response in the format of Prometheus's API. */
function describeForeignResponse(status: number, body: string): string {
  if (status >= 400) return `it responded with status ${status}`;
  const content = body.trimStart().startsWith('<') ? 'HTML' : 'something else';
  const advice = 'check --evaluator.url, and if a login proxy is in front of it, set --evaluator.http-config-file';
  return `expected JSON from Prometheus's API, but got ${status >= 300 ? 'a redirect' : content}; ${advice}`;
}

/** Parses a response of `/api/v1/rules`, and separates the rules that can produce an alert with these labels. */
export function readRules(response: EvaluatorResponse, labels: Labels): RuleLookup {
  const parsed = readResponseData<Rules>(response);
  if (parsed.kind !== 'data') return parsed;
  const rules = parsed.data.groups.flatMap(({ interval, rules }) =>
    rules.flatMap((rule) =>
      rule.type === 'alerting' ? [{ ...rule, interval, alerts: rule.alerts?.map(withSentLabels) ?? null }] : [],
    ),
  );
  return splitRulesByLabels({ kind: 'rules', rules, others: [] }, labels);
}

/** Returns the alert with the labels that the notifier receives, after external labels and relabeling. */
function withSentLabels(alert: RuleAlert): EvaluatedAlert {
  const { labels, sentLabels } = alert;
  return sentLabels === undefined ? alert : { ...alert, labels: sentLabels, evaluatedLabels: labels };
}

/** Splits the rules into those that can produce an alert with these labels, and the others. */
export function splitRulesByLabels(lookup: RuleLookup, labels: Labels): RuleLookup {
  if (lookup.kind !== 'rules') return lookup;
  const all = [...lookup.rules, ...lookup.others];
  const rules = chooseRules(all, labels);
  return { kind: 'rules', rules, others: all.filter((rule) => !rules.includes(rule)) };
}

/** Chooses among the rules of one name: by their alerts, or else by their labels and then by their selectors. */
function chooseRules(rules: readonly EvaluatedRule[], wanted: Labels): EvaluatedRule[] {
  const listing = rules.filter((rule) => listsAlert(rule, wanted));
  if (listing.length > 0) return listing;
  // Relabeling, or a series that overrides an external label, can give an alert labels that contradict its rule's.
  const hasMatchingAlert = ({ alerts }: EvaluatedRule) => alerts?.some(({ labels }) => hasLabels(labels, wanted));
  const possible = rules.filter((rule) => canProduce(rule, wanted) || hasMatchingAlert(rule));
  if (possible.length < 2) return possible;
  const selecting = possible.filter(
    (rule) => (canExpandTo(rule, wanted) && canSelect(rule, wanted)) || hasMatchingAlert(rule),
  );
  return selecting.length > 0 ? selecting : possible;
}

/**
 * Finds the evaluator's alert that corresponds to these labels, and its rule. Null if there is none. `labels` may have
 * extra labels, because older Tocsin evaluators don't report external labels. With Prometheus, extra labels mean that
 * the alert is another server's.
 */
export function findRuleAlert(
  lookup: RuleLookup,
  labels: Labels,
): { rule: EvaluatedRule; alert: EvaluatedAlert } | null {
  if (lookup.kind !== 'rules') return null;
  for (const rule of lookup.rules) {
    if (isPrometheusRule(rule) && !listsAlert(rule, labels)) continue;
    const alert = rule.alerts?.find((one) => hasLabels(labels, one.labels));
    if (alert !== undefined) return { rule, alert };
  }
  return null;
}

/**
 * Leaves out the alerts that a Prometheus lists as pending although they are firing. Its replicas don't share their
 * state, so one can lag behind the other.
 */
export function omitLaggingAlerts(lookup: RuleLookup, isFiring: (labels: Labels) => boolean): RuleLookup {
  if (lookup.kind !== 'rules') return lookup;
  const rules = lookup.rules.map((rule) => {
    if (!isPrometheusRule(rule) || rule.alerts === null) return rule;
    return { ...rule, alerts: rule.alerts.filter(({ state, labels }) => state === 'firing' || !isFiring(labels)) };
  });
  return { ...lookup, rules };
}

/** Returns whether `labels` contains all of `wanted`. */
export function hasLabels(labels: Labels, wanted: Labels): boolean {
  return Object.entries(wanted).every(([name, value]) => labelValue(labels, name) === value);
}

/** Returns when a pending alert will fire if its expression keeps returning it: at the first evaluation after `for`. */
export function getFiresAtMs({ duration, interval }: EvaluatedRule, { activeAt }: RuleAlert): number {
  const evaluations = Math.ceil(duration / interval);
  return Date.parse(activeAt) + evaluations * interval * 1_000;
}
