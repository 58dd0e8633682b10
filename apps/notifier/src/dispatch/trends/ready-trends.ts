import { setNewest } from '@tocsin/common/collections';
import { hasPassed } from '@tocsin/common/time/set-back';
import { MINUTE_MS } from '@tocsin/common/time/units';
import type { Notification } from '../../receivers/integration';
import type { DrawnTrend } from '../../receivers/templates/message';

const KEEP_MS = 15 * MINUTE_MS;

/** More than can be loaded within `KEEP_MS`, so only expired trends are evicted. */
const MAX_TRENDS = 500;

/** The trends in this notifier's memory. A delivery knows nothing else about trends, so it can't wait for one. */
export class ReadyTrends {
  private readonly trendsByFingerprint = new Map<string, DrawnTrend>();

  set(fingerprint: string, trend: DrawnTrend): void {
    setNewest(this.trendsByFingerprint, MAX_TRENDS, fingerprint, trend);
  }

  delete(fingerprint: string): void {
    this.trendsByFingerprint.delete(fingerprint);
  }

  /** Returns an alert's trend. Undefined if none was loaded in the last 15 minutes. */
  get(fingerprint: string, nowMs: number): DrawnTrend | undefined {
    const trend = this.trendsByFingerprint.get(fingerprint);
    return trend === undefined || hasPassed(KEEP_MS, trend.endMs, nowMs) ? undefined : trend;
  }

  /** Returns the trends of these alerts, as a field of their notification. */
  pick(alerts: Notification['alerts'], nowMs: number): Pick<Notification, 'trendsByFingerprint'> {
    if (this.trendsByFingerprint.size === 0) return {};
    const trendsByFingerprint = new Map<string, DrawnTrend>();
    for (const { fingerprint } of alerts) {
      const trend = this.get(fingerprint, nowMs);
      if (trend !== undefined) trendsByFingerprint.set(fingerprint, trend);
    }
    return { trendsByFingerprint };
  }
}
