import type { Alert } from '@tocsin/api/live-events';
import { matcherText } from '@tocsin/labels/matchers/matcher';
import type { Snapshot } from '../live/snapshot';

/** Firing alerts in any of the groups. */
function alertsIn(ids: readonly string[], { alerts }: Pick<Snapshot, 'alerts'>): readonly Alert[] {
  return alerts.filter(({ groups }) => groups.some((id) => ids.includes(id)));
}

/** `DiskFull cluster="eu1"`: the name and the `group_by` labels that all alerts of these groups have. '' if they have none in common. */
export function nameOf(ids: readonly string[], { alerts, groups }: Pick<Snapshot, 'alerts' | 'groups'>): string {
  const [first, ...others] = alertsIn(ids, { alerts });
  const names = new Set(['alertname', ...ids.flatMap((id) => Object.keys(groups.get(id)?.labels ?? {}))]);
  const common = [...names].flatMap((name) => {
    const value = first?.labels[name] ?? '';
    return value !== '' && others.every(({ labels }) => labels[name] === value)
      ? [{ name, op: '=' as const, value }]
      : [];
  });
  return common.map((matcher) => (matcher.name === 'alertname' ? matcher.value : matcherText(matcher))).join(' ');
}
