import { compareSeriesLabels, type Labels, labelSetsEqual } from '@tocsin/labels/label-set';
import type { AlertTexts } from './rule-test';
import type { AlertDifference, AlertPair } from './rule-test-failure';

/** Null if the same alerts fire as expected, in any order. */
export function compareAlerts(expected: readonly AlertTexts[], firing: readonly AlertTexts[]): AlertDifference | null {
  const [missing, extra] = [[...expected], [...firing]];
  for (const alert of expected) {
    const at = extra.findIndex((other) => isSame(alert, other));
    if (at === -1) continue;
    extra.splice(at, 1);
    missing.splice(missing.indexOf(alert), 1);
  }
  if (missing.length + extra.length === 0) return null;
  return { expected: sorted(expected), actual: sorted(firing), pairs: pairUp(sorted(missing), sorted(extra)) };
}

function isSame(a: AlertTexts, b: AlertTexts): boolean {
  return labelSetsEqual(a.labels, b.labels) && labelSetsEqual(a.annotations, b.annotations);
}

function sorted(alerts: readonly AlertTexts[]): AlertTexts[] {
  return alerts
    .map(({ labels, annotations }) => ({ labels, annotations }))
    .sort((a, b) => compareSeriesLabels(a.labels, b.labels) || compareSeriesLabels(a.annotations, b.annotations));
}

/** Puts each missing alert beside the extra one that has most texts in common with it. */
function pairUp(missing: readonly AlertTexts[], extra: readonly AlertTexts[]): AlertPair[] {
  const left = [...extra];
  const pairs = missing.map((expected): AlertPair => {
    const scores = left.map((actual) => commonTexts(expected.labels, actual.labels));
    // All have the same `alertname`. Without another label in common, they are different alerts.
    const isSingle = missing.length === 1 && left.length === 1;
    const best = Math.max(...scores, isSingle ? 1 : 2);
    const at = scores.indexOf(best);
    return at === -1 ? { expected, actual: null } : { expected, actual: left.splice(at, 1)[0]! };
  });
  return [...pairs, ...left.map((actual): AlertPair => ({ expected: null, actual }))];
}

function commonTexts(a: Labels, b: Labels): number {
  return Object.keys(a).filter((name) => a[name] === b[name]).length;
}
