import type { Alert } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';

/** Creates an alert that the notifier raises about itself. A start in the future is moved to `nowMs`. */
export function createOwnAlert(
  { labels, annotations, startsAtMs, endsAtMs }: Pick<Alert, 'labels' | 'annotations' | 'startsAtMs' | 'endsAtMs'>,
  nowMs: number,
): Alert {
  return {
    fingerprint: fingerprint(labels),
    labels,
    annotations,
    generatorURL: '',
    startsAtMs: Math.min(startsAtMs, nowMs),
    endsAtMs,
    updatedAtMs: nowMs,
    timeout: false,
    startsAtOffsetMin: 0,
    endsAtOffsetMin: 0,
  };
}
