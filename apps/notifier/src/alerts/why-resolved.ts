import { RESOLVED_TEXTS, type ResolvedBecause } from '@tocsin/api/timeline';
import { type Alert, hasTimedOutWithNoData, isResolved, type Resolution, getNoDataEndReason } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';

export interface WhyResolved {
  readonly because: ResolvedBecause;
  /** See `Resolution`. */
  readonly value?: string | undefined;
  /** Labels of the alert that continues it with the new labels of its rule. */
  readonly continuedBy?: Labels | undefined;
}

type Ended = Pick<Alert, 'annotations' | 'endsAtMs' | 'updatedAtMs' | 'timeout' | 'resolution'>;

/** Null: the alert is firing. */
export function whyResolved(alert: Ended, nowMs: number): WhyResolved | null {
  if (!isResolved(alert, nowMs)) return null;
  if (hasTimedOutWithNoData(alert, nowMs)) return { because: 'no-data' };
  if (alert.timeout) return { because: 'resolve-timeout' };
  if (alert.endsAtMs - alert.updatedAtMs > CLOCK_DIFFERENCE_MS) return { because: 'not-sent-again' };
  return alert.resolution ?? { because: 'sender' };
}

/** An end that is hardly later than its message was meant as "now", by a sender whose clock is fast. */
const CLOCK_DIFFERENCE_MS = 10_000;

/** Why an alert has ended, such as "71, threshold 80" or "its series is gone". Null: it is firing. */
export function resolvedText(alert: Ended, nowMs: number): string | null {
  const why = whyResolved(alert, nowMs);
  if (why === null) return null;
  return getNoDataEndReason(alert, nowMs) ?? why.value ?? RESOLVED_TEXTS[why.because];
}

/** The resolution of a firing alert that a message resolves. If the expression of its rule is a new one since the last message, that
 *  is the reason. */
export function resolutionAfter(before: Pick<Alert, 'generatorURL'>, resolved: Alert): Resolution | undefined {
  const { resolution, generatorURL } = resolved;
  if (resolution !== undefined && resolution.because !== 'no-result') return resolution;
  if (before.generatorURL === generatorURL) return resolution;
  const [old, current] = [expressionOf(before.generatorURL), expressionOf(generatorURL)];
  return old === null || current === null || old === current ? resolution : { because: 'rule-changed' };
}

/** The expression in the URL of Prometheus' or our graph page; null: there is none. */
function expressionOf(generatorURL: string): string | null {
  return URL.canParse(generatorURL) ? new URL(generatorURL).searchParams.get('g0.expr') : null;
}
