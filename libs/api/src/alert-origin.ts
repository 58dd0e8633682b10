// Tells which rule an alert comes from. Its name isn't enough, because rules and servers share names.
import type { Labels } from './labels';
import type { AlertingRule, RuleAlert } from './rules';

/** The maximum length of the labels in a URL. Node.js accepts only 16 KiB of request headers. */
const MAX_LABELS_LENGTH = 4_096;

/**
 * Returns the parameters of `/api/v1/rules` for the rules with this name. They ask only for alerts with these labels,
 * because a rule may have thousands. Labels that don't fit into the URL are left out, so the response may have a few
 * extra alerts.
 */
export function buildRulesQuery(alertname: string, labels: Labels): URLSearchParams {
  let length = 0;
  const sent = Object.entries(labels).filter((label) => {
    const ownLength = encodeURIComponent(JSON.stringify(label)).length;
    if (length + ownLength > MAX_LABELS_LENGTH) return false;
    length += ownLength;
    return true;
  });
  const alertLabels = JSON.stringify(Object.fromEntries(sent));
  return new URLSearchParams({ type: 'alert', 'rule_name[]': alertname, alert_labels: alertLabels });
}

/** Returns whether Prometheus or vmalert evaluates the rule, rather than Tocsin. Only their rules have this field. */
export function isPrometheusRule({ externalLabels }: AlertingRule): boolean {
  return externalLabels !== undefined;
}

/** Returns whether the rule lists a pending or firing alert that is sent with exactly these labels. */
export function listsAlert(rule: AlertingRule, wanted: Labels): boolean {
  return findListedAlert(rule.alerts, wanted) !== undefined;
}

/** Returns whether the rule lists the alert, and has the expression in the alert's link. vmalert's links have none. */
export function isSourceRule(rule: AlertingRule, labels: Labels, generatorURL: string): boolean {
  const expr = extractExpression(generatorURL);
  return (expr === '' || rule.query === expr) && listsAlert(rule, labels);
}

/** Returns the PromQL expression in an alert's `generatorURL`, or ''. Source: Prometheus's `/graph?g0.expr=` links. */
export function extractExpression(generatorURL: string): string {
  if (!/^\s*https?:\/\//i.test(generatorURL) || !URL.canParse(generatorURL)) return '';
  return new URL(generatorURL).searchParams.get('g0.expr') ?? '';
}

/** Finds the one among a rule's alerts that is sent with exactly these labels. */
export function findListedAlert<Listed extends RuleAlert>(
  alerts: readonly Listed[] | null,
  wanted: Labels,
): Listed | undefined {
  const count = Object.keys(wanted).length;
  return alerts?.find(({ labels, sentLabels = labels }) => {
    const sent = Object.entries(sentLabels);
    return sent.length === count && sent.every(([name, value]) => wanted[name] === value);
  });
}

/**
 * Returns whether none of the rule's labels, and none of its server's external labels, contradicts a wanted one. A
 * templated label can have any value.
 */
export function canProduce({ labels, sentLabels, externalLabels }: AlertingRule, wanted: Labels): boolean {
  return Object.entries({ ...externalLabels, ...labels }).every(([name, value]) => {
    if (value.includes('{{') || !Object.hasOwn(wanted, name)) return true;
    return wanted[name] === value || wanted[name] === sentLabels?.[name];
  });
}
