import { RESOLVED_TEXTS, type ResolvedBecause } from '@tocsin/api/timeline';
import {
  type Alert,
  hasTimedOutWithNoData,
  isResolved,
  type Resolution,
  getNoDataEndReason,
} from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';

/** The reason that an alert has resolved. */
interface WhyResolved {
  readonly because: ResolvedBecause;
  /** See `Resolution`. */
  readonly value?: string | undefined;
  /** The labels of the alert that replaces this one, if its labels were changed. */
  readonly continuedBy?: Labels | undefined;
}

type Ended = Pick<Alert, 'annotations' | 'endsAtMs' | 'updatedAtMs' | 'timeout' | 'resolution'>;

/** Returns why an alert has resolved, or null if it is firing. */
export function whyResolved(alert: Ended, nowMs: number): WhyResolved | null {
  if (!isResolved(alert, nowMs)) return null;
  if (hasTimedOutWithNoData(alert, nowMs)) return { because: 'no-data' };
  if (alert.timeout) return { because: 'resolve-timeout' };
  if (alert.endsAtMs - alert.updatedAtMs > CLOCK_DIFFERENCE_MS) return { because: 'not-sent-again' };
  return alert.resolution ?? { because: 'sender' };
}

/** An end time at most this far after the alert's arrival is taken to mean "now", from a sender whose clock is fast. */
const CLOCK_DIFFERENCE_MS = 10_000;

/**
 * Describes why an alert has ended, such as "71, threshold 80" or "its series is gone". Returns null if it is firing.
 */
export function resolvedText(alert: Ended, nowMs: number): string | null {
  const why = whyResolved(alert, nowMs);
  if (why === null) return null;
  return getNoDataEndReason(alert, nowMs) ?? why.value ?? RESOLVED_TEXTS[why.because];
}

/**
 * Returns the resolution to store when a firing alert resolves. It is `rule-changed` if the rule's expression has
 * changed.
 */
export function determineResolution(before: Pick<Alert, 'generatorURL'>, resolved: Alert): Resolution | undefined {
  const { resolution, generatorURL } = resolved;
  if (resolution !== undefined && resolution.because !== 'no-result') return resolution;
  if (before.generatorURL === generatorURL) return resolution;
  const old = parseGraphExpression(before.generatorURL);
  const current = parseGraphExpression(generatorURL);
  return old === null || current === null || old === current ? resolution : { because: 'rule-changed' };
}

/** Returns the PromQL expression in a graph URL of Prometheus or Tocsin, or null if the URL has none. */
function parseGraphExpression(generatorURL: string): string | null {
  return URL.canParse(generatorURL) ? new URL(generatorURL).searchParams.get('g0.expr') : null;
}
