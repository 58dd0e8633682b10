import type { HistoryRow } from '@tocsin/api/timeline';
import { descending } from '@tocsin/common/order';

/** The alerts of one name that the history has for some periods. */
export interface PastAlerts {
  readonly name: string;
  readonly instances: readonly string[];
  /** An alert that fired in several periods counts once for each. */
  readonly alerts: number;
  readonly pages: number;
}

/** Adds up rows of the history by alert name, with the most frequent name first. */
export function sumPastAlerts(rows: readonly Pick<HistoryRow, 'alerts' | 'total' | 'receivers'>[]): PastAlerts[] {
  const byName = new Map<string, PastAlerts>();
  for (const { alerts, total, receivers } of rows) {
    const name = alerts[0]?.labels['alertname'] ?? '(no name)';
    const before = byName.get(name) ?? { name, instances: [], alerts: 0, pages: 0 };
    const instances = new Set([...before.instances, ...alerts.flatMap(({ labels }) => labels['instance'] ?? [])]);
    const pages = receivers.reduce((sum, { pages }) => sum + pages, before.pages);
    byName.set(name, { name, instances: [...instances].sort(), alerts: before.alerts + total, pages });
  }
  return [...byName.values()].sort(descending('alerts'));
}
